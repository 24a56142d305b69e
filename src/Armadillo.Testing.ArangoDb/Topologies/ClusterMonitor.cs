using System.Collections.Concurrent;
using Armadillo.Testing.Events;

namespace Armadillo.Testing.ArangoDb.Topologies;

/// <summary>Adds each change of a server's health to the event log, which also records the running test, until the topology stops.</summary>
internal static class ClusterMonitor
{
    /// <summary>After a crash, requests fail until a test has accepted the crash.</summary>
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(0.5);

    public static void Start(ArangoCluster cluster)
    {
        var topology = cluster.Topology;
        var stopSource = new CancellationTokenSource();
        var subscription = topology.Events.Subscribe(e =>
        {
            if (e is TopologyStateChanged { To: nameof(TopologyState.Stopping) or nameof(TopologyState.Stopped) })
            {
                stopSource.Cancel();
            }
        });
        if (topology.State != TopologyState.Running)
        {
            stopSource.Cancel();
        }

        var knownHealth = new ConcurrentDictionary<string, ServerHealth>(StringComparer.Ordinal);
        topology.CrashReports.AddDetails(_ => knownHealth.Where(entry => entry.Value != ServerHealth.Good)
            .Select(entry => $"{GetName(cluster.Servers.FirstOrDefault(server => server.Id == entry.Key), entry.Key)} is {entry.Value.ToString().ToUpperInvariant()} for the supervision"));
        _ = Task.Run(
            async () =>
            {
                using (stopSource)
                using (subscription)
                {
                    await RunAsync(cluster, knownHealth, stopSource.Token).ConfigureAwait(false);
                }
            },
            CancellationToken.None);
    }

    private static string GetName(ArangoServer? server, string id) => server?.Name ?? id;

    private static async Task RunAsync(
        ArangoCluster cluster, ConcurrentDictionary<string, ServerHealth> knownHealth, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await foreach (var change in cluster.WatchHealthAsync(cancellationToken).ConfigureAwait(false))
                {
                    // A new watch starts with the current health, which may be known already.
                    if (knownHealth.TryGetValue(change.Id, out var previousHealth) && previousHealth != change.To)
                    {
                        var text = $"health {previousHealth.ToString().ToUpperInvariant()} -> {change.To.ToString().ToUpperInvariant()}";
                        cluster.Events.Append(new Note(text) { Instance = GetName(change.Server, change.Id) });
                    }

                    knownHealth[change.Id] = change.To;
                }
            }
            catch (Exception) when (!cancellationToken.IsCancellationRequested)
            {
                await Task.Delay(PauseAfterFailure, cluster.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }
}
