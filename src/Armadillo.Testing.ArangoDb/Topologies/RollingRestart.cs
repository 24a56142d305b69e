using Armadillo.Testing.Events;

namespace Armadillo.Testing.ArangoDb.Topologies;

/// <summary>Restarts the servers of a cluster one after the other, so that it keeps serving clients.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="restartAsync">Stops a server and starts it again.</param>
internal sealed class RollingRestart(ArangoCluster cluster, Func<ArangoServer, CancellationToken, Task> restartAsync)
{
    /// <param name="servers">The servers. Agents come first, their leader last, then database servers, then coordinators.</param>
    /// <param name="cancellationToken">Cancels it between two steps.</param>
    public async Task RunAsync(IReadOnlyList<ArangoServer> servers, CancellationToken cancellationToken)
    {
        // Before any leadership has moved for a restart that cannot happen.
        if (servers.FirstOrDefault(server => server.IsExternal) is { } external)
        {
            throw new TestSkippedException($"{external.Name} is external; restart is not possible, because this library did not start it.");
        }

        var leader = servers.Any(s => s.Role == ArangoRole.Agent) ? await cluster.Agency.WaitForLeaderAsync(null, cancellationToken).ConfigureAwait(false) : null;
        foreach (var server in servers.OrderBy(s => s.Role).ThenBy(s => s == leader))
        {
            await (server.Role switch
            {
                ArangoRole.Agent => RestartAgentAsync(server, cancellationToken),
                ArangoRole.DbServer => RestartDbServerAsync(server, cancellationToken),
                _ => RestartAndWaitAsync(server, cancellationToken),
            }).ConfigureAwait(false);
        }
    }

    private async Task RestartAgentAsync(ArangoServer agent, CancellationToken cancellationToken)
    {
        await restartAsync(agent, cancellationToken).ConfigureAwait(false);
        var leader = await cluster.Agency.WaitForLeaderAsync(null, cancellationToken).ConfigureAwait(false);

        // The next agent may stop only after this one has caught up, or the agency loses its majority.
        var commitIndex = (await cluster.Agency.GetConfigAsync(leader, cancellationToken).ConfigureAwait(false)).CommitIndex;
        var condition = Condition.When($"{agent.Name} has the agency's log up to index {commitIndex}", async (_, token) =>
        {
            var index = (await cluster.Agency.GetConfigAsync(agent, token).ConfigureAwait(false)).CommitIndex;
            return (index >= commitIndex, $"up to {index} (commitIndex in /_api/agency/config)");
        });
        await cluster.Topology.WaitAsync(condition, ArangoCluster.HealthTimeout, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Maintenance keeps the supervision from replacing the server while it is away.</summary>
    private async Task RestartDbServerAsync(ArangoServer server, CancellationToken cancellationToken)
    {
        await cluster.WaitUntilInSyncAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        var maintenance = await cluster.StartMaintenanceAsync(server, cancellationToken).ConfigureAwait(false);
        var resignation = await TryResignAsync(server, cancellationToken).ConfigureAwait(false);
        await RestartAndWaitAsync(server, cancellationToken).ConfigureAwait(false);
        await cluster.WaitUntilInSyncAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        await (resignation?.UndoAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
        await maintenance.UndoAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A shard with a single copy has no other server to lead it; its clients have to wait.</summary>
    private async Task<TemporaryChange?> TryResignAsync(ArangoServer server, CancellationToken cancellationToken)
    {
        try
        {
            return await cluster.ResignLeadershipAsync(server, null, cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterJobException e)
        {
            cluster.Events.Append(new Note($"restarts with its leaderships: {e.Message}") { Instance = server.Name });
            return null;
        }
    }

    private async Task RestartAndWaitAsync(ArangoServer server, CancellationToken cancellationToken)
    {
        await restartAsync(server, cancellationToken).ConfigureAwait(false);
        await cluster.WaitForHealthAsync(server, ServerHealth.Good, null, cancellationToken).ConfigureAwait(false);
    }
}
