using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ForeignServers;

/// <summary>Writes the rule of the <see cref="ForeignServerGuard"/> for each application that has its own process.</summary>
/// <param name="fixture">The products and what is allowed.</param>
/// <param name="spec">The topology of the fixture.</param>
internal sealed class ProcessRules(FixtureGuard fixture, TopologySpec spec)
{
    public TopologySpec AddToApplications() => spec.Instances.Any(IsApplication)
        ? spec.ReplaceInstances(instance => IsApplication(instance) ? AddTo(instance) : instance)
        : spec;

    private static bool IsApplication(InstanceSpec instance) => instance is { ListSettings: not null, Container: null };

    private InstanceSpec AddTo(InstanceSpec application) => application with
    {
        RefusesForeignServers = true,
        Prepare = async (plan, token) =>
        {
            ThrowIfOtherDatabaseIsConfigured(application, plan);
            var path = Path.Combine(plan.Self.Directories.Root, ProcessRule.FileName);
            await File.WriteAllLinesAsync(path, List(application, plan).Select(rule => rule.Format()), token).ConfigureAwait(false);
            await (application.Prepare?.Invoke(plan, token) ?? Task.CompletedTask).ConfigureAwait(false);
        },
    };

    private IEnumerable<ProcessRule> List(InstanceSpec application, PlanContext plan)
    {
        var configured =
            from setting in application.ListSettings!()
            let value = new AddressValue(setting.Value)
            let product = fixture.Products.FirstOrDefault(value.BelongsTo)
            from address in value.Addresses
            select (Setting: setting, Product: product, Address: address with { Port = address.Port ?? product?.DefaultPort });
        var byAllowance = configured.ToLookup(entry => fixture.AllowsKey(entry.Setting.Key));

        // A value that the spec sets is meant to be used.
        var refused =
            from entry in byAllowance[false]
            where entry is { Product: not null, Setting.IsOfSpec: false } && !ForeignServerGuard.IsOfTopology(entry.Address)
            let advice = Advise(application, entry.Setting.Key)
            select new ProcessRule(entry.Address, fixture.Describe(entry.Product!, $"{entry.Address}", advice));
        var defaults =
            from product in fixture.Products
            from address in ListDefaultAddresses(product)
            select new ProcessRule(address, fixture.Describe(product, ProcessRule.UsedAddress, advice: null));
        var allowed = ListOwnAddresses(plan).Concat(fixture.AllowedAddresses).Concat(byAllowance[true].Select(entry => entry.Address));
        return [.. allowed.Select(address => new ProcessRule(address)), .. refused, .. defaults];
    }

    /// <summary>The process must reach an existing server, and a socket does not show the database. So the value is refused.</summary>
    private void ThrowIfOtherDatabaseIsConfigured(InstanceSpec application, PlanContext plan)
    {
        var arguments = string.Join(' ', application.Arguments(plan));
        var problems =
            from versions in application.ListSettings!().GroupBy(setting => setting.Key, StringComparer.OrdinalIgnoreCase)
            let setting = versions.Last()
            where !setting.IsOfSpec && !fixture.AllowsKey(setting.Key)
            where !arguments.Contains(setting.Key, StringComparison.OrdinalIgnoreCase)
            let value = new AddressValue(setting.Value)
            where !value.Addresses.Exists(address => fixture.AllowedAddresses.Any(allowed => address.LeadsTo(allowed, allowed.Port)))
            from server in spec.Instances.Where(instance => instance.External is not null)
            where value.NamesOtherDatabase(server, plan.Instances.First(planned => planned.Name == server.Name).Access)
            select $"{setting.Key} leads to the database {value.Database} of the existing server {server.Name}, which is not that of "
                + $"{fixture.Name}. {Advise(application, setting.Key)} "
                + $"To use that database on purpose, call AllowForeignServer(\"{setting.Key}\") in the constructor of {fixture.Name}.";
        if (problems.ToList() is [_, ..] found)
        {
            throw new SpecException($"Application '{application.Name}'", found);
        }
    }

    private static IEnumerable<HostAndPort> ListDefaultAddresses(ServerAddressing product) =>
    [
        new(ProcessRule.AnyText, product.DefaultPort),
        .. product.DefaultSockets.Select(name => new HostAndPort($"{ProcessRule.AnyText}/{name}", Port: null)),
    ];

    private static string Advise(InstanceSpec application, string key) =>
        $"If the address comes from {key}, set Environment[\"{key.Replace(":", "__", StringComparison.Ordinal)}\"] of {application.Name} "
        + "to \"{NAME:connectionString}\", with the name of the server.";

    private IEnumerable<HostAndPort> ListOwnAddresses(PlanContext plan) =>
    [
        new HostAndPort(Path.Combine(plan.Directory, ProcessRule.AnyText), Port: null),
        .. from instance in plan.Instances
           from port in instance.Ports.Concat(instance.PeerPorts)
           select new HostAndPort(instance.Address, port.Value),
        .. from instance in spec.Instances
           where instance is { External: not null, IsBehindProxy: false }
           select new HostAndPort(instance.External!.Endpoint.IdnHost, instance.External.Endpoint.Port),
    ];
}
