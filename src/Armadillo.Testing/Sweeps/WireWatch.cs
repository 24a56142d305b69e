using System.Diagnostics;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps;

/// <summary>Decides about the traffic of one try. It is called on the loop of the links.</summary>
internal interface IWireRun
{
    /// <inheritdoc cref="IWireGate.HoldsRequest"/>
    bool HoldsRequest(WireExchange exchange);

    /// <inheritdoc cref="IWireGate.OnDelivered"/>
    void OnDelivered(WireExchange exchange);

    /// <inheritdoc cref="IWireGate.HoldsResponse"/>
    bool HoldsResponse(WireExchange exchange);
}

/// <summary>
/// The gate of one sweep. It learns the housekeeping, counts effects, and passes the traffic to the current try. All of that state belongs
/// to the loop of the links, so other threads reach it through <see cref="Invoke{T}"/>.
/// </summary>
/// <param name="links">The links.</param>
/// <param name="needsCaller">Returns whether the sweep must know who has opened the connections to a port.</param>
internal sealed class WireWatch(TopologyLinks links, Func<LinkTarget, bool> needsCaller) : IWireGate
{
    /// <summary>For conditions that depend on more than the traffic.</summary>
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(10);

    private TaskCompletionSource? _changed;

    public bool AllowsOvertaking { get; init; }

    public Housekeeping Housekeeping { get; } = new();

    /// <summary>The current try; null between two.</summary>
    public IWireRun? Run { get; set; }

    /// <summary>The number of effects of all callers that were not housekeeping.</summary>
    public long EffectCount { get; private set; }

    /// <summary>When the last of them happened, or when a sweep last struck, as a timestamp of the system.</summary>
    public long LastEffect { get; set; }

    /// <summary>The servers with connections that could not be read, and why.</summary>
    public SortedDictionary<string, string> Unreadable { get; } = new(StringComparer.Ordinal);

    public List<ConnectionTap> Connections => links.Taps;

    /// <summary>Runs code on the loop of the links.</summary>
    public T Invoke<T>(Func<T> code) => links.IsClosed ? throw new ObjectDisposedException("The topology") : links.Invoke(code)!;

    /// <summary>Runs code on the loop of the links, unless they have closed.</summary>
    public void Invoke(Action code) => links.Invoke(() =>
    {
        code();
        Signal();
        return true;
    });

    /// <summary>Waits until a condition holds on the loop. It uses the system's clock, because applications follow no other.</summary>
    /// <returns>False when the timeout has passed.</returns>
    public async Task<bool> WaitUntilAsync(Func<bool> condition, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var deadline = Deadline.After(timeout, TimeProvider.System);
        while (Invoke(() => condition() ? null : GetChange()) is { } change)
        {
            if (deadline.HasPassed)
            {
                return false;
            }

            var pause = TimeSpan.FromMilliseconds(Math.Ceiling(deadline.Clamp(_pollInterval).TotalMilliseconds));
            await change.WaitAsync(pause, TimeProvider.System, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }

        return true;
    }

    public bool NeedsCaller(LinkTarget target) => needsCaller(target);

    public bool HoldsRequest(WireExchange exchange)
    {
        Signal();
        return Run?.HoldsRequest(exchange) ?? false;
    }

    public void OnDelivered(WireExchange exchange)
    {
        if (exchange.Request.Kind == RequestKind.Session)
        {
            return;
        }

        Housekeeping.OnDelivered(exchange);
        if (!exchange.Request.HasResponse)
        {
            OnEnded(exchange);
        }

        Run?.OnDelivered(exchange);
    }

    public bool HoldsResponse(WireExchange exchange)
    {
        Signal();
        if (exchange.Request.Kind == RequestKind.Session)
        {
            return false;
        }

        OnEnded(exchange);
        return Run?.HoldsResponse(exchange) ?? false;
    }

    private void OnEnded(WireExchange exchange)
    {
        Housekeeping.OnEnded(exchange);
        if (exchange.Connection.UnreadableReason is { } reason && Run is not null)
        {
            Unreadable.TryAdd(exchange.Connection.Target.Server, reason);
        }

        if (exchange.HasEffect && !Housekeeping.Contains(exchange))
        {
            EffectCount++;
            LastEffect = Stopwatch.GetTimestamp();
        }
    }

    private Task GetChange() => (_changed ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    private void Signal()
    {
        _changed?.SetResult();
        _changed = null;
    }
}
