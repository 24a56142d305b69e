using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Records;
using Armadillo.Testing.Sweeps.Suites;
using Armadillo.Testing.Sweeps.Tests.Verdicts;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

/// <summary>A request to the simulated bank.</summary>
/// <param name="Route">One of the routes of <see cref="SimulatedBank"/>.</param>
/// <param name="Account">The account that it is about.</param>
internal sealed record BankCall(string Route, int Account = 1);

/// <summary>
/// An application and its database in memory, for one test. Its sweeps know its bugs: a withdrawal checks the balance before it writes,
/// and a bonus writes back a balance that a deposit may have changed.
/// </summary>
/// <param name="balance">What each account has at first.</param>
internal sealed class SimulatedBank(int balance) : ISweepRunner
{
    public const string Withdraw = "POST /withdraw";
    public const string Deposit = "POST /deposit";
    public const string Bonus = "POST /bonus";
    public const string Comment = "POST /comment";
    public const string Redeem = "POST /redeem";
    public const string Upload = "POST /upload";
    public const string Plan = "POST /plan";
    public const string Search = "POST /search";
    public const string Balance = "GET /balance";
    public const string Overview = "GET /overview";
    public const string Untested = "DELETE /account";
    public const string UnreadColumn = "the values of plans.period that the driver cannot read";
    public const int Amount = 10;

    private readonly Dictionary<RecordedRequest, Sent> _sent = [];
    private Dictionary<int, int> _balances = new() { [1] = balance, [2] = balance };
    private int _lastGeneratedId;

    public static IReadOnlyList<string> Called { get; } = [Withdraw, Deposit, Bonus, Comment, Redeem, Upload, Plan, Search];

    public bool IsOutOfTime { get; set; }

    /// <summary>Each sweep takes a minute of it.</summary>
    public TimeSpan? TimeLeft { get; set; }

    /// <summary>Whom the authentication signs in at the moment. A copy that keeps its user ignores that.</summary>
    public string User { get; set; } = "ann";

    /// <summary>Changes each sweep that passes.</summary>
    public Func<RouteSweep, RouteSweep> AfterPass { get; set; } = sweep => sweep;

    /// <summary>Whether every request is turned away.</summary>
    public bool IsThrottling { get; set; }

    /// <summary>Whether no copy responds.</summary>
    public bool IsSilent { get; set; }

    /// <summary>The names of the routes and pairs that were swept, once for each sweep.</summary>
    public List<string> Swept { get; } = [];

    /// <summary>The routes of which copies were sent.</summary>
    public HashSet<string> Copied { get; } = [];

    /// <summary>Sends a request as a test does.</summary>
    public RecordedRequest Record(BankCall call)
    {
        var before = new Dictionary<int, int>(_balances);
        var request = new RecordedRequest(call.Route, Handle(call, User, isCopy: false))
        {
            Fingerprint = $"{call} {User}",
            IsSafeMethod = call.Route is Balance or Overview,
            Obstacle = call.Route == Upload ? "it is a stream" : null,
        };
        _sent[request] = new Sent(call, before);
        return request;
    }

    /// <summary>Changes the first account as a test does without a request.</summary>
    public void SetBalance(int value) => _balances[1] = value;

    public Task<IReadOnlyList<CopyRun>> SendAsync(RecordedRequest origin, IReadOnlyList<RecordedRequest> order) =>
        Task.FromResult<IReadOnlyList<CopyRun>>(Send(origin, order));

    public Task WaitForNextSecondAsync() => Task.CompletedTask;

    public Task<IReadOnlyList<RouteSweep>> SweepAsync(string kind, RecordedRequest origin, IReadOnlyList<RecordedRequest> requests)
    {
        var sweep = new RouteSweep([.. requests.Select(request => request.Route)], kind, RouteVerdict.Passed, "");
        Swept.Add(sweep.Name);
        TimeLeft -= TimeSpan.FromMinutes(1);
        if (kind == SweepKinds.Races && HasRace(_sent[origin].Before, _sent[requests[0]].Call, _sent[requests[^1]].Call))
        {
            return Task.FromResult<IReadOnlyList<RouteSweep>>(
                [sweep with { Verdict = RouteVerdict.WrongData, Findings = [new(sweep.Name, kind, "WrongData")] }]);
        }

        var summary = new SweepSummary
        {
            RegularEffects = requests.SelectMany(request => request.Original.Effects).Select(effect => effect.Shape).ToHashSet(),
            Gaps = sweep.Routes.Contains(Plan) ? [new SweepGap(GapKind.Data, UnreadColumn)] : [],
        };
        return Task.FromResult<IReadOnlyList<RouteSweep>>([AfterPass(sweep with { Summary = summary })]);
    }

    public string HideSecrets(string text) => text;

