using Armadillo.Testing.Kits;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.Plans;

/// <summary>Puts links in front of a server that the library does not launch.</summary>
internal static class UpstreamPlanner
{
    /// <summary>Returns the plan with the server's real address, and with values that lead through its links.</summary>
    public static async Task<InstancePlan> AddUpstreamAsync(InstancePlan plan, PlanContext context, CancellationToken cancellationToken)
    {
        var endpoint = plan.CallbackServer?.Current.Endpoint ?? plan.Lease?.ProxyEndpoint ?? plan.Spec.External!.Endpoint;
        var leased = context.Self;
        KeyValuePair<string, int>[] ports = [new(leased.Ports[0].Key, endpoint.Port)];
        var values = ServerAccess.Describe(plan, endpoint, ports, context);
        var hasLinks = leased.HasPeerLinks;
        var obstacle = hasLinks ? plan.CallbackServer?.LinkObstacle : $"its topology does not have {nameof(TopologySpec.AllowLinkFaults)}";
        var upstream = await Upstream.CreateAsync(endpoint, values, obstacle, cancellationToken).ConfigureAwait(false);
        var isLinked = upstream.Obstacle is null;
        var allocation = leased with
        {
            Ports = ports,
            PeerPorts = isLinked ? leased.PeerPorts : ports,
            ClientPorts = isLinked ? leased.ClientPorts : ports,
            Access = upstream.GetValues(leased.PeerPort),
        };
        return plan with { Upstream = upstream, Allocation = allocation, Access = upstream.GetValues(leased.ClientPort) };
    }
}
