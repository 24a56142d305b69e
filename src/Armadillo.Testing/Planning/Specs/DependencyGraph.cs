namespace Armadillo.Testing.Specs;

/// <summary>Resolves dependencies between instances, also through gates.</summary>
internal static class DependencyGraph
{
    /// <summary>Returns the names of all instances that <paramref name="instance"/> depends on, directly or through gates.</summary>
    public static IReadOnlySet<string> GetDependencies(TopologySpec spec, InstanceSpec instance)
    {
        var found = new HashSet<string>(StringComparer.Ordinal);
        Collect(spec, instance.DependsOn, found);
        return found;
    }

    /// <summary>Returns whether an instance must have stopped before another one is asked to stop.</summary>
    public static bool StopsBefore(TopologySpec spec, InstanceSpec first, InstanceSpec second) =>
        first.Role == second.StopsAfterRole || (second.Role != first.StopsAfterRole && GetDependencies(spec, first).Contains(second.Name));

    /// <summary>Returns the positions of the instances: one that refers to others comes after them; otherwise the order is that of the spec.</summary>
    public static IEnumerable<int> GetPlanningOrder(TopologySpec spec) => spec.Instances.All(instance => instance.References.Count == 0)
        ? Enumerable.Range(0, spec.Instances.Count)
        : Enumerable.Range(0, spec.Instances.Count).OrderBy(index => GetDependencies(spec, spec.Instances[index]).Count);

    /// <summary>Returns a cycle as a list of names, the first one repeated at the end, or null.</summary>
    public static IReadOnlyList<string>? FindCycle(TopologySpec spec)
    {
        var visited = new HashSet<string>(StringComparer.Ordinal);
        var path = new List<string>();
        return GetNodes(spec).Select(node => Visit(spec, node, path, visited)).FirstOrDefault(cycle => cycle is not null);
    }

    private static IEnumerable<string> GetNodes(TopologySpec spec) => spec.Instances.Select(i => i.Name).Concat(spec.Gates.Select(g => GetGateNode(g.Name)));

    private static string GetGateNode(string name) => $"gate {name}";

    private static IReadOnlyList<string>? Visit(TopologySpec spec, string node, List<string> path, HashSet<string> visited)
    {
        var index = path.IndexOf(node);
        if (index >= 0)
        {
            return [.. path.Skip(index), node];
        }

        if (!visited.Add(node))
        {
            return null;
        }

        path.Add(node);
        var cycle = GetDependencyNodes(spec, node).Select(next => Visit(spec, next, path, visited)).FirstOrDefault(found => found is not null);
        path.RemoveAt(path.Count - 1);
        return cycle;
    }

    private static IEnumerable<string> GetDependencyNodes(TopologySpec spec, string node)
    {
        var dependencies = spec.Instances.FirstOrDefault(i => i.Name == node)?.DependsOn
            ?? spec.Gates.First(g => GetGateNode(g.Name) == node).DependsOn;
        return dependencies.SelectMany(d => d.Kind == DependencyKind.Gate ? [GetGateNode(d.Name)] : GetInstances(spec, d).Select(i => i.Name));
    }

    private static void Collect(TopologySpec spec, IReadOnlyList<Dependency> dependencies, HashSet<string> found)
    {
        foreach (var dependency in dependencies)
        {
            if (dependency.Kind == DependencyKind.Gate)
            {
                Collect(spec, spec.Gates.First(g => g.Name == dependency.Name).DependsOn, found);
                continue;
            }

            foreach (var instance in GetInstances(spec, dependency).Where(i => found.Add(i.Name)))
            {
                Collect(spec, instance.DependsOn, found);
            }
        }
    }

    /// <summary>The instances that an instance or role dependency names.</summary>
    public static IEnumerable<InstanceSpec> GetInstances(TopologySpec spec, Dependency dependency) =>
        spec.Instances.Where(i => dependency.Kind == DependencyKind.Role ? i.Role == dependency.Name : i.Name == dependency.Name);
}
