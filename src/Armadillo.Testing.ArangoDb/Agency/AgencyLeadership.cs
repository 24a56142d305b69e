
namespace Armadillo.Testing.ArangoDb.Agency;

/// <summary>Asks the agents for their leader.</summary>
internal sealed class AgencyLeadership(Topology topology, IReadOnlyList<ArangoServer> agents)
{
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(30);

    public async Task<AgentConfig> GetConfigAsync(ArangoServer agent, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(agent);
        if (!agents.Contains(agent))
        {
            throw new ArgumentException($"{agent.Name} is not an agent of this topology. The agents are: {string.Join(", ", agents.Select(a => a.Name))}.", nameof(agent));
        }

        var response = await agent.SendAsync(HttpMethod.Get, "/_api/agency/config", null, cancellationToken).ConfigureAwait(false);
        return AgentConfig.Parse(response.Json) ?? throw new ArangoRequestException($"GET /_api/agency/config at {agent.Name}: {response}") { Response = response };
    }

    public async Task<ArangoServer> WaitForLeaderAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        ArangoServer? leader = null;
        var condition = Condition.When(
            $"a majority of {agents.Count} agents follows a leader",
            async (_, token) =>
            {
                var (currentLeader, detail) = await FindLeaderAsync(token).ConfigureAwait(false);
                leader = currentLeader;
                return currentLeader is null ? (false, $"{detail} (leaderId and lastAcked in /_api/agency/config)") : (true, detail);
            });
        await topology.WaitAsync(condition, timeout ?? LeaderTimeout, cancellationToken).ConfigureAwait(false);
        return leader!;
    }

    private async Task<(ArangoServer? Leader, string Detail)> FindLeaderAsync(CancellationToken cancellationToken)
    {
        var runningAgents = agents.Where(a => a.State == InstanceState.Running).ToList();
        var configs = await Task.WhenAll(runningAgents.Select(agent => TryGetConfigAsync(agent, cancellationToken))).ConfigureAwait(false);
        var respondingAgents = runningAgents.Zip(configs).Where(a => a.Second is not null).Select(a => (Agent: a.First, Config: a.Second!)).ToList();
        foreach (var (agent, config) in respondingAgents.Where(a => a.Config.IsLeading && a.Config.LeaderId == a.Config.Id))
        {
            var followers = respondingAgents.Count(a => a.Config.LeaderId == config.Id);
            if (followers > agents.Count / 2)
            {
                return (agent, $"{agent.Name} leads in term {config.Term}, {followers} agents follow");
            }
        }

        return (null, respondingAgents.Count == 0
            ? "no agent answers"
            : string.Join(", ", respondingAgents.Select(a => $"{a.Agent.Name} {(a.Config.LeaderId.Length == 0 ? "knows no leader" : $"names {a.Config.LeaderId}")} in term {a.Config.Term}")));
    }

    private async Task<AgentConfig?> TryGetConfigAsync(ArangoServer agent, CancellationToken cancellationToken)
    {
        try
        {
            return await GetConfigAsync(agent, cancellationToken).ConfigureAwait(false);
        }
        catch (ArangoRequestException)
        {
            return null;
        }
    }
}
