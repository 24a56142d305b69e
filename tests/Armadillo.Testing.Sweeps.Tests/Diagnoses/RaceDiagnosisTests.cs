using Armadillo.Testing.Sweeps.Diagnoses;
using Armadillo.Testing.Sweeps.Tests.Verdicts;

namespace Armadillo.Testing.Sweeps.Tests.Diagnoses;

/// <summary>These orders have no rows, as after a broken invariant. The examples of docs/fixes.md have rows, and real servers.</summary>
public sealed class RaceDiagnosisTests
{
    private const string Read = "SELECT n FROM t WHERE id = 1";

    [Fact]
    public void A_value_that_a_serial_order_computes_differently_is_a_lost_update() => Assert.Equal(
        "lost update of t.n",
        Diagnose(
            $"A: {Read}\nB: {Read}\nB: {Set(1)}\nA: {Set(1)}",
            $"A: {Read}\nA: {Set(1)}\nB: {Read}\nB: {Set(2)}"));

    [Fact]
    public void A_read_of_an_uncommitted_change_misses_it() => Assert.Equal(
        "lost update of t.n",
        Diagnose(
            $"B: BEGIN; {Read}\nB: {Set(1)}\nA: {Read}\nB: COMMIT\nA: {Set(1)}",
            $"A: {Read}\nA: {Set(1)}\nB: {Read}\nB: {Set(2)}"));

    [Fact]
    public void A_change_that_was_rolled_back_is_not_lost() => Assert.Null(Diagnose(
        $"A: {Read}\nB: BEGIN; {Read}\nB: {Set(1)}\nB: ROLLBACK\nA: {Set(1)}",
        $"A: {Read}\nA: {Set(1)}\nB: {Read}\nB: {Set(2)}"));

    [Fact]
    public void A_constant_is_no_lost_update() => Assert.Null(Diagnose(
        $"A: {Read}\nB: {Read}\nB: {Set(1)}\nA: {Set(1)}",
        $"A: {Read}\nA: {Set(1)}\nB: {Read}\nB: {Set(1)}"));

    [Fact]
    public void A_time_that_differs_in_every_run_is_no_lost_update() => Assert.Null(Diagnose(
        $"A: {Read}\nB: {Read}\nB: {Set(1005)}\nA: {Set(1006)}",
        $"A: {Read}\nA: {Set(1001)}\nB: {Read}\nB: {Set(1002)}"));

    [Fact]
    public void A_value_that_the_server_computes_is_no_lost_update()
    {
        const string Add = "UPDATE t SET n = n + 1 WHERE id = 1";

        Assert.Null(Diagnose($"A: {Read}\nB: {Read}\nB: {Add}\nA: {Add}", $"A: {Read}\nA: {Add}\nB: {Read}\nB: {Add}"));
        Assert.Equal(
            "check before an update of t", Diagnose($"A: {Read}\nB: {Read}\nB: {Add}\nA: {Add}", $"A: {Read}\nA: {Add}\nB: {Read}"));
    }

    [Fact]
    public void An_insert_after_a_read_is_guarded_only_if_a_serial_order_leaves_it_out()
    {
        const string Insert = "INSERT INTO t VALUES (1)";
        const string Race = $"A: {Read}\nB: {Read}\nB: {Insert}\nA: {Insert}";
        const string First = $"A: {Read}\nA: {Insert}\nB: {Read}";

        Assert.Equal("check before an insert into t", Diagnose(Race, First));
        Assert.Null(Diagnose(Race, $"{First}\nB: {Insert}"));
    }

    [Fact]
    public void A_check_whose_insert_the_server_has_absorbed_does_not_explain_another_bug()
    {
        const string Check = "SELECT 1 FROM tags WHERE name = 'tea'";
        const string Insert = "INSERT INTO tags VALUES ('tea') ON CONFLICT DO NOTHING";

        Assert.Null(Diagnose($"A: {Check}\nB: {Check}\nB: {Insert}\nA: {Insert} => 0", $"A: {Check}\nA: {Insert}\nB: {Check}"));
    }

