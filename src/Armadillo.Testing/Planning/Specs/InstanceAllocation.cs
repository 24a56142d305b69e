using System.ComponentModel;

namespace Armadillo.Testing.Kits;

/// <summary>The ports and directories of an instance, from which command lines are built.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record InstanceAllocation
{
    /// <summary>The name of the instance.</summary>
    public required string Name { get; init; }

    /// <summary>The role of the instance.</summary>
    public required string Role { get; init; }

    /// <summary>The instance's directories, which already exist.</summary>
    public required InstanceDirectories Directories { get; init; }

    /// <summary>The instance's leased ports by name, in the order of the spec.</summary>
    public required IReadOnlyList<KeyValuePair<string, int>> Ports { get; init; }

    /// <summary>
    /// The ports through which other instances reach the instance, in the same order under the same names. Default: <see cref="Ports"/>.
    /// With <see cref="TopologySpec.AllowLinkFaults"/> they are separate ports, which the test host forwards to <see cref="Ports"/>.
    /// </summary>
    public IReadOnlyList<KeyValuePair<string, int>> PeerPorts { get => field ?? Ports; init; }

    /// <summary>
    /// The ports through which tests reach the instance, in the same order under the same names. Default: <see cref="Ports"/>. With
    /// <see cref="TopologySpec.AllowLinkFaults"/> they are separate ports, which the test host forwards to <see cref="Ports"/>.
    /// </summary>
    public IReadOnlyList<KeyValuePair<string, int>> ClientPorts { get => field ?? Ports; init; }

    /// <summary>
    /// The address on which the instance should listen: <see cref="TopologySpec.ListenAddress"/>, or all interfaces for a container that is
    /// not on the host's network.
    /// </summary>
    public string ListenAddress { get; init; } = "127.0.0.1";

    /// <summary>The address at which tests and other instances reach the instance.</summary>
    public string Address => ListenAddress switch
    {
        "0.0.0.0" => "127.0.0.1",
        "::" => "::1",
        _ => ListenAddress,
    };

    /// <summary>
    /// The address that the instance advertises to clients on other machines. This is <see cref="Address"/>, or the network address of this
    /// machine if <see cref="TopologySpec.ListenAddress"/> means all interfaces.
    /// </summary>
    public string AdvertisedAddress { get => field ?? Address; init; }

    /// <summary>
    /// The connection values for other instances: <c>host</c>, <c>port</c>, <c>address</c>, <c>url</c>, and those that the kit adds. They
    /// are empty until the instance is planned, which happens after its dependencies.
    /// </summary>
    public IReadOnlyDictionary<string, string> Access { get; init; } = new Dictionary<string, string>();

    /// <summary>Whether tests reach its first port through a link.</summary>
    internal bool HasClientLink => Ports.Count > 0 && ClientPort != Port;

    /// <summary>The values of <see cref="Access"/> with its direct ports.</summary>
    internal IReadOnlyDictionary<string, string> DirectAccess { get => field ?? Access; init; }

    /// <summary>Whether the test process forwards its <see cref="PeerPorts"/>.</summary>
    internal bool HasPeerLinks => !ReferenceEquals(PeerPorts, Ports);

    /// <summary>Whether it runs in a container that is not on the host's network.</summary>
    internal bool IsInOwnNetwork { get; init; }

    /// <summary>Whether its spec has asked that other machines can reach it.</summary>
    internal bool MayBeExposed { get; init; }

    /// <summary>Whether its container shares a network with others, from which the links cannot be reached.</summary>
    internal bool IsInSharedNetwork { get; init; }

    /// <summary>Whether it belongs with other containers of that network, so that it advertises its direct ports.</summary>
    internal bool HasDirectPeers { get; init; }

    /// <summary>Its position among the instances of its role, from 1.</summary>
    internal int Index { get; init; } = 1;

    /// <summary>The scheme that its spec names.</summary>
    internal string? Scheme { get; init; }

    /// <inheritdoc cref="InstanceSpec.PoolerOf"/>
    internal string? PoolerOf { get; init; }

    /// <inheritdoc cref="InstanceSpec.RunsToCompletion"/>
    internal bool RunsToCompletion { get; init; }

    /// <summary>Whether it runs in a container.</summary>
    internal bool IsInContainer { get; init; }

    /// <summary>How its server sees the paths of this machine.</summary>
    internal ContainerPaths Paths { get; init; } = ContainerPaths.Same;

    /// <summary>The ports whose numbers the spec has given.</summary>
    internal IReadOnlyList<int> FixedPorts { get; init; } = [];

    /// <summary>Identifies the content of its image; <see langword="null"/> when the engine does not have the image yet. Set only for <see cref="InstanceSpec.Prepare"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string? ImageId { get; internal init; }

    /// <summary>The first port on which the instance listens.</summary>
    /// <exception cref="InvalidOperationException">The instance has no port.</exception>
    public int Port => GetFirstPort(Ports);

    /// <summary>
    /// The first port through which other instances reach the instance; the same as <see cref="Port"/> without link faults.
    /// </summary>
    /// <exception cref="InvalidOperationException">The instance has no port.</exception>
    public int PeerPort => GetFirstPort(PeerPorts);

    /// <summary>The first port through which tests reach the instance; the same as <see cref="Port"/> without link faults.</summary>
    /// <exception cref="InvalidOperationException">The instance has no port.</exception>
    public int ClientPort => GetFirstPort(ClientPorts);

    /// <summary>Returns the port with the given name on which the instance listens.</summary>
    /// <exception cref="InvalidOperationException">The instance has no port with this name.</exception>
    public int GetPort(string name) => GetNamedPort(Ports, name);

    /// <summary>
    /// Returns the named port through which other instances reach this one. Without link faults, it equals <see cref="GetPort"/>.
    /// </summary>
    /// <exception cref="InvalidOperationException">The instance has no port with this name.</exception>
    public int GetPeerPort(string name) => GetNamedPort(PeerPorts, name);

    /// <summary>
    /// Returns the named port through which tests reach the instance. Without link faults, it equals <see cref="GetPort"/>.
    /// </summary>
    /// <exception cref="InvalidOperationException">The instance has no port with this name.</exception>
    public int GetClientPort(string name) => GetNamedPort(ClientPorts, name);

    /// <summary>
    /// Returns the path at which the server finds a file or directory of the topology. It differs only for a container on Windows. Use it
    /// for paths in the files that you write for the server; those in arguments, variables and commands are replaced automatically.
    /// </summary>
    /// <param name="path">The full path on this machine, for example <see cref="InstanceDirectories.Data"/>.</param>
    public string GetServerPath(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        return Paths.Map(path);
    }

    private int GetFirstPort(IReadOnlyList<KeyValuePair<string, int>> ports) =>
        ports.Count > 0 ? ports[0].Value : throw new InvalidOperationException($"{Name} has no port.");

    private int GetNamedPort(IReadOnlyList<KeyValuePair<string, int>> ports, string name) =>
        ports.Where(port => port.Key == name).Select(port => (int?)port.Value).FirstOrDefault()
        ?? throw new InvalidOperationException($"{Name} has no port named '{name}'. It has: {string.Join(", ", ports.Select(p => p.Key))}.");
}

