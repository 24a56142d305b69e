using System.Globalization;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.Faults;

// The faults of the connections to one server.
internal sealed partial class TopologyFaults
{
    private static readonly TimeSpan _defaultSlicePause = TimeSpan.FromMilliseconds(1);

    public Task<Fault> RefuseConnectionsAsync(ConnectionSelection connections, CancellationToken cancellationToken)
    {
        var request = LinkFaultRequest.Of(connections, "refusal", detail: null, CreateReset) with { Refuses = true };
        if (connections.IsOnlyOpen)
        {
            throw new ArgumentException($"Only new connections can be refused, but {connections} are selected.", nameof(connections));
        }

        return request.Scope is { Directions: LinkDirections.Both, RequestText.IsEmpty: true }
            ? ApplyAsync(request, cancellationToken)
            : throw new ArgumentException(
                $"A connection is refused before it carries data, but {connections} are selected.", nameof(connections));
    }

    public Task<Fault> ResetConnectionsAsync(ConnectionSelection connections, CancellationToken cancellationToken)
    {
        var request = LinkFaultRequest.Of(connections, "reset", detail: null, CreateReset);
        var isImmediate = request.Scope is { Directions: LinkDirections.Both, WaitsForData: false, IsForNewConnections: false };
        return ApplyAsync(request with { ResetsOpenConnections = isImmediate }, cancellationToken);
    }

    public Task<Fault> DropAsync(ConnectionSelection connections, TimeSpan? closeAfter, CancellationToken cancellationToken)
    {
        var detail = closeAfter is { } time ? $"closed after {Format(CheckTime(time, nameof(closeAfter)))}" : null;
        return ApplyAsync(connections, "drop", detail, CreateDrop, cancellationToken);

        DropEffect CreateDrop() => new(closeAfter) { DropsEveryEnd = connections.IsOnlyOpen };
    }

    public Task<Fault> DropResponsesAsync(ConnectionSelection connections, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(connections);
        return DropAsync(connections.Responses(), closeAfter: null, cancellationToken);
    }

    public Task<Fault> DropRequestsAsync(ConnectionSelection connections, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(connections);
        return DropAsync(connections.Requests(), closeAfter: null, cancellationToken);
    }

    public Task<Fault> BlockAsync(ConnectionSelection connections, CancellationToken cancellationToken) =>
        ApplyAsync(connections, "block", detail: null, static () => new BlockEffect(), cancellationToken);

    public Task<Fault> DelayAsync(ConnectionSelection connections, TimeSpan delay, TimeSpan jitter, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(CheckTime(delay, nameof(delay)), TimeSpan.Zero, nameof(delay));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(CheckTime(jitter, nameof(jitter)), delay, nameof(jitter));
        var detail = jitter == TimeSpan.Zero ? Format(delay) : $"{Format(delay)}, jitter {Format(jitter)}";
        return ApplyAsync(connections, "delay", detail, () => new DelayEffect(delay, jitter), cancellationToken);
    }

    public Task<Fault> LimitBandwidthAsync(ConnectionSelection connections, long bytesPerSecond, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(bytesPerSecond, 1);
        var detail = $"{Format(bytesPerSecond)} per second";
        return ApplyAsync(connections, "bandwidth limit", detail, () => new BandwidthEffect(bytesPerSecond), cancellationToken);
    }

    public Task<Fault> CutAfterAsync(ConnectionSelection connections, long bytes, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(bytes);
        var detail = $"after {Format(bytes)}";
        return ApplyAsync(connections, "cut", detail, () => new CutEffect(bytes, LinkChunkKind.Cut), cancellationToken);
    }

    public Task<Fault> SliceAsync(
        ConnectionSelection connections, int size, int sizeVariation, TimeSpan? pause, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(size, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(sizeVariation);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(sizeVariation, size);
        var time = CheckTime(pause ?? _defaultSlicePause, nameof(pause));
        var detail = Format(size);
        return ApplyAsync(connections, "slicing", detail, () => new SliceEffect(size, sizeVariation, time), cancellationToken);
    }

    public Task<Fault> DelayCloseAsync(ConnectionSelection connections, TimeSpan delay, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(CheckTime(delay, nameof(delay)), TimeSpan.Zero, nameof(delay));
        return ApplyAsync(connections, "slow close", Format(delay), () => new CloseDelayEffect(delay), cancellationToken);
    }

    private Task<Fault> ApplyAsync(
        ConnectionSelection connections, string kind, string? detail, Func<LinkEffect> create, CancellationToken token) =>
        ApplyAsync(LinkFaultRequest.Of(connections, kind, detail, create), token);

    private static CutEffect CreateReset() => new(0, LinkChunkKind.Reset);

    private static TimeSpan CheckTime(TimeSpan time, string parameter)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero, parameter);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, MaxDelay, parameter);
        return time;
    }

    private static string Format(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0.###} ms");

    private static string Format(long bytes) => bytes == 1 ? "1 byte" : string.Create(CultureInfo.InvariantCulture, $"{bytes} bytes");
}
