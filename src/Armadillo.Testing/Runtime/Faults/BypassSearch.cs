using Armadillo.Testing.Links;
using Armadillo.Testing.Native;
using Armadillo.Testing.Plans;

namespace Armadillo.Testing.Faults;

/// <summary>Finds traffic between instances that a fault should affect, but that does not go through a link.</summary>
internal sealed class BypassSearch(TopologySpec spec, IReadOnlyList<Instance> instances, TopologyLinks links, LinkScope scope)
{
    /// <summary>Looks at how the instances are set up, which also shows connections that are too brief to be seen.</summary>
    /// <returns>The two instances and the remedy; null when there is no sign of such traffic.</returns>
    public string? FindInPlans() => (
        from route in scope.Routes
        where route.From is not { IsInstance: false }
        from server in instances
        where server.Name == route.To
        from caller in instances
        where caller != server && (route.From is null || route.From.Name == caller.Name)
        select route.From is not null && IsInOwnNetwork(caller) && IsInOwnNetwork(server)
            ? $"{caller.Name} reaches {server.Name} through the network of their containers. Put them on the host's network: "
                + $"leave out {nameof(ContainerSpec)}.{nameof(ContainerSpec.Ports)}, and use {{port}}"
            : FindInConfiguration(caller, server)).FirstOrDefault(bypass => bypass is not null);

    /// <summary>Looks at the connections that are open now.</summary>
    /// <inheritdoc cref="FindInPlans"/>
    public string? FindInConnections()
    {
        if (scope.Routes.All(route => route.From is { IsInstance: false }) || instances.Count < 2)
        {
            return null;
        }

        return FileErrors.ReadOr([], () => HostPlatform.IsLinux ? links.Callers.FindDirectConnections() : [])
            .Where(connection => scope.Covers(connection.Target, connection.Caller) == true)
            .Select(connection => Describe(connection.Caller.Name, "is connected to", connection.Target.Server, connection.Target.Port))
            .FirstOrDefault();
    }

    /// <summary>Returns whether any instance in scope has ever connected to its server there, or may have.</summary>
    /// <remarks>Callers are looked up only during a fault. An unknown one may be any instance that can know the server's address.</remarks>
    public bool MayHaveConnected() => links.ListUsedRoutes() is not { } used
        || scope.Routes.Any(route => used.Contains(route) || (used.Contains(route with { From = null }) && MayKnowAddress(route)));

    private static bool IsInOwnNetwork(Instance instance) => instance.Plan.Allocation.IsInOwnNetwork;

    /// <summary>The servers of one deployment learn each other's addresses while they run.</summary>
    private bool MayKnowAddress(LinkRoute route)
    {
        var caller = instances.FirstOrDefault(instance => instance.Name == route.From?.Name)?.Plan;
        var server = instances.FirstOrDefault(instance => instance.Name == route.To)?.Plan;
        return caller is null || server is null || AreInOnePart(caller.Spec.Name, server.Spec.Name)
            || new InstanceConfiguration(caller).FindPort(server.Allocation.PeerPorts) is not null;
    }

    /// <summary>An instance that was added later may belong to any part.</summary>
    private bool AreInOnePart(string one, string other) => (FindPart(one), FindPart(other)) is not ({ } first, { } second)
        || ReferenceEquals(first, second);

    private TopologySpec? FindPart(string name) => spec.Parts.FirstOrDefault(part => part.Instances.Any(own => own.Name == name));

    /// <summary>A number may be something else than a port, so it counts only while nobody has used the link.</summary>
    private string? FindInConfiguration(Instance caller, Instance server)
    {
        var allocation = server.Plan.Allocation;
        if (allocation.IsInSharedNetwork && caller.Plan.Allocation.IsInSharedNetwork)
        {
            // SharedNetworkFaults has judged these.
            return null;
        }

        var ports = allocation.Ports.Except(allocation.PeerPorts).Where(port => scope.Port is null || port.Value == scope.Port);
        return !links.WasUsedByInstances(server.Name) && new InstanceConfiguration(caller.Plan).FindPort(ports) is { } own
            ? Describe(caller.Name, "is configured to use", server.Name, own)
            : null;
    }

    private string Describe(string caller, string verb, string server, int port)
    {
        var allocation = instances.FirstOrDefault(instance => instance.Name == server)?.Plan.Allocation;
        var name = allocation?.Ports.FirstOrDefault(own => own.Value == port).Key;
        return name is null
            ? $"{caller} {verb} port {port} of {server}, which its spec does not name, so there is no link for it. Give {server} this port "
                + "as {port:NAME}, and let it advertise the address of that port's link"
            : $"{caller} {verb} port {port} of {server} directly instead of its link at port {allocation!.GetPeerPort(name)}. "
                + $"Use placeholders such as {{{server}:address}}, or InstanceAllocation.PeerPort, wherever others learn the address of "
                + $"{server}, also in the setting with which it advertises itself";
    }
}
