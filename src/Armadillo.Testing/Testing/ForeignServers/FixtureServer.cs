using Armadillo.Testing.Protocols;
using Armadillo.Testing.Topologies;

namespace Armadillo.Testing.ForeignServers;

/// <summary>One server of a fixture, with all its instances, such as replicas and a pooler.</summary>
internal sealed class FixtureServer
{
    private const string ConnectionString = "connectionString";

    private readonly Topology _topology;
    private readonly List<Instance> _instances;
    private bool? _isReachedDirectly;

    private FixtureServer(Topology topology, List<Instance> instances)
    {
        _topology = topology;
        _instances = instances;
        var main = instances.Find(OffersConnectionString)!;
        var protocol = main.Plan.Spec.CreateProtocol?.Invoke();
        Name = main.Name;
        Product = protocol?.Addressing;
        Tracing = protocol?.Tracing;
    }

    public string Name { get; }

    /// <summary>Null if no kit describes the addresses of the product.</summary>
    public ServerAddressing? Product { get; }

    public DriverTracing? Tracing { get; }

    /// <summary>Whether any client has used a link to the server. Also true without links, because nothing is known then.</summary>
    public bool MayHaveHadClients => !_instances.Exists(instance => instance.Plan.Allocation.HasClientLink)
        || _instances.Exists(instance => _topology.Parts.AnyLinks?.WasUsed(instance.Name) ?? true)
        || IsReachedDirectly;

    public bool WasUsedByInstances =>
        _instances.Exists(instance => _topology.Parts.Links?.WasUsedByInstances(instance.Name) is true) || IsReachedDirectly;

    private bool IsReachedDirectly => _isReachedDirectly ??= _instances.Exists(_topology.Parts.IsReachedDirectly);

    /// <summary>Returns the servers of a topology that offer a connection string.</summary>
    public static List<FixtureServer> List(Topology topology) =>
    [
        .. topology.Plan.Spec.Parts.DefaultIfEmpty(topology.Plan.Spec)
            .Select(part => topology.Instances.Where(instance => part.Instances.Any(spec => spec.Name == instance.Name)).ToList())
            .Where(instances => instances.Exists(OffersConnectionString))
            .Select(instances => new FixtureServer(topology, instances)),
    ];

    public static bool IsAt(Instance instance, HostAndPort address)
    {
        var plan = instance.Plan;
        if (address.IsLoopback || address.Host == plan.Allocation.Address || address.Host == plan.Allocation.AdvertisedAddress)
        {
            if (TopologyPorts.List(instance).Any(port => port == address.Port))
            {
                return true;
            }
        }

        var endpoint = plan.Spec.External is null ? plan.Endpoint : plan.ClientEndpoint;
        return (endpoint is not null && new HostAndPort(endpoint.IdnHost, endpoint.Port).LeadsTo(address, defaultPort: null))
            || address.Host.StartsWith(instance.Directories.Root, StringComparison.Ordinal);
    }

    public bool IsAt(HostAndPort address) => _instances.Exists(instance => IsAt(instance, address));

    /// <summary>Returns the code that replaces a configured value with the address of this server.</summary>
    public string WriteSettings(ConfiguredValue value)
    {
        if (value.PortKey is not null)
        {
            return $"{Write(value.Key, "host")} {Write(value.PortKey, "port")} Set the keys of the login and the database in the same way.";
        }

        return Write(value.Key, value.Value.Scheme is null ? ConnectionString : "url");

        string Write(string key, string placeholder) => $"Settings[\"{key}\"] = \"{{{Name}:{placeholder}}}\";";
    }

    private static bool OffersConnectionString(Instance instance) => instance.Plan.Access.ContainsKey(ConnectionString);
}
