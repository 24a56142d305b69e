using Armadillo.Testing.ArangoDb.Agency;
using Armadillo.Testing.ArangoDb.Operations;

namespace Armadillo.Testing.ArangoDb;

/// <summary>A running agency without a cluster.</summary>
public sealed class ArangoAgency : ArangoTopology
{
    /// <summary>Takes over a topology that was started from an <see cref="AgencySpec"/>.</summary>
    public ArangoAgency(Topology topology, TimeProvider time)
        : this(topology, time, spec: null)
    {
    }

    internal ArangoAgency(Topology topology, TimeProvider time, AgencySpec? spec)
        : base(topology, time, spec)
    {
        Agents = GetServersByRole(ArangoRole.Agent);
        Agency = new AgencyClient(Topology, Agents, Changes, Spec.AgencyTimeout, time, isForTests: true);
        DirectAgency = new AgencyClient(Topology, Agents, Changes, Spec.AgencyTimeout, time);
        TestMarkWriter.Start(topology, DirectAgency);
    }

    /// <summary>The agents, in the order of their numbers.</summary>
    public IReadOnlyList<ArangoServer> Agents { get; }

    /// <summary>Reads, writes and watches the agency.</summary>
    /// <remarks>Failure points, recordings and sweeps see its requests.</remarks>
    public IAgency Agency { get; }

    /// <summary>The client for the library's own work, which never hits a failure point.</summary>
    internal IAgency DirectAgency { get; }
}
