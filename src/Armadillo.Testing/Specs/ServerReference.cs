using System.Text.RegularExpressions;

namespace Armadillo.Testing.Specs;

/// <summary>What a server wants to know about another one, as in <c>{db:connectionString}</c>.</summary>
/// <param name="Server">Name of the other instance.</param>
/// <param name="Value">Name of a value in its <see cref="InstanceAllocation.Access"/>.</param>
internal sealed partial record ServerReference(string Server, string Value)
{
    /// <summary>Text that only looks like a reference, for example the format of a log, must have a name of another kind.</summary>
    private bool IsCertain => SimpleName().IsMatch(Server);

    /// <summary>Lets instances start after those that they refer to, and after what belongs to these.</summary>
    /// <exception cref="SpecException">An instance refers to one that does not exist.</exception>
    public static TopologySpec AddDependencies(TopologySpec spec)
    {
        if (spec.Instances.All(instance => instance.References.Count == 0))
        {
            return spec;
        }

        var names = spec.Instances.Select(instance => instance.Name).ToHashSet(StringComparer.Ordinal);
        spec = spec with { Instances = [.. spec.Instances.Select(instance => UseNamesOfServers(instance, names))] };
        var problems = spec.Instances.SelectMany(instance => instance.References.Where(reference => reference.IsCertain && !names.Contains(reference.Server))
            .Select(reference => $"Server '{instance.Name}' refers to {{{reference.Server}:{reference.Value}}}, but no server is named '{reference.Server}'. There are: {string.Join(", ", names)}. "
                + $"For the text itself, write {{{{{reference.Server}:{reference.Value}}}}}.")).ToList();
        return problems.Count > 0
            ? throw new SpecException($"Topology '{spec.Name}'", problems)
            : spec with { Instances = [.. spec.Instances.Select(instance => instance with { DependsOn = [.. instance.DependsOn, .. FindDependencies(spec, instance).Except(instance.DependsOn)] })] };
    }

    /// <summary>Returns the name of the server that it means, whatever its letter case; null when there is none.</summary>
    /// <exception cref="SpecException">It fits several servers equally well.</exception>
    public string? FindServer(IEnumerable<string> names)
    {
        var candidates = names.Where(name => name.Equals(Server, StringComparison.OrdinalIgnoreCase)).ToList();
        if (candidates.Count > 1 && !candidates.Contains(Server))
        {
            throw new SpecException(
                $"{{{Server}:{Value}}}", [$"It may mean {string.Join(" or ", candidates)}. Use the letter case of one of these names."]);
        }

        return candidates.Count > 1 ? Server : candidates.FirstOrDefault();
    }

    /// <summary>Returns the value; the text of the placeholder when it is none.</summary>
    /// <exception cref="SpecException">The other server does not offer such a value.</exception>
    public string Resolve(IReadOnlyList<InstanceAllocation> instances)
    {
        var name = FindServer(instances.Select(instance => instance.Name));
        var server = instances.FirstOrDefault(instance => instance.Name == name);
        return server is null && !IsCertain ? $"{{{Server}:{Value}}}"
            : server is null ? throw new SpecException($"{{{Server}:{Value}}}", [$"No server is named '{Server}'. There are: {string.Join(", ", instances.Select(instance => instance.Name))}."])
            : server.Access.TryGetValue(Value, out var value) ? value
            : throw new SpecException($"{{{Server}:{Value}}}", [$"'{Server}' offers no '{Value}'. It offers: {string.Join(", ", server.Access.Keys)}."]);
    }

    private static InstanceSpec UseNamesOfServers(InstanceSpec instance, IReadOnlyCollection<string> names) => instance with
    {
        References =
        [
            .. instance.References.Select(reference => reference with { Server = reference.FindServer(names) ?? reference.Server }),
        ],
    };

    private static IEnumerable<Dependency> FindDependencies(TopologySpec spec, InstanceSpec instance)
    {
        foreach (var name in instance.References.Select(reference => reference.Server).Distinct(StringComparer.Ordinal).Where(name => name != instance.Name && spec.Instances.Any(other => other.Name == name)))
        {
            yield return Dependency.OnInstance(name);
            foreach (var gate in spec.Gates.Where(gate => gate.Completes.Contains(name) && !gate.Completes.Contains(instance.Name)))
            {
                yield return Dependency.OnGate(gate.Name);
            }
        }
    }

    [GeneratedRegex("^[a-z]+$", RegexOptions.CultureInvariant)]
    private static partial Regex SimpleName();
}
