using System.Net;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Records;
using Armadillo.Testing.Secrets;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

public sealed class AllowedResultsTests
{
    private static readonly RecordTable _orders = new("orders", "orders") { SequenceField = "id" };
    private static readonly RecordTable _lines = new("lines", "lines") { References = { ["order_id"] = "orders" } };
    private static readonly RecordTable _notes = new("notes", "notes");
    private static readonly RecordTable _prices = new("price", "0.price") { CacheKeyField = "key" };

    [Fact]
    public void Numbers_of_sequences_are_masked_and_a_row_with_the_wrong_parent_is_noticed()
    {
        static ResultRow[] Rows(int ann, int bob, int parentOfTea) =>
        [
            Added(_orders, $"id: {ann}, name: 'ann'"), Added(_orders, $"id: {bob}, name: 'bob'"),
            Added(_lines, $"order_id: {parentOfTea}, item: 'tea'"), Added(_lines, $"order_id: {ann + bob - parentOfTea}, item: 'rice'"),
        ];
        var allowed = LearnAction(() => Rows(1, 2, parentOfTea: 1));

        Assert.Null(allowed.JudgeFailure(Result(Rows(7, 3, parentOfTea: 7), 200), callerRepeats: false));
        Assert.True(allowed.JudgeFailure(Result(Rows(1, 2, parentOfTea: 2), 200), callerRepeats: false)!.Differences[0].IsAboutReferences);
    }

    [Fact]
    public void New_UUIDs_hashes_and_times_are_masked_and_known_UUIDs_are_not()
    {
        var (owner, random) = (Guid.NewGuid(), new Random(1));
        string Random() => $"salt: '{random.GetString("abcXYZ019+/", 20)}', at: '2026-01-01T10:00:{random.Next(10, 60)}Z'";
        ResultRow[] Rows(Guid who) => [Added(_notes, $"key: '{Guid.NewGuid()}', owner: '{who}', {Random()}")];
        var allowed = LearnAction(() => Rows(owner));

        Assert.Null(allowed.Disagreement);
        Assert.Null(allowed.JudgeFailure(Result(Rows(owner), 200), callerRepeats: false));
        Assert.NotNull(allowed.JudgeFailure(Result(Rows(Guid.NewGuid()), 200), callerRepeats: false));
    }

    [Fact]
    public void A_web_token_is_masked_although_the_undisturbed_runs_have_got_it_within_one_second()
    {
        static ResultRow[] Rows(string claims) => [Added(_notes, $"token: 'eyJhbGciOiJIUzI1NiJ9.{claims}.c2ln-_'")];

        var allowed = LearnAction(() => Rows("eyJleHAiOjF9"));

        Assert.Null(allowed.JudgeFailure(Result(Rows("eyJleHAiOjJ9"), 200), callerRepeats: false));
    }

    [Fact]
    public void Runs_that_differ_in_a_counter_are_no_specification_unless_it_is_ignored()
    {
        var counter = 0;
        ResultRow[] Rows() => [Added(_notes, $"text: 'tea', attempts: {++counter}")];

        Assert.Equal("Ignore = [\"notes.attempts\"]", FindingException.SuggestIgnore(LearnAction(Rows).Disagreement!));
        Assert.Null(LearnAction(Rows, "notes.attempts").Disagreement);
        Assert.True(LearnAction(Rows, "not*").ChangesNothing);
    }

    [Theory]
    [InlineData(0, 500, false, true)]
    [InlineData(2, 500, false, true)]
    [InlineData(1, 500, false, false)]
    [InlineData(0, 200, false, false)]
    [InlineData(0, 500, true, false)]
    [InlineData(2, 409, false, false)]
    [InlineData(2, 409, true, true)]
    public void After_a_failure_an_action_has_happened_completely_or_not_at_all(
        int rowCount, int status, bool callerRepeats, bool isAllowed)
    {
        ResultRow[] rows = [Added(_notes, "text: 'debit'"), Added(_notes, "text: 'credit'")];

        var finding = LearnAction(() => rows).JudgeFailure(Result(rows[..rowCount], status), callerRepeats);

        Assert.Equal(isAllowed, finding is null);
    }

    [Theory]
    [InlineData(1, "is half done")]
    [InlineData(3, "has not happened exactly once")]
    public void A_failed_action_is_called_half_done_only_if_something_is_missing(int rowCount, string expected)
    {
        var row = Added(_notes, "text: 'credit'");
        var seen = Result([.. Enumerable.Repeat(row, rowCount)], 500);

        var finding = LearnAction(() => [row, row]).JudgeFailure(seen, callerRepeats: false);

        var exception = new FindingException(finding!, seen, new SecretMask("/topology"));
        Assert.EndsWith(expected, exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_entry_that_the_action_evicts_may_be_missing_but_not_stale()
    {
        var (evicted, written) = (Added(_prices, "key: 'price', value: 1") with { Kind = RowKind.Removed }, Added(_notes, "price: 2"));
        var allowed = LearnAction(() => [evicted, written]);

        Assert.Null(allowed.JudgeFailure(Result([evicted], 500), callerRepeats: false));
        Assert.NotNull(allowed.JudgeFailure(Result([written], 500), callerRepeats: false));
    }

    [Fact]
    public void A_message_may_be_repeated_after_a_failure_and_a_call_without_an_idempotency_key_may_not()
    {
        var call = Added(_notes, "request: 'POST /charges'") with { Kind = RowKind.Sent };
        var message = call with { MayBeRepeated = true };

        Assert.Null(LearnAction(() => [message]).JudgeFailure(Result([message, message], 200), callerRepeats: false));
        Assert.NotNull(LearnAction(() => [call]).JudgeFailure(Result([call, call], 200), callerRepeats: false));
    }

    [Theory]
    [InlineData(1, 409, 200, null)]
    [InlineData(1, 200, 422, null)]
    [InlineData(2, 200, 200, SweepFindings.WrongData)]
    [InlineData(1, 200, 200, SweepFindings.WrongResponse)]
    [InlineData(1, 500, 200, SweepFindings.ServerError)]
    public void After_a_race_the_data_and_the_responses_are_those_of_a_serial_order(
        int rowCount, int first, int second, SweepFindings? level)
    {
        var credit = Added(_notes, "text: 'credit'");
        var samples = new Dictionary<string, List<(int, RunResult)>>
        {
            ["A"] = [(1, Result([credit], 200, null)), (2, Result([credit], 200, null))],
            ["AB"] = [(1, Result([credit], 200, 409)), (2, Result([credit], 200, 409))],
        };

        var finding = new AllowedResults(samples, new ResetExclusions([]), areCopies: true)
            .JudgeRace(Result([.. Enumerable.Repeat(credit, rowCount)], first, second));

        Assert.Equal(level, finding?.Level);
    }

    private static ResultRow Added(RecordTable table, string fields) =>
        new(RowKind.Added, "db", table, [.. fields.Split(", ").Select(field => field.Split(": "))
            .Select(field => (field[0], (string?)field[1].Trim('\'')))]);

    private static RunResult Result(ResultRow[] rows, params int?[] statuses) =>
        new(rows, [.. statuses.Select(
            status => status is null ? null : new ActionOutcome(new HttpResponseMessage((HttpStatusCode)status), null))]);

    private static AllowedResults LearnAction(Func<ResultRow[]> run, params string[] ignored) =>
        new(new() { ["A"] = [(1, Result(run(), 200)), (2, Result(run(), 200))] }, new ResetExclusions(ignored), areCopies: false);
}
