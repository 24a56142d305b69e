using Armadillo.Testing.Kits;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ForeignServers;

/// <summary>Writes the rule of the <see cref="ForeignServerGuard"/> for each application that has its own process.</summary>
/// <param name="fixture">The products and what is allowed.</param>
/// <param name="spec">The topology of the fixture.</param>
internal sealed class ProcessRules(FixtureGuard fixture, TopologySpec spec)
{
    public TopologySpec AddToApplications()
    {
        if (!spec.Instances.Any(IsApplication))
        {
            return spec;
        }

        // A socket does not show the login. With a link, the address that the fixture gives out differs from that of the existing server.
        var needsLinks = spec.CanHaveLinks && spec.Instances.Any(instance => instance is { External: not null, IsBehindProxy: false });
        return spec.ReplaceInstances(instance => IsApplication(instance) ? AddTo(instance) : instance) with
        {
            AllowLinkFaults = spec.AllowLinkFaults || needsLinks,
        };
    }

    private static bool IsApplication(InstanceSpec instance) => instance is { ListSettings: not null, Container: null };

    private InstanceSpec AddTo(InstanceSpec application) => application with
    {
        RefusesForeignServers = true,
        Prepare = async (plan, token) =>
        {
            var path = Path.Combine(plan.Self.Directories.Root, ProcessRule.FileName);
            await File.WriteAllLinesAsync(path, List(application, plan).Select(rule => rule.Format()), token).ConfigureAwait(false);
            await (application.Prepare?.Invoke(plan, token) ?? Task.CompletedTask).ConfigureAwait(false);
        },
    };

    private IEnumerable<ProcessRule> List(InstanceSpec application, PlanContext plan)
    {
        var byAllowance = ConfiguredAddress.List([.. application.ListSettings!()], fixture.Servers)
            .ToLookup(entry => fixture.AllowsKey(entry.Setting.Key));
        var allowed = ListOwnAddresses(plan).Concat(fixture.AllowedAddresses).Concat(byAllowance[true].Select(entry => entry.Address));
        var existing =
            from server in spec.Instances
            where server.External is not null && fixture.Servers.ContainsKey(server.Name)
            select Refuse(GetAddress(server.External!), fixture.Servers[server.Name], AdviseOnExisting(application, server));

        // A value that the spec sets is meant to be used.
        var configured =
            from entry in byAllowance[false]
            where entry is { Product: not null, Setting.IsOfSpec: false } && !ForeignServerGuard.IsOfTopology(entry.Address)
            select Refuse(entry.Address, entry.Product!, Advise(application, entry.Setting.Key));
        var defaults =
            from product in fixture.Products
            from address in ListDefaultAddresses(product)
            select new ProcessRule(address, FixtureGuard.Describe(fixture.Name, product, ProcessRule.UsedAddress, advice: null));
        return [.. allowed.Select(address => new ProcessRule(address)), .. existing, .. configured, .. defaults];
    }

    private ProcessRule Refuse(HostAndPort address, ServerAddressing product, string advice) =>
        new(address, FixtureGuard.Describe(fixture.Name, product, $"{address}", advice));

    private static HostAndPort GetAddress(ExternalServer server) => new(server.Endpoint.IdnHost, server.Endpoint.Port);

    private static IEnumerable<HostAndPort> ListDefaultAddresses(ServerAddressing product) =>
    [
        new(ProcessRule.AnyText, product.DefaultPort),
        .. product.DefaultSockets.Select(name => new HostAndPort($"{ProcessRule.AnyText}/{name}", Port: null)),
    ];

    private static string Advise(InstanceSpec application, string key) =>
        $"If the address comes from {key}, set Environment[\"{key.Replace(":", "__", StringComparison.Ordinal)}\"] of {application.Name} "
        + "to \"{NAME:connectionString}\", with the name of the server.";

    private static string AdviseOnExisting(InstanceSpec application, InstanceSpec server) =>
        "The existing server has other data too, so the tests' part of it has an address of its own. "
        + $"Give {application.Name} \"{{{server.Name}:connectionString}}\" in its Environment.";

    /// <summary>An existing server is among them only if it could not get a link, for example because of TLS.</summary>
    private IEnumerable<HostAndPort> ListOwnAddresses(PlanContext plan)
    {
        yield return new HostAndPort(Path.Combine(plan.Directory, ProcessRule.AnyText), Port: null);
        foreach (var instance in plan.Instances)
        {
            var server = spec.Instances.FirstOrDefault(other => other.Name == instance.Name);
            if (server is { External: { } existing, IsBehindProxy: false } && !instance.HasPeerLinks)
            {
                yield return GetAddress(existing);
            }

            foreach (var (_, port) in server?.External is null ? instance.Ports.Concat(instance.PeerPorts) : [])
            {
                yield return new HostAndPort(instance.Address, port);
            }
        }
    }
}
