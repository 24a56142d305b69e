using Armadillo.Testing.Protocols;
using Armadillo.Testing.Sweeps.Suites;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

public sealed class OwnStatementTests
{
    private static readonly LoggedRequest _update = SimulatedBank.Statement("UPDATE", "accounts", "1");
    private static readonly LoggedRequest _read = SimulatedBank.Statement("SELECT", "accounts", "1");
    private static readonly LoggedRequest _log = SimulatedBank.Statement("INSERT", "logs", "1");

    [Fact]
    public async Task Background_work_beside_the_original_or_its_copy_is_no_difference() =>
        Assert.Null((await ExamineAsync([InBackground(_read), _update], [_update, InBackground(_log)])).Gap);

    [Fact]
    public async Task The_same_statement_of_the_request_itself_is_one() =>
        Assert.Equal("its copy does not send SELECT accounts to db", (await ExamineAsync([_read, _update], [_update])).Gap?.Text);

    [Fact]
    public async Task A_write_that_a_worker_does_for_each_copy_is_the_work_of_the_request()
    {
        var examined = await ExamineAsync([InBackground(_update)], [InBackground(_update)]);

        Assert.True(examined.IsWriter);
        Assert.Null(examined.Gap);
        Assert.Equal(_update.Shape, Assert.Single(examined.ListRepeatedEffects()).Shape);
    }

    [Fact]
    public async Task A_request_whose_worker_does_not_write_again_is_left_out() =>
        Assert.Equal("its copy writes nothing", (await ExamineAsync([InBackground(_update)], [])).Gap?.Text);

    [Fact]
    public async Task A_log_entry_beside_a_read_makes_no_writer() =>
        Assert.False((await ExamineAsync([_read, InBackground(_log)], [_read], isSafeMethod: true)).MayHaveWritten);

    [Theory]
    [InlineData("people", "seen coins", true)]
    [InlineData("People.Seen", "seen", true)]
    [InlineData("*.seen", "seen", true)]
    [InlineData("people.seen", "seen coins", false)]
    [InlineData("people.seen", "", false)]
    [InlineData("jars", "seen", false)]
    public void An_update_is_ignored_only_with_all_of_its_columns(string pattern, string columns, bool isIgnored)
    {
        var names = columns.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var access = new TableAccess(TableAccessKind.Update, "people") { Columns = names };
        var original = new ProtocolRequest(RequestKind.Write, "UPDATE people")
        {
            ReadStatements = () => [new RequestStatement(StatementOperation.Unknown) { Tables = [access] }],
        };

        var request = SimulatedBank.Statement("UPDATE", "people", "").Request with { Original = original };

        Assert.Equal(isIgnored, new IgnoreList([pattern]).CoversWrites(request));
    }

    [Theory]
    [InlineData("logs", "")]
    [InlineData("logs accounts", "INSERT accounts; COMMIT logs")]
    public void A_commit_is_ignored_only_with_all_of_its_writes(string tables, string remaining)
    {
        var writes = tables.Split(' ').Select(table => WithRole(SimulatedBank.Statement("INSERT", table, ""), TransactionRole.Write));
        var commit = WithRole(SimulatedBank.Statement("COMMIT", "logs", ""), TransactionRole.Commit);
        commit = commit with { Request = commit.Request with { Footprint = new RequestFootprint([], tables.Split(' ')) } };
        var ignored = new IgnoreList(["logs"]);

        var kept = IgnoredWrites.Remove([.. writes, commit], statement => ignored.CoversWrites(statement.Request));

        Assert.Equal(remaining, string.Join("; ", kept.Select(statement => statement.Request.Pattern.Name)));
    }

    private static LoggedRequest InBackground(LoggedRequest statement) => statement with { IsBackground = true };

    private static LoggedRequest WithRole(LoggedRequest statement, TransactionRole role) =>
        statement with { Request = statement.Request with { TransactionRole = role } };

    private static Task<ExaminedRequest> ExamineAsync(LoggedRequest[] original, LoggedRequest[] copy, bool isSafeMethod = false)
    {
        var request = new RecordedRequest("/", new RequestRun("200", "ann", original)) { Fingerprint = "", IsSafeMethod = isSafeMethod };
        return ExaminedRequest.ExamineAsync(request, new FixedCopies(new CopyRun("200", "ann", copy)));
    }

    private sealed class FixedCopies(CopyRun copy) : ISweepRunner
    {
        public bool IsOutOfTime => false;

        public TimeSpan? TimeLeft => null;

        public Task<IReadOnlyList<CopyRun>> SendAsync(RecordedRequest origin, IReadOnlyList<RecordedRequest> order) =>
            Task.FromResult<IReadOnlyList<CopyRun>>([.. order.Select(_ => copy)]);

        public Task WaitForNextSecondAsync() => Task.CompletedTask;

        public Task<IReadOnlyList<RouteSweep>> SweepAsync(string kind, RecordedRequest origin, IReadOnlyList<RecordedRequest> requests) =>
            throw new NotSupportedException();

        public string HideSecrets(string text) => text;
    }
}
