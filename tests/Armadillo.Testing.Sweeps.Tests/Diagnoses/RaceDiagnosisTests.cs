using System.Reflection;
using Armadillo.Testing.CallSites;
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

    [Fact]
    public void A_log_that_is_searched_for_other_entries_is_not_what_was_checked()
    {
        const string Checks = $"A: SELECT 1 FROM log WHERE kind = 'embargo'\nA: {Read}";
        const string Log = "INSERT INTO log (kind) VALUES ('closed')";
        var other = Checks.Replace("A:", "B:", StringComparison.Ordinal);

        Assert.Equal(
            "check before an update of t",
            Diagnose($"{Checks}\n{other}\nB: {Set(1)}\nB: {Log}\nA: {Set(1)}\nA: {Log}", $"{Checks}\nA: {Set(1)}\nA: {Log}\n{other}"));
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
    public void Write_skew_over_new_rows_has_no_row_to_lock()
    {
        const string Taken = "SELECT path FROM t";
        var (a, b) = ("A: INSERT INTO t (path) VALUES ('x')", "B: INSERT INTO t (path) VALUES ('x')");

        var diagnosis = Find($"A: {Taken}\nB: {Taken}\n{b}\n{a}", $"A: {Taken}\n{a}\nB: {Taken}\nB: INSERT INTO t (path) VALUES ('x-2')");

        Assert.Equal("write skew on t", diagnosis?.Title);
        Assert.StartsWith("add a unique index", diagnosis!.Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void A_token_that_is_rotated_twice_is_a_check_before_an_update_although_its_reuse_revokes_others()
    {
        const string Check = "SELECT 1 FROM t JOIN users ON true WHERE token = 'a'";
        const string Rotate = "UPDATE t SET n = 1 WHERE id = 1; INSERT INTO t (token) VALUES ('b')";

        Assert.Equal(
            "check before an update of t",
            Diagnose(
                $"A: {Check}\nB: {Check}\nB: {Rotate}\nA: {Rotate}",
                $"A: {Check}\nA: {Rotate}\nB: {Check}\nB: UPDATE t SET n = 1 WHERE owner = 7"));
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
    public void A_conflict_after_a_committed_write_may_not_be_what_breaks_an_invariant()
    {
        const string Insert = "INSERT INTO members VALUES (1)";

        Assert.Null(Find($"B: {Insert}\nA: {Set(1)}\nA: {Insert} => error 23505", $"A: {Set(1)}\nA: {Insert}", status: 500));
    }

    /// <summary>MongoDB counts only the documents that differ afterwards, and so can MySQL.</summary>
    [Theory]
    [InlineData("", "lost update of t.n")]
    [InlineData(" AND xmin = 7", "unhandled conflict on t")]
    public void A_write_that_changes_nothing_has_still_matched_the_row_of_its_key(string token, string expected) => Assert.Equal(
        expected,
        Diagnose(
            $"A: {Read}\nB: {Read}\nB: {Set(1)}{token}\nA: {Set(1)}{token} => 0",
            $"A: {Read}\nA: {Set(1)}{token}\nB: {Read}\nB: {Set(2)}{token}"));

    [Theory]
    [InlineData("x", "x")]
    [InlineData("0", "-10")]
    public void A_key_that_is_set_after_an_overdraft_is_no_stale_cache(string first, string second)
    {
        const string Pay = "UPDATE t SET n = n - 10 WHERE id = 1";

        Assert.Equal(
            "check before an update of t",
            Diagnose(
                $"A: {Read}\nB: {Read}\nB: {Pay}\nB: SET last {first}\nA: {Pay}\nA: SET last {second}",
                $"A: {Read}\nA: {Pay}\nA: SET last {first}\nB: {Read}"));
    }

    [Fact]
    public void Of_two_bugs_none_is_named_if_only_an_invariant_is_known()
    {
        const string Check = "SELECT 1 FROM seats";
        const string Book = "INSERT INTO seats VALUES (1)";

        Assert.Null(Diagnose(
            $"A: {Read}\nA: {Check}\nB: {Read}\nB: {Check}\nB: {Set(1)}\nB: {Book}\nA: {Set(1)}\nA: {Book}",
            $"A: {Read}\nA: {Check}\nA: {Set(1)}\nA: {Book}\nB: {Read}\nB: {Check}\nB: {Set(2)}"));
    }

    [Fact]
    public void A_read_after_the_check_is_not_the_check()
    {
        const string Pay = "UPDATE t SET n = n - 1 WHERE id = 1";
        const string Whole = $"A: GET done\nA: {Read}\nA: {Pay}\nA: SET done 1";

        Assert.Equal(
            "check before an insert into done",
            Diagnose(
                $"A: GET done\nA: {Read}\n{Whole.Replace("A:", "B:", StringComparison.Ordinal)}\nA: {Pay}\nA: SET done 1",
                $"{Whole}\nB: GET done"));
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(20, false)]
    public void Two_handlers_have_one_cause_if_the_method_that_they_share_both_reads_and_writes(int readLine, bool isShared)
    {
        var method = MethodBase.GetCurrentMethod();

        Assert.Equal(isShared, GetCause(handlerLine: 1) == GetCause(handlerLine: 2));

        string? GetCause(int handlerLine) => new Diagnosis(BugKind.LostUpdate, "lost update", Send(20, handlerLine))
        {
            Outcome = "",
            Explanation = "",
            IsSql = true,
            Partner = Send(readLine, handlerLine),
        }.Cause;

        WireRequest Send(int line, int handlerLine) => Script.Read($"A: {Set(1)}")[0].Request with
        {
            Site = new CallSite(new("Store.cs", line), new("Handlers.cs", handlerLine)) { Method = method },
        };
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
            Script.Trace(race),
            [Script.Trace(aFirst), Script.Trace(bFirst)],
            [Sample.Told(status), Sample.Told(200)],
            new WrongRows(differences: null)));
    }
}
