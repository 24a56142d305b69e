using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Sweeps;

/// <summary>Asks servers whether a request waits for a lock, or is only slow.</summary>
internal sealed class LockWaits(SweptServers servers, SweepTiming timing)
{
    private readonly Dictionary<string, LockProbe> _probes = servers.Topologies
        .SelectMany(topology => topology.Parts.Services.Provider.GetServices<KitLockProbes>().SelectMany(kit => kit.List())
            .Select(probe => KeyValuePair.Create(servers.GetName(topology, probe.Server), probe)))
        .DistinctBy(entry => entry.Key).ToDictionary();

    public IReadOnlySet<string> Servers => _probes.Keys.ToHashSet();

    /// <summary>Asks until the request waits or has its response.</summary>
    /// <returns>Whether it waits.</returns>
    public async Task<bool> WatchAsync(WireDriver wire, int id, CancellationToken cancellationToken)
    {
        var interval = timing.Burst / 4;
        try
        {
            while (wire.Invoke(() => wire.FindInServer(id)) is { } exchange)
            {
                var probe = _probes[wire.Invoke(() => wire.Describe(exchange)).Pattern.Server];
                var session = exchange.Request.SessionId!.Value;
                var deadline = Deadline.After(timing.LockTimeout, TimeProvider.System);
                if (await Callback.RunAsync("The lock probe", token => probe.IsWaitingAsync(session, token), deadline, cancellationToken)
                    .ConfigureAwait(false))
                {
                    return true;
                }

                await Task.Delay(interval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
                interval = interval < timing.Reaction ? 2 * interval : interval;
            }

            return false;
        }
        catch (Exception)
        {
            // The scheduler's timer decides then, and says so.
            return false;
        }
    }
}
