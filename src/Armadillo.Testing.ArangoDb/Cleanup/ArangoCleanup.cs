using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Cleanup;

/// <summary>
/// Clears the failure points of a test, undoes its temporary changes, and waits until clusters and agencies have recovered from what was done to
/// their servers.
/// </summary>
internal sealed class ArangoCleanup(KitServers<ArangoTopology> topologies) : ITestCleanup
{
    public Task PrepareInstanceRemovalAsync(Instance instance, CancellationToken cancellationToken) => Task.WhenAll(
        from cluster in topologies.All.OfType<ArangoCluster>()
        from server in cluster.Servers
        where server.Instance == instance && instance.State == InstanceState.Running
        select cluster.ShutDownAndLeaveAsync(server, cancellationToken));

    public async Task<IReadOnlyList<string>> UndoAsync(CancellationToken cancellationToken)
    {
        var lines = await Task.WhenAll(topologies.All.Select(topology => UndoAsync(topology, cancellationToken))).ConfigureAwait(false);
        return [.. lines.SelectMany(line => line)];
    }

    public Task WaitUntilRecoveredAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(topologies.All.Select(topology => WaitUntilRecoveredAsync(topology, cancellationToken)));

    public Task WaitUntilQuietAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(topologies.All.OfType<ArangoCluster>().Select(cluster => cluster.WaitUntilQuietAsync(null, cancellationToken)));

    private static async Task<IEnumerable<string>> UndoAsync(ArangoTopology topology, CancellationToken cancellationToken)
    {
        if (topology.Changes.Describe().Any())
        {
            // Most changes are undone through the agency, which needs a majority. Agents need no other server to start.
            var stoppedAgents = topology.Servers.Where(server => server is { Role: ArangoRole.Agent, State: InstanceState.Stopped });
            await Task.WhenAll(stoppedAgents.Select(agent => agent.Instance.StartAsync(cancellationToken))).ConfigureAwait(false);
        }

        var clearedPoints = await topology.TopologyFailurePoints.UndoAsync(cancellationToken).ConfigureAwait(false);
        return [.. clearedPoints, .. await topology.Changes.UndoAsync(cancellationToken).ConfigureAwait(false)];
    }

    private static async Task WaitUntilRecoveredAsync(ArangoTopology topology, CancellationToken cancellationToken)
    {
        switch (topology)
        {
            case ArangoCluster { Agents.Count: > 0 } cluster:
                await cluster.Agency.WaitForLeaderAsync(null, cancellationToken).ConfigureAwait(false);
                await cluster.WaitUntilHealthyAsync(null, cancellationToken).ConfigureAwait(false);
                if (!cluster.IsDeployment)
                {
                    await cluster.Recovery.WaitAsync(cancellationToken).ConfigureAwait(false);
                }

                break;
            case ArangoAgency agency:
                await agency.DirectAgency.WaitForLeaderAsync(null, cancellationToken).ConfigureAwait(false);
                break;
        }
    }
}
