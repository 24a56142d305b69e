using System.Globalization;
using Armadillo.Testing.Faults;
using Armadillo.Testing.Links;

namespace Armadillo.Testing;

/// <summary>
/// Injects faults into the connections to one server, from tests and from other instances. These faults require <c>[AllowLinkFaults]</c> on
/// the fixture, or <see cref="TopologySpec.AllowLinkFaults"/>. They never affect this library's health checks and resets.
/// </summary>
/// <remarks>
/// <para>
/// A test fails if one of these faults affects nothing; see <see cref="Fault.AllowNoEffect"/>. Durations are limited to one hour.
/// </para>
/// <para>
/// Coming from Toxiproxy: <c>enabled: false</c> is <c>RefuseConnectionsAsync</c>, <c>reset_peer</c> is <c>ResetConnectionsAsync</c>,
/// <c>timeout</c> is <c>DropAsync</c>, <c>latency</c> is <c>DelayAsync</c>, <c>bandwidth</c> is <c>LimitBandwidthAsync</c>,
/// <c>limit_data</c> is <c>CutAfterAsync</c>, <c>slicer</c> is <c>SliceAsync</c>, and <c>slow_close</c> is <c>DelayCloseAsync</c>.
/// </para>
/// <para>
/// PgBouncer 1.18 crashes when a client cancels a command that a fault holds between PgBouncer and PostgreSQL, and then disconnects. Npgsql
/// does that after its <c>Command Timeout</c>.
/// </para>
/// </remarks>
public static class ConnectionFaultExtensions
{
    private static readonly TimeSpan _defaultSlicePause = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// Refuses new connections, while open ones keep working. Tests get "connection refused". Connections from instances, and those
    /// selected by count or probability, are accepted and then reset immediately.
    /// </summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    /// <exception cref="ArgumentException">The selection names a direction, a request or the open connections.</exception>
    public static Task<Fault> RefuseConnectionsAsync(
        this IFaults faults, ConnectionSelection connections, CancellationToken cancellationToken = default)
    {
        var request = LinkFaultRequest.Of(connections, "refusal", detail: null, CreateReset) with { Refuses = true };
        if (connections.IsOnlyOpen)
        {
            throw new ArgumentException($"Only new connections can be refused, but {connections} are selected.", nameof(connections));
        }

        return request.Scope is { Directions: LinkDirections.Both, RequestText.IsEmpty: true }
            ? TopologyFaults.From(faults).ApplyAsync(request, cancellationToken)
            : throw new ArgumentException(
                $"A connection is refused before it carries data, but {connections} are selected.", nameof(connections));
    }

