using System.ComponentModel;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing;

/// <summary>An immutable description of instances that start, run and stop together. Change it with <c>with</c>.</summary>
public sealed record TopologySpec
{
    private readonly TimeSpan? _stopTimeout;

    /// <summary>The name, used for the directory and in messages.</summary>
    public required string Name { get; init; }

    /// <summary>The instances, at least one.</summary>
    public required IReadOnlyList<InstanceSpec> Instances { get; init; }

    /// <summary>Conditions that hold back instances. Default: none.</summary>
    public IReadOnlyList<GateSpec> Gates { get; init; } = [];

    /// <summary>The condition about the whole topology, checked after all instances are ready. Default: none.</summary>
    public Condition? Readiness { get; init; }

    /// <summary>Steps that create data or settings after the topology is ready and before the start ends. Default: none.</summary>
    public IReadOnlyList<SeedStep> Seeds { get; init; } = [];

    /// <summary>
    /// The time limit for the whole stop, after which the remaining instances are killed. Default: 120 s, or the sum of all
    /// <see cref="StopSpec.GracePeriod"/> if that is longer; multiplied by the option TimeoutMultiplier.
    /// </summary>
    public TimeSpan StopTimeout
    {
        get => _stopTimeout ?? TimeSpan.FromSeconds(Math.Clamp(Instances.Sum(instance => instance.Stop.GracePeriod.TotalSeconds), 120, int.MaxValue));
        init => _stopTimeout = value;
    }

    /// <summary>The time limit for the whole start. Default: 60 s; multiplied by the option TimeoutMultiplier.</summary>
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Prepares the topology's directory, whose path it gets, before any command line is built: secrets, shared files.</summary>
    public Func<string, CancellationToken, Task>? Prepare { get; init; }

    /// <summary>
    /// Collects what exists only while the instances run, for example the state of a store, into the topology's directory, which is the
    /// first argument. Called with the instances that run, before the first one is stopped, when the directory is kept because something
    /// went wrong. The time limit is 10 s. Default: nothing.
    /// </summary>
    public Func<string, IReadOnlyList<IInstanceInfo>, CancellationToken, Task>? CollectDiagnostics { get; init; }

    /// <summary>
    /// A description of the server for reports, for example <c>arangod emulator 0.1.0</c>. Default: the names of the executables.
    /// </summary>
    public string? ServerDescription { get; init; }

    /// <summary>
    /// Whether connections to the instances go through links, so that faults can disturb them. Command lines must then give other instances
    /// <see cref="InstanceAllocation.PeerPort"/> instead of <see cref="InstanceAllocation.Port"/>, and connection strings contain
    /// <see cref="InstanceAllocation.ClientPort"/>. Links cost two more ports for each port, and one hop for each connection. The library
    /// itself connects directly. Default: false.
    /// </summary>
    public bool AllowLinkFaults { get; init; }

    /// <summary>Whether the links read the traffic, for sweeps. It needs <see cref="AllowLinkFaults"/>.</summary>
    internal bool ObservesConnections { get; init; }

    /// <summary>Whether tests get the address of an observed link for each instance that <see cref="CanLinkClients"/>.</summary>
    internal bool ObservesClients { get; init; }

    /// <summary>Whether the servers listen at the address to which links forward.</summary>
    internal bool CanHaveLinks =>
        ListenAddress == "127.0.0.1" && Instances.All(instance => instance.ListenAddress is null or "127.0.0.1" or "0.0.0.0");

    internal bool CanLinkClients(InstanceSpec instance) =>
        instance is { AllowsClientLink: true, IsLaunched: true, Ports.Count: > 0 } && ListenAddress == "127.0.0.1";

    /// <summary>
    /// The address of this machine on which all servers listen, for example <c>::1</c>. While it is a loopback address, a server that
    /// listens beyond loopback fails its start. Default: <c>127.0.0.1</c>. Link faults need the default.
    /// </summary>
    public string ListenAddress { get; init; } = "127.0.0.1";

    /// <summary>The topologies that it was combined from. Default: itself.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public IReadOnlyList<TopologySpec> Parts { get => field ?? [this]; init; }

    /// <summary>The spec from which this one was created, for example a <c>ClusterSpec</c>. Default: none.</summary>
    public ITopologySpec? Source { get; init; }

    /// <summary>Returns a copy in which every instance is changed.</summary>
    /// <param name="change">Returns the new spec of an instance, for example <c>instance => instance with { Health = ... }</c>.</param>
    public TopologySpec ReplaceInstances(Func<InstanceSpec, InstanceSpec> change)
    {
        ArgumentNullException.ThrowIfNull(change);
        return this with { Instances = [.. Instances.Select(change)] };
    }

    /// <summary>Returns a copy in which the whole start, and that of each instance, has this limit.</summary>
    /// <param name="timeout">The limit; multiplied by the option TimeoutMultiplier.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TopologySpec WithStartTimeout(TimeSpan timeout) =>
        ReplaceInstances(instance => instance with { StartTimeout = timeout }) with { StartTimeout = timeout };

    /// <summary>Returns a copy in which every instance of a role is changed.</summary>
    /// <exception cref="SpecException">No instance has the role; the message lists the roles.</exception>
    public TopologySpec ReplaceInstancesInRole(string role, Func<InstanceSpec, InstanceSpec> change) =>
        Change(i => i.Role == role, change, $"role '{role}'", Instances.Select(i => i.Role).Distinct(StringComparer.Ordinal));

    /// <summary>Returns a copy in which one instance is changed.</summary>
    /// <exception cref="SpecException">No instance has the name; the message lists the names.</exception>
    public TopologySpec ReplaceInstance(string name, Func<InstanceSpec, InstanceSpec> change) =>
        Change(i => i.Name == name, change, $"name '{name}'", Instances.Select(i => i.Name));

    private TopologySpec Change(Func<InstanceSpec, bool> predicate, Func<InstanceSpec, InstanceSpec> change, string criterion, IEnumerable<string> candidates)
    {
        ArgumentNullException.ThrowIfNull(change);
        return Instances.Any(predicate)
            ? this with { Instances = [.. Instances.Select(i => predicate(i) ? change(i) : i)] }
            : throw new SpecException($"Topology '{Name}'", [$"no instance has the {criterion}. There are: {string.Join(", ", candidates)}."]);
    }
}