/// <summary>Everything from which the command line and environment of an instance are built.</summary>
/// <param name="Self">The instance whose command line is built.</param>
/// <param name="Instances">All instances, itself included, in the order of the spec.</param>
/// <param name="Directory">The directory of the topology.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PlanContext(InstanceAllocation Self, IReadOnlyList<InstanceAllocation> Instances, string Directory)
{
    /// <summary>The results of <see cref="InstanceSpec.Questions"/>, in their order.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public IReadOnlyList<ProgramAnswer> Answers { get; init; } = [];

    /// <summary>Whether links read the traffic for sweeps, so that a kit should not let its clients choose TLS. Default: no.</summary>
    public bool ObservesConnections { get; init; }

    /// <summary>What the topology was combined from. Default: nothing.</summary>
    internal IReadOnlyList<TopologySpec> Parts { get; init; } = [];

    /// <summary>
    /// Returns the instances of a role, in the order of the spec. In a <see cref="SystemSpec"/>, only instances from the same kit spec are
    /// returned.
    /// </summary>
    public IEnumerable<InstanceAllocation> GetInstancesByRole(string role)
    {
        // An instance that is added to the running topology is in no part.
        var part = Parts.FirstOrDefault(part => part.Instances.Any(instance => instance.Name == Self.Name));
        return Instances.Where(instance => instance.Role == role && (part is null || part.Instances.Any(own => own.Name == instance.Name)));
    }
}
