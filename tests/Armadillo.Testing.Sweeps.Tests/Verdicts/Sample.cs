using System.Buffers.Text;
using System.Net;
using System.Text;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Records;
using Armadillo.Testing.Secrets;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

/// <summary>Builds the results of runs without a server. Records are JSON with single quotes.</summary>
internal static class Sample
{
    /// <summary>The timestamp at which all actions end.</summary>
    public const long ActionEnd = 100;

    public static readonly DateTimeOffset Noon = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    public static RecordTable Table(string name, string? sequence = null) =>
        new(name, $"shop.public.{name}") { SequenceField = sequence, KeyFields = ["id"] };

    public static RecordTable Keys(string group) => new(group, $"0.{group}") { CacheKeyField = "key", KeyFields = ["key"] };

    public static ResultRow Added(string table, string fields) => Added(Table(table), fields);

    public static ResultRow Added(RecordTable table, string fields) => new(RowKind.Added, "db", table, Parse(fields));

    public static ResultRow Removed(RecordTable table, string fields) => Added(table, fields) with { Kind = RowKind.Removed };

    public static ResultRow[] Changed(string table, string before, string after) => Changed(Table(table), before, after);

    public static ResultRow[] Changed(RecordTable table, string before, string after) =>
        [Removed(table, before) with { Counterpart = Parse(after) }, Added(table, after) with { Counterpart = Parse(before) }];

    public static ActionOutcome Told(int status, string body = "", string? location = null) =>
        new((HttpStatusCode)status, Exception: null) { Body = body.Replace('\'', '"'), Location = location, EndTimestamp = ActionEnd };

    public static LoggedRequest Request(string name, string? writes = null, string server = "db", int id = 0)
    {
        var request = new WireRequest(id, 1, new RequestPattern(server, name, name), writes is null ? RequestKind.Read : RequestKind.Write)
        {
            MayHaveEffect = writes is not null,
            Footprint = new RequestFootprint([], writes is null ? [] : [writes]),
        };
        return new LoggedRequest(request, Response: null, RequestFate.Completed);
    }

    /// <summary>Returns a command of a key-value store, such as <c>GET price</c>.</summary>
    public static LoggedRequest Command(string command, string group, int id = 0)
    {
        var logged = Request($"{command} {group}", command == "GET" ? null : group, "cache", id);
        var footprint = logged.Request.Footprint! with { Reads = [group], OnlyDeletes = command == "DEL" };
        return logged with { Request = logged.Request with { Footprint = footprint } };
    }

    public static LoggedRequest Call(string method, string target, string body = "", string? key = null)
    {
        var path = target.Split('?')[0];
        var logged = Request($"{method} {RequestNames.Generalize(path)}", "", "partner");
        return logged with
        {
            Request = logged.Request with
            {
                Route = RequestRoute.Stub,
                Kind = method == "GET" ? RequestKind.Read : RequestKind.Write,
                Original = new ProtocolRequest(RequestKind.Write, method) { HttpTarget = new HttpRequestTarget(method, path, Query: "") },
                Footprint = null,
            },
            Content = $"{target}\n{body.Replace('\'', '"')}",
            IdempotencyKey = key,
        };
    }

    public static LoggedRequest Message(string body)
    {
        var logged = Request("publish orders", "", "broker");
        return logged with { Request = logged.Request with { HasResponse = false, Footprint = null }, Content = body.Replace('\'', '"') };
    }

    /// <summary>Returns a run that has taken one second. Without outcomes, its only action got 200.</summary>
    public static RunResult Run(IEnumerable<ResultRow> rows, params ActionOutcome?[] outcomes) =>
        new([.. rows], outcomes.Length == 0 ? [Told(200)] : outcomes) { Start = Noon.AddSeconds(-1), End = Noon };

    public static RunResult With(this RunResult run, params LoggedRequest[] requests) =>
        run with { Requests = requests, Rows = [.. SentRows.List(requests, ActionEnd), .. SentRows.ListSafeCalls(requests), .. run.Rows] };

