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
        var defaultPorts =
            from product in fixture.Products
            select new ProcessRule(new(ProcessRule.AnyHost, product.DefaultPort), fixture.Describe(product, ProcessRule.UsedAddress, null));
        var allowed = ListOwnAddresses(plan).Concat(fixture.AllowedAddresses).Concat(byAllowance[true].Select(entry => entry.Address));
        return [.. allowed.Select(address => new ProcessRule(address)), .. refused, .. defaultPorts];
    }

    private static string Advise(InstanceSpec application, string key) =>
        $"If the address comes from {key}, set Environment[\"{key.Replace(":", "__", StringComparison.Ordinal)}\"] of {application.Name} "
        + "to \"{NAME:connectionString}\", with the name of the server.";

    private IEnumerable<HostAndPort> ListOwnAddresses(PlanContext plan) =>
    [
        .. from instance in plan.Instances
           from port in instance.Ports.Concat(instance.PeerPorts)
           select new HostAndPort(instance.Address, port.Value),
        .. from instance in spec.Instances
           where instance.External is not null
           select new HostAndPort(instance.External!.Endpoint.IdnHost, instance.External.Endpoint.Port),
    ];
}
