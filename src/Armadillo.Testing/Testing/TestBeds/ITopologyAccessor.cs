namespace Armadillo.Testing;

/// <summary>The topology of the fixture that a service container belongs to.</summary>
[ExclusiveAccess]
internal interface ITopologyAccessor
{
    /// <summary>The running topology.</summary>
    /// <exception cref="InvalidOperationException">The service container belongs to no fixture, or its fixture was not started.</exception>
    Topology Topology { get; }
}

internal sealed class TopologyAccessor : ITopologyAccessor
{
    private volatile Topology? _topology;

    public Topology Topology => _topology ?? throw new InvalidOperationException(
        "No fixture runs a topology in this service container. Use the topology that ITopologyStarter returned.");

    public void Set(Topology? topology) => _topology = topology;
}