    public static RunResult At(this RunResult run, DateTimeOffset end) => run with { Start = end.AddSeconds(-1), End = end };

    public static string WebToken(string claims, string signature) =>
        $"eyJhbGciOiJIUzI1NiJ9.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(claims.Replace('\'', '"')))}.{signature}";

    private static List<Field> Parse(string fields) => FieldParser.Parse("value", $"{{{fields.Replace('\'', '"')}}}");
}

/// <summary>The controls of a sweep, and the verdict that follows from them.</summary>
internal sealed class Specification
{
    private readonly List<Control> _controls = [];

    public VerdictRules Rules { get; init; } = new();

    /// <summary>What the system changes without any action.</summary>
    public ResultRow[] Housekeeping { get; init; } = [];

    public bool AreCopies { get; private init; }

    public AllowedResults Allowed => new(_controls, AreCopies, new BackgroundRows(Housekeeping, Rules.Disallow));

    /// <summary>Returns the controls 1 and 2 of a single action.</summary>
    public static Specification Of(Func<int, RunResult> run, VerdictRules? rules = null) =>
        new Specification { Rules = rules ?? new VerdictRules() }.Add("A", run);

    /// <summary>Returns the controls of an action that races against its copy.</summary>
    public static Specification OfCopies(Func<int, RunResult> once, Func<int, RunResult> twice, VerdictRules? rules = null) =>
        new Specification { AreCopies = true, Rules = rules ?? new VerdictRules() }.Add("AB", once, twice);

    /// <summary>Adds two runs of an order, each with the result after each of its actions.</summary>
    public Specification Add(string order, params Func<int, RunResult>[] stages) => Add(order, 1, stages).Add(order, 2, stages);

    public Specification Add(string order, int number, params Func<int, RunResult>[] stages)
    {
        RunResult? previous = null;
        foreach (var (index, stage) in stages.Index())
        {
            _controls.Add(new Control(order[..(index + 1)], stage(number)) { Previous = previous });
            previous = _controls[^1].Result;
        }

        return this;
    }

    public Specification AddRestart(string order, RunResult result)
    {
        _controls.Add(new Control(order, result) { HasRestart = true });
        return this;
    }

    public Judgement Judge(RunResult seen) => new Judge(Allowed, Rules).Decide(seen);

    /// <summary>Returns the level of the finding, else the tolerances that were used, else <c>equal</c>.</summary>
    public string Decide(RunResult seen)
    {
        var judgement = Judge(seen);
        if (judgement.Level != SweepFindings.None)
        {
            return $"{judgement.Level}";
        }

        return string.Join(", ", judgement.Accepted.Select(accepted => $"{accepted.Tolerance.Name}").Distinct().DefaultIfEmpty("equal"));
    }

    /// <summary>Returns the message of a finding with its details.</summary>
    public string Describe(RunResult seen)
    {
        var finding = new FindingMessage(Judge(seen), seen).ToException(Allowed, new SecretMask("/topology"));
        var text = new StringBuilder(finding.Message);
        finding.AppendDetails(text);
        return text.ToString();
    }

    /// <summary>Returns the subjects of the blind spots, separated by commas.</summary>
    public string ListBlindSpots() => string.Join(", ", Summarize(_controls[^1].Result).BlindSpots.Select(spot => spot.Subject));

    /// <summary>Returns the summary of a sweep that has judged one run.</summary>
    public SweepSummary Summarize(RunResult seen)
    {
        var verdicts = new VerdictSummary(new IgnoreList(Rules.Ignore), new CallRules(Rules));
        var (allowed, text) = (Allowed, new StringBuilder());
        verdicts.Add(Judge(seen).Accepted);
        var summary = verdicts.Complete(allowed, []);
        verdicts.AppendTo(text, allowed, summary);
        summary.Text = text.ToString();
        return summary;
    }
}
