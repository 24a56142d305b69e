using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps;

/// <summary>How far a request and its response have come.</summary>
internal enum RequestFate
{
    Completed,
    NeverArrived,
    ServerWasDown,
    NoResponse,
    ResponseLost,
}

/// <summary>One line of what has happened since the last reset.</summary>
internal abstract record RunLogEntry;

/// <summary>Something that has happened to one participant, such as a restart.</summary>
internal sealed record LoggedRemark(string About, string Text, bool IsFailure = false) : RunLogEntry;

internal sealed record LoggedRequest(WireRequest Request, ProtocolResponse? Response, RequestFate Fate) : RunLogEntry
{
    /// <summary>Whether the invariant was running, so that the request may be its own.</summary>
    public bool WasDuringCheck { get; init; }

    /// <summary>Whether a server was still working on an earlier request that was no housekeeping.</summary>
    public bool Overlaps { get; init; }

    public string? Content { get; init; }

    public string? Destination { get; init; }

    public IReadOnlyList<KeyValuePair<string, string>> Headers { get; init; } = [];

    public string? IdempotencyKey { get; init; }

    /// <summary>When it was sent, as a timestamp of the system.</summary>
    public long Timestamp { get; init; }

    /// <summary>Whether the sweep had killed the application before.</summary>
    public bool FollowsRestart { get; init; }

    /// <summary>In a suite: whether a worker or an earlier request is known to have sent it, and not the request that is watched.</summary>
    public bool IsBackground { get; init; }

    /// <summary>For example <c>INSERT orders to db</c>.</summary>
    public string Name => $"{Request.Pattern.Name} to {Request.Pattern.Server}";

    /// <summary>Is equal for all requests from one place in an application, whatever their values and keys.</summary>
    public string Shape
    {
        get
        {
            var pattern = Request.Pattern;
            if (pattern.Pattern != pattern.Name || Request.Footprint is not { } footprint)
            {
                return $"{pattern.Server} {pattern.Pattern}";
            }

            // Such a name contains a key, of which the footprint has only the group.
            return $"{pattern.Server} {pattern.Name.Split(' ')[0]} {string.Join(' ', footprint.Reads.Union(footprint.Writes))}";
        }
    }

    /// <summary>
    /// Whether it has had a lasting effect on a server. The effects of a call to an application are requests of their own.
    /// </summary>
    public bool HasEffect => HasArrived && Request.Route is RequestRoute.Store or RequestRoute.Stub
        && (Response is null ? Request.MayHaveEffect : Housekeeping.HasEffect(Request, Response));

    public bool HasArrived => Fate is not (RequestFate.NeverArrived or RequestFate.ServerWasDown);
}

/// <summary>Keeps the requests since the last reset for reports and verdicts, and the events of the run. It lives on the loop.</summary>
internal sealed class RunLog(Housekeeping housekeeping)
{
    private const int MaxEvents = 20_000;

    private static readonly JsonSerializerOptions _json = new()
    {
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        IgnoreReadOnlyProperties = true,
        Converters = { new JsonStringEnumConverter() },
    };

    private readonly List<(RunLogEntry Entry, WireExchange? Exchange)> _entries = [];
    private readonly HashSet<WireExchange> _logged = [];
    private readonly HashSet<WireExchange> _shown = [];
    private readonly List<WireExchange> _inServer = [];
    private readonly List<(SweepEvent Event, IReadOnlyList<SweepCommand> Commands)> _events = [];

    public bool IsChecking { get; set; }

    /// <summary>Whether the sweep has killed the application since the last reset.</summary>
    public bool HasKilled { get; set; }

    /// <summary>Reads the result of <see cref="FormatEvents"/>, for a test that repeats a run without servers.</summary>
    public static List<SweepEvent> ParseEvents(string text) =>
        [.. text.Split('\n').Where(line => line.StartsWith('{')).Select(line => JsonSerializer.Deserialize<SweepEvent>(line, _json)!)];

