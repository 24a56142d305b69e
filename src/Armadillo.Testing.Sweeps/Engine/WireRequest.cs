using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Armadillo.Testing.CallSites;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps;

/// <summary>What all requests from one place in an application have in common.</summary>
internal sealed record RequestPattern(string Server, string Name, string Pattern);

/// <summary>Who talks to whom on a connection.</summary>
internal enum RequestRoute
{
    /// <summary>A client talks to a server whose protocol a kit reads.</summary>
    Store,

    /// <summary>A client calls a stub, or another server without a kit.</summary>
    Stub,

    /// <summary>One application calls another.</summary>
    Service,

    /// <summary>The test process calls an application.</summary>
    Entry,

    /// <summary>Servers talk to each other.</summary>
    Internal,
}

/// <summary>A request as schedulers see it: plain data, without the connection that carries it.</summary>
/// <param name="Id">Its number within the sweep.</param>
/// <param name="Connection">The number of its connection.</param>
/// <param name="Pattern">Its server, its name, and its place in the application.</param>
/// <param name="Kind">What it does.</param>
internal sealed record WireRequest(int Id, int Connection, RequestPattern Pattern, RequestKind Kind)
{
    /// <summary>A statement may repeat one long parameter thousands of times.</summary>
    private const int MaxLengthOfValues = 256 * 1024;

    private const int MaxOutlines = 20;

    /// <summary>What the reader has made of the request; null in a run that is repeated from its events.</summary>
    [JsonIgnore]
    public ProtocolRequest? Original { get; init; }

    /// <summary>What it does in detail. The values may be secret, so event logs lack them.</summary>
    [JsonIgnore]
    public IReadOnlyList<RequestStatement> Statements => Original?.Statements ?? [];

    public bool IsSql => !IsOutgoing && Statements.Any(statement => statement.IsSql);

    /// <summary>The outlines of its first statements; empty when they have none.</summary>
    public string Outline => string.Join("; ", Statements.Select(statement => statement.Outline).OfType<string>().Take(MaxOutlines));

    public string Text { get => field ?? Pattern.Name; init; }

    public string ShortText { get => field ?? Pattern.Name; init; }

    /// <summary>The name of the sender in reports.</summary>
    public string Caller { get; init; } = "";

    /// <summary>Whether it comes from the application that crashes or loses responses.</summary>
    public bool IsSwept { get; init; }

    public RequestRoute Route { get; init; }

    public bool MayHaveEffect { get; init; }

    public bool HasResponse { get; init; } = true;

    public bool MayWait { get; init; }

    public bool IsUnreadable { get; init; }

    /// <summary>
    /// Whether it is unreadable, and a step of a race: what its client sends until the server responds. All turns to a server have the same
    /// pattern, because their sizes change with the values in them.
    /// </summary>
    public bool IsTurn { get; init; }

    /// <summary>The number of its bytes.</summary>
    public int Size { get; init; }

    /// <summary>Whether its connection was opened in this run. If that cannot be read, its first requests are a login.</summary>
    public bool IsOnNewConnection { get; init; }

    /// <summary>Whether its client has sent it without waiting for the response to a turn of an earlier run.</summary>
    public bool FollowsUnansweredTurn { get; init; }

    /// <summary>Whether its connection has an open transaction that has read or written.</summary>
    public bool ContinuesTransaction { get; init; }

    public TransactionRole TransactionRole { get; init; }

    /// <summary>Whether the server can be asked if the request waits for a lock.</summary>
    public bool HasLockProbe { get; init; }

    /// <summary>Whether the server can run it before it gets the bytes that commit it.</summary>
    public bool CommitsSeparately { get; init; }

    public RequestFootprint? Footprint { get; init; }

    /// <summary>What an HTTP call or a message carries. It may be secret, so event logs lack it.</summary>
    [JsonIgnore]
    public CallContent? Content { get; init; }

    /// <summary>The lines that have sent it; null when they are not known. No scheduler may depend on them.</summary>
    [JsonIgnore]
    public CallSite? Site { get; init; }

    /// <summary>
    /// The number of the HTTP request for which an application in the test process has sent it; 0 for its other work, and null when that is
    /// not known. No scheduler may depend on it.
    /// </summary>
    [JsonIgnore]
    public long? HttpRequest { get; init; }

    /// <inheritdoc cref="ProtocolRequest.EffectsWithoutRows"/>
    public IReadOnlyList<string> EffectsWithoutRows { get; init; } = [];

    /// <inheritdoc cref="ProtocolRequest.ConfirmingResponses"/>
    public IReadOnlyList<string> ConfirmingResponses { get; init; } = [];

    /// <inheritdoc cref="ProtocolRequest.SqlEntries"/>
    public IReadOnlyList<SqlEntry> SqlEntries { get; init; } = [];

    /// <summary>Whether it is a message or an HTTP call, whose receiver does the work.</summary>
    public bool IsOutgoing => !HasResponse || Route != RequestRoute.Store || (IsUnreadable && !IsTurn);

    /// <summary>Returns whether it has the pattern and the values of another request.</summary>
    public bool IsCopyOf(WireRequest? other) => Pattern == other?.Pattern && ListValues().SequenceEqual(other.ListValues());

    /// <summary>Returns a hash of its whole statements and their values. Reports show only the beginning of these.</summary>
    public UInt128 GetDigest()
    {
        // A request that has no source, such as a turn, is known only by its text.
        var sources = Statements.Select(statement => statement.Source).OfType<string>().DefaultIfEmpty(Text);
        string?[] parts = [Pattern.Name, .. sources, .. ListValues().Select(value => value.Text)];
        return BitConverter.ToUInt128(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', parts))));
    }

    /// <summary>Returns the values of all its statements, up to a limit.</summary>
    public IEnumerable<StatementValue> ListValues()
    {
        var length = 0;
        foreach (var value in Statements.SelectMany(statement => statement.Values))
        {
            yield return value;
            length += value.Text?.Length ?? 0;
            if (length > MaxLengthOfValues)
            {
                yield break;
            }
        }
    }
}