    [Theory]
    [InlineData("id = 1", "id = 2", "write skew on t")]
    [InlineData("id = 1", "id = 1", "check before an update of t")]
    [InlineData("id IN (1)", "id IN (2)", null)]
    public void The_rows_of_the_writes_tell_write_skew_from_a_check(string first, string second, string? expected)
    {
        const string Count = "SELECT count(*) FROM t WHERE on_duty";
        var (a, b) = ($"A: UPDATE t SET on_duty = false WHERE {first}", $"B: UPDATE t SET on_duty = false WHERE {second}");

        Assert.Equal(
            expected,
            Diagnose($"A: {Count}\nB: {Count}\n{b}\n{a}", $"A: {Count}\n{a}\nB: {Count}", $"B: {Count}\n{b}\nA: {Count}"));
    }

    [Fact]
    public void A_child_of_a_deleted_parent_is_a_check_before_an_insert()
    {
        const string Delete = "B: DELETE FROM t WHERE id = 1";
        const string Insert = "A: INSERT INTO children VALUES (1)";

        Assert.Equal(
            "check before an insert into children",
            Diagnose($"A: {Read}\n{Delete}\n{Insert}", $"A: {Read}\n{Insert}\n{Delete}", $"{Delete}\nA: {Read} => 0"));
    }

    [Theory]
    [InlineData("n:1", "stale cache of t")]
    [InlineData("n:2", null)]
    public void A_cache_is_stale_only_if_its_key_was_evicted_before_it_was_filled(string evicted, string? expected)
    {
        var (fill, change) = ("A: SET n:1 0", $"B: {Set(5)}\nB: DEL {evicted}");

        Assert.Equal(
            expected,
            Diagnose($"A: {Read}\n{change}\n{fill}", $"A: {Read}\n{fill}\n{change}", $"{change}\nA: {Read}\nA: SET n:1 5"));
    }

    [Theory]
    [InlineData("error 23505", 500, "unhandled conflict on t")]
    [InlineData("error 23505", 409, null)]
    public void An_error_after_the_write_of_another_is_unhandled_unless_the_caller_is_refused(string reply, int status, string? expected)
    {
        var race = $"A: {Read} => 0\nB: {Read} => 0\nB: INSERT INTO t VALUES (1)\nA: INSERT INTO t VALUES (1) => {reply}";

        Assert.Equal(expected, Find(race, $"A: {Read} => 0\nA: INSERT INTO t VALUES (1)\nB: {Read}", status: status)?.Title);
    }

    [Fact]
    public void Conflicts_with_the_same_error_and_response_have_one_cause_on_all_routes()
    {
        var causes = new[] { ("a", "0", 500), ("b", "0", 500), ("a", "error 40P01", 500), ("a", "0", 503) }.Select(route =>
        {
            var delete = $"DELETE FROM {route.Item1} WHERE id = 1";
            return Find($"B: {delete}\nA: {delete} => {route.Item2}", $"A: {delete}", status: route.Item3)!.Cause;
        }).ToList();

        Assert.Equal(causes[0], causes[1]);
        Assert.Equal(3, causes.Distinct().Count());
    }

    private static string Set(int value) => $"UPDATE t SET n = {value} WHERE id = 1";

    private static string? Diagnose(string race, string aFirst, string? bFirst = null) => Find(race, aFirst, bFirst)?.Title;

    /// <param name="race">The failed order.</param>
    /// <param name="aFirst">The serial order that begins with A.</param>
    /// <param name="bFirst">The other serial order. Default: the same with the letters exchanged.</param>
    /// <param name="status">What the caller of A has got.</param>
    private static Diagnosis? Find(string race, string aFirst, string? bFirst = null, int status = 200)
    {
        bFirst ??= string.Join('\n', aFirst.Split('\n').Select(line => (line[0] == 'A' ? "B" : "A") + line[1..]));
        return RaceDiagnoses.Find(new RaceEvidence(
            Script.Trace(race), [Script.Trace(aFirst), Script.Trace(bFirst)], [Sample.Told(status), Sample.Told(200)], new WrongRows([])));
    }
}
