using Armadillo.Testing.Sweeps.Diagnoses;
using Armadillo.Testing.Sweeps.Tests.Verdicts;

namespace Armadillo.Testing.Sweeps.Tests.Diagnoses;

/// <summary>These runs have no rows, as after a broken invariant. J marks the work of a job, and P its poll.</summary>
public sealed class FailureDiagnosisTests
{
    private const string Order = "A: INSERT INTO \"Orders\" VALUES (1)";
    private const string Line = "A: INSERT INTO lines VALUES (1)";
    private const string Job = "J: UPDATE \"Orders\" SET state = 'done'";

    [Theory]
    [InlineData(Order, Order, Order, 200, "write to Orders that a retry repeats")]
    [InlineData(Order + "\n" + Line, Order, "", 500, "writes to Orders and lines without one transaction")]
    [InlineData(Order + "\nA: DEL orders:1", Order, "", 500, "stale cache of Orders")]
    [InlineData(Order, Order, "", 422, "error after the commit")]
    [InlineData(Order, Order, "", 500, null)]
    [InlineData(Order, "", "", 200, null)]
    [InlineData(Order + "\n" + Job, Order, "", 200, null)]
    [InlineData("J: DELETE FROM lines\n" + Job, "J: DELETE FROM lines", "", 200, "writes to lines and Orders without one transaction")]
    [InlineData("P: DELETE FROM lines\n" + Job, "P: DELETE FROM lines", "", 200, null)]
    public void The_missing_and_the_surplus_effects_tell_the_kind(string usual, string before, string after, int status, string? title) =>
        Assert.Equal(title, Find(usual, before, after, status)?.Title);

    [Fact]
    public void A_lock_that_is_not_released_is_no_stale_cache()
    {
        const string Locked = $"A: SET lock:1 taken\n{Order}";

        Assert.Equal(BugKind.SeparateWrites, Find($"{Locked}\nA: DEL lock:1", Locked, "", 500)?.Kind);
    }

    [Theory]
    [InlineData(Order + "\n" + Line, Order, "make the writes in one transaction (one SaveChanges")]
    [InlineData("A: SET seats:1 4\n" + Order, "A: SET seats:1 4", "no transaction spans cache and db. Instead, store")]
    [InlineData(Order + "\nA: SET seats:1 4", Order, "no transaction spans db and cache. If the key is a cache")]
    [InlineData(Order + "\n" + Line + "\nA: SET seats:1 4", Order, "on db, make the writes in one transaction")]
    public void A_fix_advises_a_transaction_only_within_one_server(string usual, string before, string fix) =>
        Assert.StartsWith(fix, Find(usual, before, "", 500)!.Fix, StringComparison.Ordinal);

    [Theory]
    [InlineData("state = 'running' WHERE id = 1", "state = 'done' WHERE id = 1", "unfinished job in jobs")]
    [InlineData("n = 1 WHERE id = 1", "n = 2 WHERE id = 2", "writes to jobs without one transaction")]
    [InlineData("a = 1 WHERE id = 1", "b = 2 WHERE id = 1", "writes to jobs without one transaction")]
    public void A_job_is_unfinished_if_it_sets_one_column_of_one_row_twice(string first, string second, string title)
    {
        var claim = $"J: UPDATE jobs SET {first}";

        Assert.Equal(title, Find($"{claim}\nJ: UPDATE jobs SET {second}", claim, "", 202)?.Title);
    }

    [Fact]
    public void A_further_batch_of_a_loop_is_no_repetition()
    {
        string[] batches = [.. Enumerable.Range(1, 3).Select(number => $"A: INSERT INTO lines VALUES ({number})")];
        var usual = $"{batches[0]}\n{batches[1]}";

        Assert.Null(Find(usual, batches[0], $"{batches[1]}\n{batches[2]}", 200));
        Assert.Equal(BugKind.RepeatedWrite, Find(usual, batches[0], usual, 200)?.Kind);
    }

    [Fact]
    public void One_exception_filter_is_one_cause_on_all_routes()
    {
        Assert.Equal(Find(Order, Order, "", 422)!.Cause, Find(Line, Line, "", 422)!.Cause);
        Assert.NotEqual(Find(Order, Order, "", 422)!.Cause, Find(Line, Line, "", 409)!.Cause);
    }

    [Fact]
    public void Without_a_line_nothing_shows_that_two_repeated_writes_have_one_cause() =>
        Assert.Null(Find(Order, Order, Order, 200)!.Cause);

    private static Diagnosis? Find(string usual, string before, string after, int status)
    {
        var effects = Script.Read(usual).ConvertAll(step =>
            new UsualEffect(step.Request, IsInBackground: step.Action != 'A') { IsPoll = step.Action == 'P' });
        List<RunLogEntry> log = [.. Log(before), new LoggedRemark("web", "is killed", IsFailure: true), .. Log(after)];
        return FailureDiagnoses.Find(new FailureEvidence(effects, log, Sample.Told(status), new InvalidOperationException("broken")));

        static IEnumerable<LoggedRequest> Log(string lines) =>
            Script.Read(lines).Select(step => new LoggedRequest(step.Request, step.Response, RequestFate.Completed));
    }
}
