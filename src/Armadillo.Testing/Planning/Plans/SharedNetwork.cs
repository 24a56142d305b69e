using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Plans;

/// <summary>
/// Knows who reaches whom among containers that share a network of their own, as they do in an engine in a virtual machine. Links listen in
/// the test process, where these containers cannot reach them, so they get each other's direct ports. Tests and processes keep the links.
/// </summary>
internal static class SharedNetwork
{
    private const string Remedy = "Install the servers, or use a container engine on a Linux host.";

    /// <summary>Returns the doubt about something that needs links, and cannot have them.</summary>
    /// <param name="missed">Says what it would miss, without a period.</param>
    /// <param name="alternative">A further sentence with a remedy; empty for none.</param>
    public static Doubt CreateDoubt(string missed, string alternative = "") => new(
        $"{missed}: containers that are not on this machine's network, as with Docker Desktop, cannot reach the links in the test process.",
        $"{Remedy} {alternative}".TrimEnd())
    {
        IsOfMachine = true,
    };

    /// <summary>Returns whether a container joins the shared network of its topology.</summary>
    public static bool Contains(ContainerSpec? container, bool hasHostNetwork) => container?.Network switch
    {
        ContainerNetwork.SharedNamespace => true,
        ContainerNetwork.Automatic => container.Ports.Count == 0 && !hasHostNetwork,
        _ => false,
    };

    /// <summary>Returns whether an instance belongs with another container of the network, and so advertises direct ports.</summary>
    public static bool HasPeers(TopologySpec spec, InstanceSpec instance, bool hasHostNetwork)
    {
        var part = FindPart(spec, instance.Name);
        return Contains(instance.Container, hasHostNetwork) && spec.Instances.Any(other =>
            other.Name != instance.Name && Contains(other.Container, hasHostNetwork)
            && (IsInPart(part, other.Name) || RefersTo(instance, other) || RefersTo(other, instance)));
    }

    /// <summary>Returns the context with the addresses that work for its instance.</summary>
    public static PlanContext GetView(PlanContext context)
    {
        var self = context.Self;
        if (!self.IsInSharedNetwork)
        {
            return context;
        }

        // A server without peers advertises its link to the processes that use it.
        self = self.HasDirectPeers ? WithoutPeerLinks(self) : self;
        var instances = context.Instances.Select(other => other.Name == self.Name ? self : WithoutPeerLinks(other));
        return context with { Self = self, Instances = [.. instances] };
    }

    /// <summary>Returns the containers that connect to a server without passing its links.</summary>
    public static List<InstancePlan> FindDirectCallers(TopologySpec spec, IEnumerable<InstancePlan> instances, InstancePlan server)
    {
        if (!HasUnreachableLinks(server))
        {
            return [];
        }

        // Behind the entry point of a deployment, servers learn each other's addresses while they run.
        var part = FindPart(spec, server.Spec.Name);
        var isBehindEntryPoint = !server.Spec.AllowsClientLink && part?.Instances.Any(other => other.AllowsClientLink) is true;
        return
        [
            .. instances.Where(other => other.Spec.Name != server.Spec.Name && other.Allocation.IsInSharedNetwork)
                .Where(other => (isBehindEntryPoint && IsInPart(part, other.Spec.Name))
                    || new InstanceConfiguration(other).FindPort(server.Allocation.Ports) is not null),
        ];
    }

    /// <summary>Returns whether clients learn the direct port of a server: from its connection string, or from a redirect to it.</summary>
    public static bool IsAdvertisedToTests(InstancePlan server)
    {
        if (!HasUnreachableLinks(server) || !server.Allocation.HasDirectPeers)
        {
            return false;
        }

        var mayBeLeaderOfEntryPoints = server.Spec is { AllowsClientLink: true, Leader: not null };
        return mayBeLeaderOfEntryPoints || InstanceConfiguration.ListNumbers(server.Access.Values).Contains(server.Allocation.Port);
    }

