using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Specs;

/// <summary>Derives the start order and the peers of instances from their references to each other.</summary>
internal static class ReferenceGraph
{
    /// <summary>
    /// Lets instances start after those that they refer to, and after what belongs to these. An address that is part of a circle imposes no
    /// order, because the members of a quorum become ready only together.
    /// </summary>
    /// <exception cref="SpecException">An instance refers to one that does not exist, or a circle needs more than addresses.</exception>
    public static TopologySpec AddDependencies(TopologySpec spec)
    {
        if (spec.Instances.All(instance => instance is { References.Count: 0, IsInGroup: false, HasManagedLeader: false }))
        {
            return spec;
        }

        ThrowIfAny(spec, spec.Instances.SelectMany(instance => FindUnknownServers(spec, instance)));
        spec = Change(spec, instance => instance with { References = [.. FindServers(spec, instance).Distinct()] });
        spec = Change(spec, instance => instance with { References = [.. instance.References.Union(FindPoolers(spec, instance))] });

        var reachable = FindReachable(Change(spec, instance => DependOn(spec, instance, instance.References)));
        var ordered = Change(spec, instance => DependOn(spec, instance, instance.References.Where(r => ImposesOrder(instance, r))) with
        {
            Peers = [.. spec.Instances.Where(other => other.Name != instance.Name && ArePeers(instance, other))
                .Select(other => other.Name)],
        });

        var remaining = FindReachable(ordered);
        ThrowIfAny(spec, spec.Instances.SelectMany(instance => instance.References
            .Where(reference => !reference.IsAddress && remaining[reference.Server].Contains(instance.Name))
            .Select(reference => DescribeCircle(spec, instance, reference))).Take(1));
        return ordered;

        bool ImposesOrder(InstanceSpec instance, ServerReference reference) =>
            !reference.IsAddress || !reachable[reference.Server].Contains(instance.Name);

        bool ArePeers(InstanceSpec one, InstanceSpec other) =>
            (reachable[one.Name].Contains(other.Name) && reachable[other.Name].Contains(one.Name))
            || (one.Role == other.Role && one.HasManagedLeader && other.HasManagedLeader);
    }

    /// <summary>Ensures that servers offer the addresses that their circle got before they were planned.</summary>
    /// <param name="spec">The topology.</param>
    /// <param name="instances">Its planned instances, in the same order.</param>
    /// <exception cref="SpecException">A kit replaces such an address, for example by a URL with a password.</exception>
    public static void VerifyAddresses(TopologySpec spec, IReadOnlyList<InstanceAllocation> instances) => ThrowIfAny(
        spec,
        from instance in spec.Instances
        from reference in instance.References
        where reference.IsAddress && !instance.DependsOn.Contains(Dependency.OnInstance(reference.Server))
        let server = instances.First(other => other.Name == reference.Server)
        where reference.Resolve(server) != ServerAddresses.Find(server, reference.Value)
        select $"Server '{instance.Name}' refers to {reference}, but '{server.Name}' needs '{instance.Name}', too, and defines its "
            + $"'{reference.Value}' itself. In a circle, build the value from {{{server.Name}:host}} and {{{server.Name}:port}}.");

    private static TopologySpec Change(TopologySpec spec, Func<InstanceSpec, InstanceSpec> change) =>
        spec with { Instances = [.. spec.Instances.Select(change)] };

    private static void ThrowIfAny(TopologySpec spec, IEnumerable<string> problems)
    {
        if (problems.ToList() is { Count: > 0 } found)
        {
            throw new SpecException($"Topology '{spec.Name}'", found);
        }
    }

