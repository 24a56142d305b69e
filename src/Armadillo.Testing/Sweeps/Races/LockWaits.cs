using System.Diagnostics;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Links;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>Tells a request that waits for a lock from one that is only slow.</summary>
internal sealed class LockWaits(SweepHost host, WireWatch wire)
{
    /// <summary>Most responses come sooner than a probe's.</summary>
    private static readonly TimeSpan _firstInterval = TimeSpan.FromMilliseconds(3);

    private static readonly TimeSpan _longestInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>After this time without a response, a request counts as waiting where no probe can tell.</summary>
    private static readonly TimeSpan _timeoutWithoutProbe = TimeSpan.FromSeconds(1);

    /// <summary>The same where a probe says no, because it may not know every kind of wait.</summary>
    private static readonly TimeSpan _timeoutWithProbe = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan _blockingCommandTimeout = TimeSpan.FromMilliseconds(50);

    private readonly List<LockProbe> _probes =
        [.. host.Topology.Parts.Services.Provider.GetServices<KitLockProbes>().SelectMany(kit => kit.List())];

    /// <summary>Waits until the server has responded to a request, or makes it wait.</summary>
    public async Task SettleAsync(WireExchange exchange)
    {
        var probe = exchange.Request.SessionId is null ? null : _probes.Find(probe => probe.Server == exchange.Connection.Target.Server);
        var timeout = probe is null ? _timeoutWithoutProbe : _timeoutWithProbe;
        timeout = host.Deadlines.Scale(exchange.Request.MayWait ? _blockingCommandTimeout : timeout);
        var start = Stopwatch.GetTimestamp();
        var interval = _firstInterval;
        while (!await wire.WaitUntilAsync(() => !exchange.IsInServer, interval, host.CancellationToken).ConfigureAwait(false))
        {
            if (Stopwatch.GetElapsedTime(start) >= timeout || await IsWaitingAsync(probe, exchange).ConfigureAwait(false))
            {
                return;
            }

            interval = 2 * interval < _longestInterval ? 2 * interval : _longestInterval;
        }
    }

    private async Task<bool> IsWaitingAsync(LockProbe? probe, WireExchange exchange)
    {
        if (probe is null)
        {
            return false;
        }

        try
        {
            var session = exchange.Request.SessionId!.Value;
            var deadline = host.Deadlines.After(_timeoutWithProbe);
            return await Callback
                .RunAsync("The lock probe", token => probe.IsWaitingAsync(session, token), deadline, host.CancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception) when (!host.CancellationToken.IsCancellationRequested)
        {
            // The timeout decides then.
            return false;
        }
    }
}