    /// <summary>Returns the clients whose requests reach a server without passing a link that is watched.</summary>
    /// <param name="spec">The topology.</param>
    /// <param name="instances">Its instances, except for those that have completed.</param>
    /// <param name="server">The server.</param>
    /// <param name="watch">What needs to see the requests.</param>
    public static IEnumerable<Doubt> FindUnseenClients(
        TopologySpec spec, IEnumerable<InstancePlan> instances, InstancePlan server, RequestWatch watch)
    {
        var missed = $"{watch.Subject} would miss the requests to {server.Spec.Name} from";
        if (IsAdvertisedToTests(server))
        {
            yield return CreateDoubt($"{missed} drivers, which follow the direct addresses that it advertises");
        }

        foreach (var caller in FindDirectCallers(spec, instances, server).Select(caller => caller.Spec))
        {
            if (caller.CreateProtocol is null)
            {
                yield return CreateDoubt($"{missed} {caller.Name}");
            }
            else if (!watch.CoversAllServers && MayForward(spec, caller, server.Spec))
            {
                yield return CreateDoubt($"{missed} {caller.Name}", "Or select the requests to the server that the client connects to.");
            }
        }
    }

    /// <summary>Names each container of the network that gets the loopback address of a process. It may never use that address.</summary>
    public static IEnumerable<string> DescribeUnreachableProcesses(IReadOnlyList<InstancePlan> instances)
    {
        string[] valuesWithHost = ["host", "connectionString"];
        return
            from instance in instances
            where instance.Allocation.IsInSharedNetwork
            from reference in instance.Spec.References
            where valuesWithHost.Contains(reference.Value, StringComparer.OrdinalIgnoreCase)
            where instances.Any(server => server.Spec is { IsLaunched: true, Container: null } && server.Spec.Name == reference.Server)
            select $"The container of '{instance.Spec.Name}' cannot reach the process '{reference.Server}' at {reference}, because it is "
                + "not on this machine's network, as with Docker Desktop. Run both from images, or both as processes.";
    }

    /// <summary>Skips the test before a server joins the running network, whose published ports are final.</summary>
    public static void SkipIfUnpublished(InstanceSpec spec, InstanceAllocation added, IEnumerable<InstanceAllocation> others)
    {
        var hasNewPort = spec.Ports.Any(port => port is { Number: null, PreferredNumber: null } && !ContainerPlanner.IsUdp(port.Name));
        if (added.IsInSharedNetwork && hasNewPort && others.Any(other => other.IsInSharedNetwork))
        {
            throw new TestSkippedException(
                $"{spec.Name} cannot join the running containers: they share a network, as with Docker Desktop, and the engine cannot "
                + $"publish a further port of it. {Remedy} A server that the others need not reach can use ContainerNetwork.Topology.");
        }
    }

    /// <summary>A pooler or a coordinator passes on the requests of clients. A replica does not.</summary>
    private static bool MayForward(TopologySpec spec, InstanceSpec caller, InstanceSpec server) =>
        IsInPart(FindPart(spec, server.Name), caller.Name) && (server.LeaderGroup is null || caller.LeaderGroup != server.LeaderGroup);

    private static bool HasUnreachableLinks(InstancePlan server) =>
        server.Allocation is { IsInSharedNetwork: true, HasPeerLinks: true, Ports.Count: > 0 };

    private static InstanceAllocation WithoutPeerLinks(InstanceAllocation instance) =>
        instance is { IsInSharedNetwork: true, HasPeerLinks: true }
            ? instance with { PeerPorts = instance.Ports, Access = instance.DirectAccess }
            : instance;

    private static TopologySpec? FindPart(TopologySpec spec, string instance) =>
        spec.Parts.FirstOrDefault(part => IsInPart(part, instance));

    private static bool IsInPart(TopologySpec? part, string instance) => part?.Instances.Any(own => own.Name == instance) is true;

    private static bool RefersTo(InstanceSpec instance, InstanceSpec server) =>
        instance.References.Any(reference => reference.Server == server.Name);
}

/// <summary>Something that reads the requests to servers.</summary>
/// <param name="Subject">Its name, as the subject of a sentence.</param>
/// <param name="CoversAllServers">Whether it also sees the requests to the servers in front of the one in question.</param>
internal sealed record RequestWatch(string Subject, bool CoversAllServers);