    private static IEnumerable<string> FindUnknownServers(TopologySpec spec, InstanceSpec instance)
    {
        var names = spec.Instances.Select(other => other.Name).Distinct(StringComparer.Ordinal).ToList();
        var group = spec.Instances.FirstOrDefault(other => other.IsInGroup)?.Role;
        return instance.References
            .Where(reference => reference is { IsToRole: false, IsToSelf: false })
            .Where(reference => reference.FindServer(names) is null && reference.IsMistake(names))
            .Select(reference => $"Server '{instance.Name}' refers to {reference}, but no server is named '{reference.Server}'. "
                + $"There are: {string.Join(", ", names)}. For the text itself, write {{{reference}}}."
                + (group is null ? "" : $" For all servers of a role, write {new ServerReference(group, "address") { IsToRole = true }}."));
    }

    /// <summary>Returns the references of an instance to other ones, each with the exact name of its server.</summary>
    private static IEnumerable<ServerReference> FindServers(TopologySpec spec, InstanceSpec instance) =>
        from reference in instance.References
        let name = reference.IsToRole ? null : reference.FindServer(spec.Instances.Select(other => other.Name).Distinct())
        let role = reference.IsToRole ? reference.FindServer(spec.Instances.Select(other => other.Role).Distinct()) : null
        from server in spec.Instances
        where server.Name != instance.Name && (server.Name == name || server.Role == role)
        select new ServerReference(server.Name, reference.Value);

    private static IEnumerable<ServerReference> FindPoolers(TopologySpec spec, InstanceSpec instance) =>
        from reference in instance.References
        where reference.IsPooled && !instance.RunsToCompletion
        from pooler in spec.Instances
        where pooler.PoolerOf == reference.Server && pooler.Name != instance.Name
        select reference with { Server = pooler.Name };

    private static InstanceSpec DependOn(TopologySpec spec, InstanceSpec instance, IEnumerable<ServerReference> references)
    {
        var dependencies = references.Select(reference => reference.Server).SelectMany(name => spec.Gates
            .Where(gate => gate.Completes.Contains(name) && !gate.Completes.Contains(instance.Name))
            .Select(gate => Dependency.OnGate(gate.Name))
            .Prepend(Dependency.OnInstance(name)));
        return instance with { DependsOn = [.. instance.DependsOn, .. dependencies.Except(instance.DependsOn)] };
    }

    /// <summary>Returns what each instance depends on, directly or not. Tolerates an invalid spec, which is reported later.</summary>
    private static Dictionary<string, HashSet<string>> FindReachable(TopologySpec spec) => spec.Instances
        .DistinctBy(instance => instance.Name)
        .ToDictionary(instance => instance.Name, instance => FindReachable(spec, instance), StringComparer.Ordinal);

    private static HashSet<string> FindReachable(TopologySpec spec, InstanceSpec start)
    {
        var found = new HashSet<string>(StringComparer.Ordinal);
        var gates = new HashSet<string>(StringComparer.Ordinal);
        var pending = new Stack<Dependency>(start.DependsOn);
        while (pending.TryPop(out var dependency))
        {
            var next = dependency.Kind == DependencyKind.Gate
                ? spec.Gates.Where(gate => gate.Name == dependency.Name && gates.Add(gate.Name)).SelectMany(gate => gate.DependsOn)
                : DependencyGraph.GetInstances(spec, dependency).Where(other => found.Add(other.Name)).SelectMany(other => other.DependsOn);
            next.ToList().ForEach(pending.Push);
        }

        return found;
    }

    private static string DescribeCircle(TopologySpec spec, InstanceSpec instance, ServerReference reference)
    {
        var ports = spec.Instances.First(other => other.Name == reference.Server).Ports.Select(port => port.Name).ToList();
        var addresses = string.Join(", ", ServerAddresses.GetNames(ports).DefaultIfEmpty("none, because it has no port"));
        return $"Server '{instance.Name}' refers to {reference}, but '{reference.Server}' needs '{instance.Name}', too. In such a circle "
            + $"only addresses are available, because other values exist only after their server is planned. "
            + $"'{reference.Server}' has these: {addresses}.";
    }
}