    public static RequestFate GetFate(WireExchange exchange) => exchange switch
    {
        { IsDelivered: false } => RequestFate.NeverArrived,
        { Connection.HasReachedServer: false } => RequestFate.ServerWasDown,
        { Request.HasResponse: false } => RequestFate.Completed,
        { Response: null } => RequestFate.NoResponse,
        { IsForwarded: false } => RequestFate.ResponseLost,
        _ => RequestFate.Completed,
    };

    public void Clear()
    {
        HasKilled = false;
        _entries.Clear();
        _logged.Clear();
        _shown.Clear();
        _inServer.Clear();
        _events.Clear();
    }

    /// <summary>Adds a request, unless it is there already.</summary>
    public void Add(WireRequest request, WireExchange exchange)
    {
        if (request.Route == RequestRoute.Internal || !_logged.Add(exchange))
        {
            return;
        }

        _inServer.RemoveAll(earlier => !earlier.IsInServer);
        var isWork = !request.IsOutgoing && !request.MayWait && !housekeeping.Resembles(request);
        var entry = new LoggedRequest(request, Response: null, RequestFate.NeverArrived)
        {
            WasDuringCheck = IsChecking,
            Overlaps = isWork && _inServer.Count > 0,
            Timestamp = Stopwatch.GetTimestamp(),
            FollowsRestart = HasKilled,
            Destination = exchange.Request.Destination,
            Headers = exchange.Request.Headers,
            IdempotencyKey = exchange.Request.IdempotencyKey,
        };
        _entries.Add((entry, exchange));
        if (isWork && _inServer.Count == 0)
        {
            _inServer.Add(exchange);
        }
    }

    /// <summary>Adds a request that is listed even if it looks like housekeeping.</summary>
    public void Show(WireRequest request, WireExchange exchange)
    {
        Add(request, exchange);
        _shown.Add(exchange);
    }

    public void Add(LoggedRemark remark) => _entries.Add((remark, null));

    public void Add(SweepEvent happened, IReadOnlyList<SweepCommand> commands)
    {
        if (_events.Count < MaxEvents)
        {
            _events.Add((happened, commands));
        }
    }

    /// <summary>Returns the entries without the housekeeping.</summary>
    public List<RunLogEntry> List()
    {
        var entries = new List<RunLogEntry>();
        foreach (var (entry, exchange) in _entries)
        {
            if (entry is not LoggedRequest logged)
            {
                entries.Add(entry);
            }
            else if (_shown.Contains(exchange!) || !IsHousekeeping(logged.Request, exchange!))
            {
                var isOwn = logged.WasDuringCheck && !_shown.Contains(exchange!);
                entries.Add(logged with
                {
                    Response = exchange!.Response,
                    Fate = GetFate(exchange),
                    WasDuringCheck = isOwn,
                    Content = exchange.Request.Content,
                });
            }
        }

        return entries;
    }

    /// <summary>Returns each event as a line of JSON, followed by the scheduler's commands.</summary>
    public string FormatEvents() => string.Join('\n', _events.SelectMany(
        entry => entry.Commands.Select(command => $"  {command}").Prepend(JsonSerializer.Serialize(entry.Event, _json))));

    /// <summary>Returns the requests that <see cref="FormatEvents"/> shows.</summary>
    public List<WireRequest> ListRequestsOfEvents() => [.. _events.Select(entry => FindRequest(entry.Event)).OfType<WireRequest>()];

    private static WireRequest? FindRequest(SweepEvent happened) => happened switch
    {
        SweepEvent.RequestQueued queued => queued.Request,
        SweepEvent.RequestArrived arrived => arrived.Request,
        SweepEvent.RequestDelivered delivered => delivered.Request,
        SweepEvent.ResponseArrived responded => responded.Request,
        _ => null,
    };

    private bool IsHousekeeping(WireRequest request, WireExchange exchange)
    {
        if (request.IsUnreadable)
        {
            return !request.IsSwept && housekeeping.Resembles(request);
        }

        var isCutOff = request.HasResponse && exchange.Response is null;
        return isCutOff ? housekeeping.Resembles(request) : housekeeping.Contains(request, exchange.Response);
    }
}
