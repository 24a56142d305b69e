using System.Collections.Concurrent;

namespace Armadillo.Testing.Topologies;

/// <summary>Remembers which topology has had each port last. The state is static because ports belong to no service container.</summary>
internal static class TopologyPorts
{
    private static readonly ConcurrentDictionary<int, WeakReference<Topology>> _topologies = [];
    private static readonly ConcurrentDictionary<Uri, bool> _existingServers = [];

    /// <summary>The addresses at which clients reach the servers that topologies have used without starting them.</summary>
    public static ICollection<Uri> ExistingServers => _existingServers.Keys;

    /// <summary>Notes the existing servers of a spec. The library connects to them while it plans the topology.</summary>
    public static void AddExistingServers(TopologySpec spec)
    {
        foreach (var instance in spec.Instances.Where(instance => instance is { External: not null, IsBehindProxy: false }))
        {
            _existingServers[instance.External!.Endpoint] = true;
        }
    }

    public static void Add(Topology topology)
    {
        foreach (var port in topology.Instances.SelectMany(List))
        {
            _topologies[port] = new WeakReference<Topology>(topology);
        }
    }

    /// <summary>Returns the local ports of an instance. An existing server also holds other data, so only its links count.</summary>
    public static IEnumerable<int> List(Instance instance)
    {
        var allocation = instance.Plan.Allocation;
        var linkPorts = allocation.ClientPorts.Concat(allocation.PeerPorts).Except(allocation.Ports);
        return linkPorts.Concat(instance.Plan.Spec.External is null ? allocation.Ports : []).Select(port => port.Value);
    }

    /// <summary>Returns whether a Unix socket lies in the directory of a topology.</summary>
    public static bool HasSocket(string path) => _topologies.Values.Any(reference => reference.TryGetTarget(out var topology)
        && path.StartsWith(topology.Workspace.Directory, StringComparison.Ordinal));

    public static bool WasUsed(int port) => _topologies.ContainsKey(port);

    /// <summary>Returns the topology with a port, or null if there is none or it has stopped.</summary>
    public static Topology? Find(int port)
    {
        if (_topologies.TryGetValue(port, out var reference) && reference.TryGetTarget(out var topology))
        {
            return topology.State == TopologyState.Stopped ? null : topology;
        }

        return null;
    }
}
