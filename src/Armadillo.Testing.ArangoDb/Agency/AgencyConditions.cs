using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Agency;

/// <summary>Conditions about who leads the agency.</summary>
/// <remarks>Only the leader reports <c>lastAcked</c>. That is undocumented; ArangoDB's own test harness relies on it too.</remarks>
internal static class AgencyConditions
{
    /// <summary>Exactly one agent leads, every agent knows all the others, and all name the same leader. The answer of a single agent is not enough.</summary>
    public static Condition OneLeader(ServerProbes probes, int size) => probes.When(
        $"one of {size} agents leads and all name it",
        async (context, http, cancellationToken) =>
        {
            var agents = context.Instances.Where(instance => instance.Role == ArangoRole.Agent.ToRoleName()).ToList();
            var results = await Task.WhenAll(agents.Select(agent => GetConfigAsync(http, agent, cancellationToken))).ConfigureAwait(false);
            return Evaluate(results, size);
        });

    /// <summary>The agent claims to lead.</summary>
    public static Condition IsLeader(ServerProbes probes) => probes.When(
        "it leads the agency",
        async (context, http, cancellationToken) =>
        {
            var (_, config, problem) = await GetConfigAsync(http, context.Target, cancellationToken).ConfigureAwait(false);
            return config is null ? (false, problem) : (config.IsLeading && config.LeaderId == config.Id, $"in term {config.Term}");
        });

    internal static (bool IsMet, string Detail) Evaluate(IReadOnlyList<(string Name, AgentConfig? Config, string Problem)> results, int size)
    {
        if (results.FirstOrDefault(a => a.Config is null) is { Name: not null } agentWithoutConfig)
        {
            return (false, $"{agentWithoutConfig.Name}: {agentWithoutConfig.Problem}");
        }

        if (results.FirstOrDefault(a => a.Config!.Pool.Count < size) is { Name: not null } agentWithSmallPool)
        {
            return (false, $"{agentWithSmallPool.Name} knows {agentWithSmallPool.Config!.Pool.Count} of {size} agents");
        }

        if (results.FirstOrDefault(a => a.Config!.LeaderId.Length == 0) is { Name: not null } agentWithoutLeader)
        {
            return (false, $"{agentWithoutLeader.Name} knows no leader (term {agentWithoutLeader.Config!.Term})");
        }

        if (results.Select(a => a.Config!.LeaderId).Distinct(StringComparer.Ordinal).Count() > 1)
        {
            return (false, $"they disagree: {string.Join(", ", results.Select(a => $"{a.Name} follows {a.Config!.LeaderId}"))}");
        }

        var leaders = results.Where(a => a.Config!.IsLeading).ToList();
        return leaders.Count == 1
            ? (true, $"{leaders[0].Name} leads in term {leaders[0].Config!.Term}")
            : (false, $"{leaders.Count} agents say that they lead (lastAcked in /_api/agency/config)");
    }

    private static async Task<(string Name, AgentConfig? Config, string Problem)> GetConfigAsync(
        ArangoHttp http, IInstanceInfo agent, CancellationToken cancellationToken)
    {
        var (response, problem) = await http.TryGetAsync(agent.Endpoint!, "/_api/agency/config", cancellationToken).ConfigureAwait(false);
        return (agent.Name, response?.Status == 200 ? AgentConfig.Parse(response.Json) : null, response?.ToString() ?? problem);
    }
}
