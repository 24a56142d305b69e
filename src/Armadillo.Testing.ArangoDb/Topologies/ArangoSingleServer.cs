namespace Armadillo.Testing.ArangoDb;

/// <summary>A running single server.</summary>
public sealed class ArangoSingleServer : ArangoTopology
{
    /// <summary>Takes over a topology that was started from a <see cref="SingleServerSpec"/>.</summary>
    public ArangoSingleServer(Topology topology, TimeProvider time)
        : this(topology, time, spec: null)
    {
    }

    internal ArangoSingleServer(Topology topology, TimeProvider time, SingleServerSpec? spec)
        : base(topology, time, spec)
    {
    }

    /// <summary>The single server, or the first one if the spec asks for several.</summary>
    public ArangoServer Server => Servers[0];
}
