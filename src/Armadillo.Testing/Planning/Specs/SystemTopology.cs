using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Specs;

/// <summary>Combines topologies into one. What a spec does with "all instances" still means those of its own topology.</summary>
internal static class SystemTopology
{
    private static readonly Condition _serversReady =
        Condition.When("its servers are ready", static (_, _) => ValueTask.FromResult((true, "each has passed its readiness check")));

    /// <exception cref="SpecException">They do not fit together; all problems are named.</exception>
    public static TopologySpec Combine(string name, IReadOnlyList<TopologySpec> parts)
    {
        if (parts.Any(part => part.ListenAddress == "127.0.0.1"))
        {
            parts = [.. parts.Select(MoveAllInterfacesToInstances)];
        }

        var problems = FindProblems(parts).ToList();
        return problems.Count > 0 ? throw new SpecException($"Topology '{name}'", problems) : new TopologySpec
        {
            Name = name,
            Instances = [.. parts.SelectMany(part => part.Instances.Select(instance => instance with { DependsOn = Limit(part, instance.DependsOn) }))],
            Gates = [.. parts.SelectMany(GetGates)],

            // Each is within its own limit, and one may have to wait for another.
            StartTimeout = TimeSpan.FromTicks(parts.Sum(part => part.StartTimeout.Ticks)),
            Prepare = parts.Any(part => part.Prepare is not null) ? (directory, token) => PrepareAsync(parts, directory, token) : null,
            CollectDiagnostics = parts.Any(part => part.CollectDiagnostics is not null) ? (directory, instances, token) => CollectAsync(parts, directory, instances, token) : null,
            ServerDescription = string.Join(", ", parts.Select(Describe)),
            AllowLinkFaults = parts.Any(part => part.AllowLinkFaults),
            ObservesConnections = parts.Any(part => part.ObservesConnections),
            ListenAddress = parts.Count == 0 ? "127.0.0.1" : parts[0].ListenAddress,
            Parts = parts,
        };
    }

    /// <summary>All interfaces include 127.0.0.1, so the other servers can stay there.</summary>
    private static TopologySpec MoveAllInterfacesToInstances(TopologySpec part) => part.ListenAddress != "0.0.0.0" ? part : part with
    {
        ListenAddress = "127.0.0.1",
        Instances = [.. part.Instances.Select(instance => instance with { ListenAddress = part.ListenAddress })],
    };

    private static IEnumerable<string> FindProblems(IReadOnlyList<TopologySpec> parts)
    {
        foreach (var name in parts.SelectMany(part => part.Instances).GroupBy(instance => instance.Name, StringComparer.Ordinal).Where(group => group.Count() > 1).Select(group => group.Key))
        {
            yield return $"Two servers are named '{name}'. Set the property Name of one of them.";
        }

        var addresses = parts.Select(part => part.ListenAddress).Distinct(StringComparer.Ordinal).ToList();
        if (addresses.Count > 1)
        {
            yield return $"The servers have different values of {nameof(TopologySpec.ListenAddress)}: {string.Join(", ", addresses)}. Give all of them the same.";
        }
    }

    private static string Describe(TopologySpec part) => part.ServerDescription ?? string.Join(", ", part.Instances.Select(instance => instance.Name));

    /// <summary>The gates of a part, and one for what it does when all its servers are ready: others must not use it earlier.</summary>
    private static IEnumerable<GateSpec> GetGates(TopologySpec part)
    {
        foreach (var gate in part.Gates)
        {
            yield return gate with { Name = GetName(part, gate), DependsOn = Limit(part, gate.DependsOn), Condition = new PartCondition(gate.Condition, part) };
        }

        if (part.Readiness is null && part.Seeds.Count == 0)
        {
            yield break;
        }

        var names = part.Instances.Select(instance => instance.Name).ToList();
        yield return new GateSpec
        {
            Name = $"{part.Name} is complete",
            DependsOn = [.. names.Select(name => Dependency.OnInstance(name))],
            Condition = part.Readiness is { } readiness ? new PartCondition(readiness, part) : _serversReady,
            Seeds = [.. part.Seeds.Select(seed => seed with { RunAsync = (instances, token) => seed.RunAsync(Select(part, instances), token) })],
            Completes = names,
        };
    }

    /// <summary>Limits dependencies to a part, because others may have gates of the same name and servers of the same role.</summary>
    private static IReadOnlyList<Dependency> Limit(TopologySpec part, IReadOnlyList<Dependency> dependencies) =>
    [
        .. dependencies.SelectMany(dependency => dependency.Kind switch
        {
            DependencyKind.Role => part.Instances.Where(instance => instance.Role == dependency.Name)
                .Select(instance => Dependency.OnInstance(instance.Name, dependency.Condition)).DefaultIfEmpty(dependency),
            DependencyKind.Gate => part.Gates.Where(gate => gate.Name == dependency.Name)
                .Select(gate => Dependency.OnGate(GetName(part, gate))).DefaultIfEmpty(dependency),
            _ => [dependency],
        }),
    ];

    private static string GetName(TopologySpec part, GateSpec gate) => $"{part.Name}: {gate.Name}";

    private static async Task PrepareAsync(IEnumerable<TopologySpec> parts, string directory, CancellationToken cancellationToken)
    {
        foreach (var prepare in parts.Select(part => part.Prepare).OfType<Func<string, CancellationToken, Task>>())
        {
            await prepare(directory, cancellationToken).ConfigureAwait(false);
        }
    }

    private static Task CollectAsync(IEnumerable<TopologySpec> parts, string directory, IReadOnlyList<IInstanceInfo> instances, CancellationToken cancellationToken) =>
        Task.WhenAll(parts.Select(part => part.CollectDiagnostics?.Invoke(directory, Select(part, instances), cancellationToken) ?? Task.CompletedTask));

    private static List<IInstanceInfo> Select(TopologySpec part, IReadOnlyList<IInstanceInfo> instances) =>
        [.. instances.Where(instance => part.Instances.Any(spec => spec.Name == instance.Name))];

    /// <summary>A condition about "all instances" that sees only those of one part.</summary>
    private sealed class PartCondition(Condition condition, TopologySpec part) : Condition
    {
        public override string Description => condition.Description;

        internal override bool UsesHttp => condition.UsesHttp;

        internal override ConditionProbe CreateProbe(ConditionContext context) => condition.CreateProbe(
            new ConditionContext(target: null, Select(part, context.Instances), context.Http, context.TimeProvider, context.RequestCheck) { TimeoutMultiplier = context.TimeoutMultiplier });
    }
}
