using System.Data.Common;

namespace Armadillo.Testing.Protocols;

/// <summary>
/// How a driver traces its commands. A sweep takes the stack when the driver is about to start an activity, and shows the line of the
/// application beside the requests that the connection in the tags then carries.
/// </summary>
public sealed class DriverTracing
{
    /// <summary>The name of the driver's <see cref="System.Diagnostics.ActivitySource"/>.</summary>
    public required string SourceName { get; init; }

    /// <summary>The names that versions of the driver give the tag with <see cref="DriverConnection.Port"/>.</summary>
    public required IReadOnlyList<string> PortTags { get; init; }

    /// <summary>The names that versions of the driver give the tag with <see cref="DriverConnection.SessionId"/>.</summary>
    public required IReadOnlyList<string> SessionIdTags { get; init; }

    /// <summary>
    /// Gets the name and the first tags of an activity, and returns whether it is a command whose connection only later tags name. A sweep
    /// makes such an activity exist, so the driver must not send its trace context. Default: the first tags name the connection.
    /// </summary>
    public Func<string, IEnumerable<KeyValuePair<string, object?>>, bool>? NeedsActivity { get; init; }

    /// <summary>
    /// Gets the name of an activity, and returns whether the activity opens a connection. An exception at the end of such an activity must
    /// make the driver close the connection. Default: no activity does.
    /// </summary>
    public Func<string, bool>? OpensConnection { get; init; }

    /// <summary>
    /// Identifies an open connection of this driver, and returns null for those of others. Only a driver that does not trace its commits
    /// needs it. Default: none.
    /// </summary>
    public Func<DbConnection, DriverConnection?>? Identify { get; init; }

    /// <summary>
    /// The names that versions of the driver give OpenTelemetry's counter of pooled connections, in a meter with the
    /// <see cref="SourceName"/>. Recordings find leaked connections with it. Default: none.
    /// </summary>
    public IReadOnlyList<string> ConnectionCounters { get; init; } = [];

    /// <summary>The tag of a command that has the name of its pool, by which a recording knows a named pool. Default: none.</summary>
    public string? PoolNameTag { get; init; }

    /// <summary>
    /// The activity sources of other drivers for the same server. If there are any, a recording does not take this driver's counter
    /// for that of all connections. Default: none.
    /// </summary>
    public IReadOnlyList<string> OtherSourceNames { get; init; } = [];

    /// <summary>
    /// Gets the first tags of an activity, and names the request if it may declare an object; null otherwise. It shows the sender where
    /// tests and applications share the connections of a driver. Default: none.
    /// </summary>
    public Func<IEnumerable<KeyValuePair<string, object?>>, string?>? NameDeclaration { get; init; }
}
