using Armadillo.Testing.Kits;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.Plans;

/// <summary>Decides which ports and directories instances get.</summary>
internal sealed class InstanceAllocator(PortLeases ports)
{
    /// <summary>Returns what instances have that run already. Leases their ports again.</summary>
    /// <param name="spec">Their topology, without link faults and fixed ports.</param>
    /// <param name="servers">What they have.</param>
    /// <param name="leases">Gets the leases.</param>
    /// <param name="hasHostNetwork">Whether the network of the container engine is that of this machine.</param>
    /// <exception cref="PortException">Another topology uses one of the ports.</exception>
    public List<InstanceAllocation> Resume(TopologySpec spec, EarlierServers servers, List<PortLease> leases, bool hasHostNetwork)
    {
        leases.AddRange(servers.Ports.Values.SelectMany(instancePorts => instancePorts).Select(port => PortLeases.Resume(port.Value)));
        return
        [
            .. spec.Instances.Select(instance => new InstanceAllocation
            {
                Name = instance.Name,
                Role = instance.Role,
                Directories = servers.Workspace.GetInstanceDirectories(instance.Name),
                Ports = servers.Ports[instance.Name],
                ClientPorts = LinkClients(spec, instance, servers.Ports[instance.Name], () => ResumeLinkPort(instance, servers, leases)),
                IsInContainer = instance.Container is not null,
                IsInSharedNetwork = SharedNetwork.Contains(instance.Container, hasHostNetwork),
                HasDirectPeers = SharedNetwork.HasPeers(spec, instance, hasHostNetwork),
                IsInOwnNetwork = IsInOwnNetwork(instance, hasHostNetwork),
                MayBeExposed = !Listeners.IsLoopback(instance.ListenAddress ?? spec.ListenAddress),
                ListenAddress = GetListenAddress(spec, instance, hasHostNetwork),
                AdvertisedAddress = GetAdvertisedAddress(spec, instance, hasHostNetwork),
            }),
        ];
    }

    /// <summary>Leases the ports of instances and creates their directories.</summary>
    /// <param name="spec">Their topology.</param>
    /// <param name="instanceSpecs">The instances.</param>
    /// <param name="workspace">The directory of the topology.</param>
    /// <param name="leases">Gets the leases.</param>
    /// <param name="hasHostNetwork">Whether the network of the container engine is that of this machine.</param>
    /// <exception cref="SpecException">A port is not free.</exception>
    public List<InstanceAllocation> Allocate(TopologySpec spec, IReadOnlyList<InstanceSpec> instanceSpecs, Workspace workspace, List<PortLease> leases, bool hasHostNetwork)
    {
        var allocations = new List<InstanceAllocation>();
        var problems = new List<string>();

        // The fixed ports first, so that no other port takes one of their numbers.
        var fixedPorts = LeaseFixedPorts(instanceSpecs, leases, problems);
        foreach (var instance in instanceSpecs)
        {
            var instancePorts = new List<KeyValuePair<string, int>>();
            var peerPorts = new List<KeyValuePair<string, int>>();
            var clientPorts = new List<KeyValuePair<string, int>>();

            // An existing server has no port to lease, but its links need theirs.
            var portSpecs = instance.External is not null && spec.AllowLinkFaults ? [PortSpec.Main] : instance.Ports;
            foreach (var port in portSpecs.Where(port => port.Number is null || fixedPorts.ContainsKey((instance.Name, port.Name))))
            {
                try
                {
                    var lease = port.Number is not null ? fixedPorts[(instance.Name, port.Name)] : port.PreferredNumber is { } preferredNumber ? PortLeases.LeaseFrom(preferredNumber) : ports.LeaseAny();
                    if (port.Number is null)
                    {
                        leases.Add(lease);
                    }

                    instancePorts.Add(new(port.Name, lease.Port));
                    if (spec.AllowLinkFaults)
                    {
                        // Links carry TCP only.
                        var isUdp = ContainerPlanner.IsUdp(port.Name);
                        peerPorts.Add(new(port.Name, isUdp ? lease.Port : LeaseLinkPort(leases)));
                        clientPorts.Add(new(port.Name, isUdp ? lease.Port : LeaseLinkPort(leases)));
                    }
                }
                catch (PortException e)
                {
                    problems.Add($"Port '{port.Name}' of instance '{instance.Name}': {e.Message}");
                }
            }

            allocations.Add(new InstanceAllocation
            {
                Name = instance.Name,
                Role = instance.Role,
                Directories = workspace.CreateInstanceDirectories(instance.Name),
                Ports = instancePorts,
                PeerPorts = spec.AllowLinkFaults ? peerPorts : instancePorts,
                ClientPorts = spec.AllowLinkFaults ? clientPorts : LinkClients(spec, instance, instancePorts, () => LeaseLinkPort(leases)),
                IsInContainer = instance.Container is not null,
                IsInSharedNetwork = SharedNetwork.Contains(instance.Container, hasHostNetwork),
                HasDirectPeers = SharedNetwork.HasPeers(spec, instance, hasHostNetwork),
                PoolerOf = instance.PoolerOf,
                RunsToCompletion = instance.RunsToCompletion,
                FixedPorts = [.. instance.Ports.Select(port => port.Number).OfType<int>()],
                IsInOwnNetwork = IsInOwnNetwork(instance, hasHostNetwork),
                MayBeExposed = !Listeners.IsLoopback(instance.ListenAddress ?? spec.ListenAddress),
                ListenAddress = GetListenAddress(spec, instance, hasHostNetwork),
                AdvertisedAddress = GetAdvertisedAddress(spec, instance, hasHostNetwork),
            });
        }

        return problems.Count == 0 ? allocations : throw new SpecException($"Topology '{spec.Name}'", problems);
    }

