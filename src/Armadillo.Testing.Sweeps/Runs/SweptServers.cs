using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Links;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps;

/// <summary>A topology that takes part in a sweep.</summary>
/// <param name="Topology">The topology.</param>
/// <param name="FixtureName">The name of its fixture.</param>
internal sealed record SweptFixture(Topology Topology, string FixtureName);

/// <summary>
/// The servers of all fixtures of one sweep, each with a name of its own. Where two fixtures use one name, that of the fixture comes first,
/// as in <c>Orders.postgres</c>.
/// </summary>
internal sealed class SweptServers
{
    /// <summary>The fixtures among which the names are unique.</summary>
    private readonly IReadOnlyList<SweptFixture> _named;

    public SweptServers(IReadOnlyList<SweptFixture> fixtures)
        : this(fixtures, [.. fixtures.Select(fixture => fixture.Topology)])
    {
    }

    private SweptServers(IReadOnlyList<SweptFixture> named, IReadOnlyList<Topology> topologies) =>
        (_named, Topologies) = (named, topologies);

    public IReadOnlyList<Topology> Topologies { get; }

    /// <summary>The topology that gets the progress and the files of the sweep.</summary>
    public Topology Main => Topologies[0];

    /// <summary>Returns the servers of some of the topologies, under the same names.</summary>
    public SweptServers Select(IEnumerable<Topology> topologies) => new(_named, [.. topologies]);

    public LinkGroup CreateLinkGroup() => new([.. Topologies.Select(topology => topology.Parts.AnyLinks!)]);

    /// <param name="topology">The topology of a server.</param>
    /// <param name="server">Its name there. Any other name is returned as it is.</param>
    public string GetName(Topology topology, string server)
    {
        if (_named.Count == 1)
        {
            return server;
        }

        var owners = _named.Where(fixture => fixture.Topology.Instances.Any(instance => instance.Name == server)).ToList();
        if (owners.Count == 1 || owners.Find(fixture => fixture.Topology == topology) is not { } owner)
        {
            return server;
        }

        var namesakes = owners.FindAll(fixture => fixture.FixtureName == owner.FixtureName);
        return namesakes.Count == 1 ? $"{owner.FixtureName}.{server}" : $"{owner.FixtureName}{namesakes.IndexOf(owner) + 1}.{server}";
    }

    public string GetName(Instance instance) =>
        GetName(Topologies.FirstOrDefault(topology => topology.Instances.Contains(instance)) ?? Main, instance.Name);

    /// <summary>Returns the topology whose link listens on a port.</summary>
    public Topology GetTopology(LinkTarget target)
    {
        return Topologies.Count == 1 ? Main : Topologies.FirstOrDefault(HasTarget) ?? Main;

        bool HasTarget(Topology topology) =>
            topology.Parts.AnyLinks!.Callers.Endpoints.Any(endpoint => endpoint.Targets.Any(own => own.Port == target.Port));
    }

    /// <summary>Lets the links of the other topologies recognize the connections of an application, until the result is disposed.</summary>
    public IDisposable Introduce(Instance application)
    {
        var name = GetName(application);
        var lookups = Topologies.Where(topology => !topology.Instances.Contains(application))
            .Select(topology => topology.Parts.AnyLinks!.Callers).ToList();
        lookups.ForEach(lookup => lookup.Add(new LinkEndpoint(name, [], () => application.LastProcess, () => application.IsLaunching)));
        return new Disposal(() => lookups.ForEach(lookup => lookup.Remove(name)));
    }

    /// <summary>Returns a mask with the secrets of all topologies, including those of new files.</summary>
    public SecretMask GetMask()
    {
        var mask = Main.Parts.Secrets;
        mask.AddFiles();
        foreach (var other in Topologies.Skip(1).Select(topology => topology.Parts.Secrets))
        {
            other.AddFiles();
            mask.Add(other.ListKnownValues());
        }

        return mask;
    }
}
