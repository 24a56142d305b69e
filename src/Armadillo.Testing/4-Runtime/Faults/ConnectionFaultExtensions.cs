using System.Globalization;
using Armadillo.Testing.Faults;
using Armadillo.Testing.Links;

namespace Armadillo.Testing;

/// <summary>
/// Faults of the connections to one server: those of the tests and those of other instances. They need <c>[AllowLinkFaults]</c> on the
/// fixture, or <see cref="TopologySpec.AllowLinkFaults"/>. Health checks and resets of this library are never affected.
/// </summary>
/// <remarks>
/// A test fails when one of these faults has affected nothing; see <see cref="Fault.AllowNoEffect"/>. Times are at most one hour.
/// </remarks>
public static class ConnectionFaultExtensions
{
    private static readonly TimeSpan _defaultSlicePause = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// Refuses new connections; open ones go on. The tests get "connection refused". Instances, and connections that are selected by
    /// number or share, get a reset right after they have connected.
    /// </summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    /// <exception cref="ArgumentException">The selection names a direction or a request.</exception>
    public static Task<Fault> RefuseConnectionsAsync(
        this IFaults faults, ConnectionSelection connections, CancellationToken cancellationToken = default)
    {
        var request = LinkFaultRequest.Of(connections, "refusal", detail: null, CreateReset) with { Refuses = true };
        return request.Scope is { Directions: LinkDirections.Both, RequestText.IsEmpty: true }
            ? TopologyFaults.From(faults).ApplyAsync(request, cancellationToken)
            : throw new ArgumentException(
                $"A connection is refused before it carries data, but {connections} are selected.", nameof(connections));
    }

    /// <summary>
    /// Resets the open connections at once; new ones work. When the selection names a direction, a request, new connections or the next
    /// ones, each connection is instead reset in place of the first data that is selected.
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
    /// <param name="closeAfter">Time from its first loss until a connection is closed. Default: it stays open.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    public static Task<Fault> DropAsync(
        this IFaults faults, ConnectionSelection connections, TimeSpan? closeAfter = null, CancellationToken cancellationToken = default)
    {
        var detail = closeAfter is { } time ? $"closed after {Format(CheckTime(time, nameof(closeAfter)))}" : null;
        return ApplyAsync(faults, connections, "drop", detail, () => new DropEffect(closeAfter), cancellationToken);
    }

    /// <summary>
    /// Discards what the server sends: it executes a request, and the caller never hears of it. See <see cref="DropAsync"/>.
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

    /// <summary>Delays all data in each selected direction: a request and its response take twice the delay. The order stays.</summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="delay">More than zero.</param>
    /// <param name="jitter">Each piece of data takes up to so much more or less, at most <paramref name="delay"/>. Default: none.</param>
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
    /// <param name="bytesPerSecond">At least 1.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    public static Task<Fault> LimitBandwidthAsync(
        this IFaults faults, ConnectionSelection connections, long bytesPerSecond, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(bytesPerSecond, 1);
        var detail = $"{Format(bytesPerSecond)} per second";
        return ApplyAsync(faults, connections, "bandwidth limit", detail, () => new BandwidthEffect(bytesPerSecond), cancellationToken);
    }

    /// <summary>
    /// Lets a number of bytes pass in each selected direction of a connection, and closes it normally when there are more.
    /// </summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="bytes">Counted from the beginning of the fault; 0 or more.</param>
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
    /// <param name="size">Bytes of a piece, at least 1.</param>
    /// <param name="sizeVariation">
    /// Each piece has up to so many bytes more or fewer; less than <paramref name="size"/>. Default: none.
    /// </param>
    /// <param name="pause">Time between two pieces. Default: 1 ms. Without one, the receiver may read several at once.</param>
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

    /// <summary>Lets one end of a connection learn late that the other has closed it. Data is not delayed.</summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="delay">More than zero.</param>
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
