namespace Armadillo.Testing.Plans;

/// <summary>
/// Knows who reaches whom among containers that share a network of their own, as they do in an engine in a virtual machine. Links listen in
/// the test process, where these containers cannot reach them, so they get each other's direct ports. Tests and processes keep the links.
/// </summary>
internal static class SharedNetwork
{
    /// <summary>Completes a sentence about containers that do not use links.</summary>
    public const string Reason =
        "containers that are not on this machine's network, as with Docker Desktop, cannot reach the links in the test process";

    public const string Remedy = "Install the servers, or use a container engine on a Linux host.";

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

    /// <summary>Returns whether tests get the direct port of a server, because their drivers follow what it advertises.</summary>
    public static bool IsAdvertisedToTests(InstancePlan server) => HasUnreachableLinks(server) && server.Allocation.HasDirectPeers
        && InstanceConfiguration.ListNumbers(server.Access.Values).Contains(server.Allocation.Port);

    /// <summary>Skips the test if clients of a server go around its links. The requests of a kit's other servers do not count.</summary>
    /// <param name="spec">The topology.</param>
    /// <param name="instances">All its instances.</param>
    /// <param name="server">The server.</param>
    /// <param name="subject">What needs to see the requests, as the subject of a sentence.</param>
    public static void SkipIfClientsAreUnseen(TopologySpec spec, IEnumerable<InstancePlan> instances, InstancePlan server, string subject)
    {
        var client = IsAdvertisedToTests(server)
            ? "drivers, which follow the direct addresses that it advertises"
            : FindDirectCallers(spec, instances, server).Find(caller => caller.Spec.CreateProtocol is null)?.Spec.Name;
        if (client is not null)
        {
            throw new TestSkippedException($"{subject} would miss the requests to {server.Spec.Name} from {client}: {Reason}. {Remedy}");
        }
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

    private static bool HasUnreachableLinks(InstancePlan server) => server.Allocation is { IsInSharedNetwork: true, HasPeerLinks: true };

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