    /// <summary>Returns the ports for tests in a topology without link faults. A port that the user has chosen stays.</summary>
    private static IReadOnlyList<KeyValuePair<string, int>> LinkClients(
        TopologySpec spec, InstanceSpec instance, IReadOnlyList<KeyValuePair<string, int>> instancePorts, Func<int> leasePort)
    {
        var isLinked = spec.ObservesClients && spec.CanLinkClients(instance)
            && instance.Ports[0] is { Number: null, PreferredNumber: null };

        // An application gets the direct address, and tests must see the same one.
        var isUsedByOthers = spec.Instances.SelectMany(other => other.References).Any(reference => reference.Server == instance.Name);
        if (!isLinked || isUsedByOthers || instancePorts.Count == 0)
        {
            return instancePorts;
        }

        return [new(instancePorts[0].Key, leasePort()), .. instancePorts.Skip(1)];
    }

    /// <summary>The server may advertise the port of its link.</summary>
    private int ResumeLinkPort(InstanceSpec instance, EarlierServers servers, List<PortLease> leases)
    {
        if (servers.LinkPorts is null || !servers.LinkPorts.TryGetValue(instance.Name, out var port))
        {
            return LeaseLinkPort(leases);
        }

        leases.Add(PortLeases.Resume(port));
        return port;
    }

    private int LeaseLinkPort(List<PortLease> leases)
    {
        leases.Add(ports.LeaseAny());
        return leases[^1].Port;
    }

    /// <summary>The engine publishes the ports of a container with a network of its own at 127.0.0.1 only.</summary>
    private static string GetAdvertisedAddress(TopologySpec spec, InstanceSpec instance, bool hasHostNetwork) =>
        IsInOwnNetwork(instance, hasHostNetwork) ? "127.0.0.1" : MachineAddress.Find(instance.ListenAddress ?? spec.ListenAddress);

    private static string GetListenAddress(TopologySpec spec, InstanceSpec instance, bool hasHostNetwork) =>
        IsInOwnNetwork(instance, hasHostNetwork) ? "0.0.0.0" : instance.ListenAddress ?? spec.ListenAddress;

    private static bool IsInOwnNetwork(InstanceSpec instance, bool hasHostNetwork) =>
        instance.Container is not null && !ContainerPlanner.IsOnHostNetwork(instance.Container, hasHostNetwork);

    private static Dictionary<(string Instance, string Port), PortLease> LeaseFixedPorts(IReadOnlyList<InstanceSpec> specs, List<PortLease> leases, List<string> problems)
    {
        var fixedLeases = new Dictionary<(string Instance, string Port), PortLease>();
        foreach (var (instance, port, number) in specs.SelectMany(instance => instance.Ports.Where(port => port.Number is not null).Select(port => (instance.Name, port.Name, port.Number!.Value))))
        {
            var sameNumber = fixedLeases.Where(other => other.Value.Port == number).ToList();
            if (sameNumber.FirstOrDefault(other => ContainerPlanner.IsUdp(other.Key.Port) == ContainerPlanner.IsUdp(port)).Key is { Instance: { } holder })
            {
                problems.Add($"Port {number} of '{instance}' is in use by '{holder}'. Choose another port for one of them.");
                continue;
            }

            if (sameNumber.Count > 0)
            {
                fixedLeases[(instance, port)] = sameNumber[0].Value;
                continue;
            }

            try
            {
                fixedLeases[(instance, port)] = PortLeases.Lease(number);
                leases.Add(fixedLeases[(instance, port)]);
            }
            catch (PortException e)
            {
                problems.Add($"Port '{port}' of instance '{instance}': {e.Message}");
            }
        }

        return fixedLeases;
    }
}

/// <summary>Servers that an earlier run has planned and started, and that still run.</summary>
/// <param name="Workspace">Their directory.</param>
/// <param name="Ports">The ports of each by name.</param>
/// <param name="LinkPorts">The port of the link for clients, for those that were planned with one.</param>
internal sealed record EarlierServers(
    Workspace Workspace,
    IReadOnlyDictionary<string, IReadOnlyList<KeyValuePair<string, int>>> Ports,
    IReadOnlyDictionary<string, int>? LinkPorts);