    /// <summary>Returns a statement on one table, whose first word says what it does.</summary>
    public static LoggedRequest Statement(string verb, string table, string values, string outcome = "1 row")
    {
        var isWrite = verb != "SELECT";
        var pattern = new RequestPattern("db", $"{verb} {table}", $"{verb} {table} ?");
        var request = new WireRequest(0, 1, pattern, isWrite ? RequestKind.Write : RequestKind.Read)
        {
            Original = new ProtocolRequest(RequestKind.Write, pattern.Name)
            {
                ReadStatements = () =>
                    [new(StatementOperation.Unknown) { Values = [.. values.Split('\'').Select(text => new StatementValue(text))] }],
            },
            MayHaveEffect = isWrite,
            Footprint = new RequestFootprint([table], isWrite ? [table] : []) { IsComplete = true },
        };
        return new LoggedRequest(request, new ProtocolResponse(outcome) { HasEffect = isWrite }, RequestFate.Completed);
    }

    private static bool HasRace(Dictionary<int, int> balances, BankCall one, BankCall other)
    {
        if (one.Account != other.Account)
        {
            return false;
        }

        return (one.Route, other.Route) is (Bonus, Deposit or Bonus or Withdraw) or (Deposit, Bonus)
            || (one.Route == Withdraw && other.Route == Withdraw && balances[one.Account] < 2 * Amount);
    }

    private List<CopyRun> Send(RecordedRequest origin, IReadOnlyList<RecordedRequest> order)
    {
        if (IsSilent)
        {
            throw new SilentCopyException(origin.Route);
        }

        Copied.UnionWith(order.Select(request => request.Route));
        _balances = new Dictionary<int, int>(_sent[origin].Before);
        return [.. order.Select(request => Handle(_sent[request].Call, request.KeepsUser ? request.Original.User : User, isCopy: true))];
    }

    private CopyRun Handle(BankCall call, string user, bool isCopy)
    {
        var (account, present) = (call.Account, _balances[call.Account]);
        var read = Statement("SELECT", "accounts", $"{account}");
        var id = (++_lastGeneratedId).ToString(CultureInfo.InvariantCulture);
        return call.Route switch
        {
            _ when IsThrottling => new CopyRun("429", user, []),
            Withdraw when present < Amount => new CopyRun("409", user, [read]),
            Withdraw => Change(-Amount, [read, Statement("UPDATE", "accounts", $"{account} - {Amount}")]),
            Deposit => Change(Amount, [Statement("UPDATE", "accounts", $"{account} + {Amount}")]),
            Bonus => Change(1, [read, Statement("UPDATE", "accounts", $"{account} to {present + 1}")]),
            Redeem when isCopy => new CopyRun("404", user, []),
            Search or Balance => new CopyRun("200", user, [read]),
            Overview => new CopyRun("200", user, [read, read]),
            Plan => Add("plans"),
            Redeem => Add("codes"),
            Upload => Add("files"),
            _ => Add("comments"),
        };

        CopyRun Change(int amount, LoggedRequest[] statements)
        {
            _balances[account] = present + amount;
            var changes = Sample.Changed("accounts", $"'id':{account},'balance':{present}", $"'id':{account},'balance':{present + amount}");
            return new CopyRun("204", user, statements) { Changes = changes };
        }

        CopyRun Add(string table) => new("201", user, [Statement("INSERT", table, $"{id} {user}")])
        {
            Changes = [Sample.Added(table, $"'id':{id}")],
            Response = [new Field("id", id)],
        };
    }

    private sealed record Sent(BankCall Call, Dictionary<int, int> Before);
}

/// <summary>The selection and the ledger of one simulated run.</summary>
/// <param name="sweeps">The setting <c>Sweep</c>.</param>
/// <param name="shard">The setting <c>SweepShard</c>.</param>
internal sealed class SimulatedRun(string sweeps = "races,lost-responses", string? shard = null)
{
    public SweepSelection Selection { get; } = new(new SuiteLedger(new ArmadilloOptions { Sweep = sweeps, SweepShard = shard }));

    public SuiteLedger Ledger => Selection.Ledger;

    /// <summary>The rows as <c>verdict | route | remarks</c>.</summary>
    public List<string> Rows =>
        Ledger.ListRows().ConvertAll(row => $"{RouteSweep.Describe(row.Verdict)} | {row.Name} | {row.Remarks}".TrimEnd(' ', '|'));

    public Task<TestSelection> AddTestAsync(int balance, params BankCall[] calls)
    {
        var bank = new SimulatedBank(balance);
        return AddTestAsync(bank, [.. calls.Select(bank.Record)]);
    }

    public async Task<TestSelection> AddTestAsync(SimulatedBank bank, params RecordedRequest[] requests)
    {
        var test = new TestSelection(Selection, new TestIdentity("1", "Test"), bank);
        await test.AddAsync(requests);
        return test;
    }
}