    /// <summary>
    /// Resets the open connections immediately, while new ones work. If the selection specifies a direction, a request, new connections or
    /// the next ones, a connection is instead reset when the first matching data arrives.
    /// </summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    public static Task<Fault> ResetConnectionsAsync(
        this IFaults faults, ConnectionSelection connections, CancellationToken cancellationToken = default)
    {
        var request = LinkFaultRequest.Of(connections, "reset", detail: null, CreateReset);
        var isImmediate = request.Scope is { Directions: LinkDirections.Both, WaitsForData: false, IsForNewConnections: false };
        return TopologyFaults.From(faults).ApplyAsync(request with { ResetsOpenConnections = isImmediate }, cancellationToken);
    }

    /// <summary>Discards data silently. When the fault ends, the connections that have lost data are reset.</summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="closeAfter">
    /// The time from a connection's first lost data until it is closed. By default, the connection stays open.
    /// </param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    public static Task<Fault> DropAsync(
        this IFaults faults, ConnectionSelection connections, TimeSpan? closeAfter = null, CancellationToken cancellationToken = default)
    {
        var detail = closeAfter is { } time ? $"closed after {Format(CheckTime(time, nameof(closeAfter)))}" : null;
        return ApplyAsync(faults, connections, "drop", detail, CreateDrop, cancellationToken);

        DropEffect CreateDrop() => new(closeAfter) { DropsEveryEnd = connections.IsOnlyOpen };
    }

    /// <summary>
    /// Discards the server's responses, so that a request is executed but the caller never learns the result. See <see cref="DropAsync"/>.
    /// </summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    public static Task<Fault> DropResponsesAsync(
        this IFaults faults, ConnectionSelection connections, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(connections);
        return faults.DropAsync(connections.Responses(), closeAfter: null, cancellationToken);
    }

    /// <summary>Discards what the caller sends, so that the server never gets the request. See <see cref="DropAsync"/>.</summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    public static Task<Fault> DropRequestsAsync(
        this IFaults faults, ConnectionSelection connections, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(connections);
        return faults.DropAsync(connections.Requests(), closeAfter: null, cancellationToken);
    }

    /// <summary>Holds all data, and delivers it when the test ends the fault. New connections seem to succeed.</summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    public static Task<Fault> BlockAsync(
        this IFaults faults, ConnectionSelection connections, CancellationToken cancellationToken = default) =>
        ApplyAsync(faults, connections, "block", detail: null, static () => new BlockEffect(), cancellationToken);

    /// <summary>
    /// Delays all data in each selected direction, and preserves its order. A request and its response take twice the delay.
    /// </summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="delay">The delay, greater than zero.</param>
    /// <param name="jitter">The maximum random variation of the delay, at most <paramref name="delay"/>. Default: none.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    public static Task<Fault> DelayAsync(
        this IFaults faults,
        ConnectionSelection connections,
        TimeSpan delay,
        TimeSpan jitter = default,
        CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(CheckTime(delay, nameof(delay)), TimeSpan.Zero, nameof(delay));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(CheckTime(jitter, nameof(jitter)), delay, nameof(jitter));
        var detail = jitter == TimeSpan.Zero ? Format(delay) : $"{Format(delay)}, jitter {Format(jitter)}";
        return ApplyAsync(faults, connections, "delay", detail, () => new DelayEffect(delay, jitter), cancellationToken);
    }

    /// <summary>Limits the speed of each connection, in each selected direction.</summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="bytesPerSecond">The rate in bytes per second, at least 1.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    public static Task<Fault> LimitBandwidthAsync(
        this IFaults faults, ConnectionSelection connections, long bytesPerSecond, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(bytesPerSecond, 1);
        var detail = $"{Format(bytesPerSecond)} per second";
        return ApplyAsync(faults, connections, "bandwidth limit", detail, () => new BandwidthEffect(bytesPerSecond), cancellationToken);
    }

    /// <summary>
    /// Closes a connection normally after the given number of bytes has passed in a selected direction and more data arrives.
    /// </summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="bytes">The number of bytes to let through after the fault begins, 0 or more.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    public static Task<Fault> CutAfterAsync(
        this IFaults faults, ConnectionSelection connections, long bytes, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(bytes);
        var detail = $"after {Format(bytes)}";
        return ApplyAsync(faults, connections, "cut", detail, () => new CutEffect(bytes, LinkChunkKind.Cut), cancellationToken);
    }

    /// <summary>Delivers data in small pieces, which finds code that expects a whole message from one read.</summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="size">The size of each piece in bytes, at least 1.</param>
    /// <param name="sizeVariation">The maximum random variation of the size, less than <paramref name="size"/>. Default: none.</param>
    /// <param name="pause">
    /// The time between two pieces. Without a pause, the receiver may read several pieces at once. Default: 1 ms.
    /// </param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    public static Task<Fault> SliceAsync(
        this IFaults faults,
        ConnectionSelection connections,
        int size,
        int sizeVariation = 0,
        TimeSpan? pause = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(size, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(sizeVariation);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(sizeVariation, size);
        var time = CheckTime(pause ?? _defaultSlicePause, nameof(pause));
        var detail = Format(size);
        return ApplyAsync(faults, connections, "slicing", detail, () => new SliceEffect(size, sizeVariation, time), cancellationToken);
    }

    /// <summary>Delays the notification that the other end has closed a connection. Data is not delayed.</summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="delay">The delay, greater than zero.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    public static Task<Fault> DelayCloseAsync(
        this IFaults faults, ConnectionSelection connections, TimeSpan delay, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(CheckTime(delay, nameof(delay)), TimeSpan.Zero, nameof(delay));
        return ApplyAsync(faults, connections, "slow close", Format(delay), () => new CloseDelayEffect(delay), cancellationToken);
    }

    private static Task<Fault> ApplyAsync(
        IFaults faults, ConnectionSelection connections, string kind, string? detail, Func<LinkEffect> create, CancellationToken token) =>
        TopologyFaults.From(faults).ApplyAsync(LinkFaultRequest.Of(connections, kind, detail, create), token);

    private static CutEffect CreateReset() => new(0, LinkChunkKind.Reset);

    private static TimeSpan CheckTime(TimeSpan time, string parameter)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero, parameter);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, TopologyFaults.MaxDelay, parameter);
        return time;
    }

    private static string Format(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0.###} ms");

    private static string Format(long bytes) => bytes == 1 ? "1 byte" : string.Create(CultureInfo.InvariantCulture, $"{bytes} bytes");
}
