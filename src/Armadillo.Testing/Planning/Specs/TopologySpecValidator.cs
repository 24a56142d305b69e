using System.Net;

namespace Armadillo.Testing.Specs;

/// <summary>Finds everything that is wrong with a spec before anything is leased or started.</summary>
internal static class TopologySpecValidator
{
    /// <exception cref="SpecException">The spec has problems; all of them are named.</exception>
    public static void Validate(TopologySpec spec)
    {
        var problems = FindProblems(spec).ToList();
        if (problems.Count > 0)
        {
            throw new SpecException($"Topology '{spec.Name}'", problems);
        }
    }

    private static IEnumerable<string> FindProblems(TopologySpec spec)
    {
        if (spec.Instances.Count == 0)
        {
            yield return "Instances is empty; a topology needs at least one.";
        }

        if (spec.StartTimeout <= TimeSpan.Zero)
        {
            yield return $"StartTimeout is {spec.StartTimeout}; it must be more than zero.";
        }

        if (spec.StopTimeout <= TimeSpan.Zero)
        {
            yield return $"StopTimeout is {spec.StopTimeout}; it must be more than zero.";
        }

        if (!IPAddress.TryParse(spec.ListenAddress, out _))
        {
            yield return $"ListenAddress is '{spec.ListenAddress}'; it must be an IP address of this machine, for example 127.0.0.1 or ::1, or 0.0.0.0 or :: for all.";
        }
        else if (spec.AllowLinkFaults && spec.ListenAddress != "127.0.0.1")
        {
            yield return $"ListenAddress is '{spec.ListenAddress}'; with AllowLinkFaults it must be 127.0.0.1.";
        }

        foreach (var name in FindDuplicates(spec.Instances.Select(i => i.Name)))
        {
            yield return $"Two instances are named '{name}'; names must differ.";
        }

        foreach (var name in FindDuplicates(spec.Gates.Select(g => g.Name)))
        {
            yield return $"Two gates are named '{name}'; names must differ.";
        }

        foreach (var problem in spec.Instances.SelectMany(FindInstanceProblems))
        {
            yield return problem;
        }

        foreach (var problem in spec.Instances.SelectMany(instance => FindMisplacedReferences(spec, instance)))
        {
            yield return problem;
        }

        foreach (var instance in spec.Instances.Where(i => i.Health is null && IsRequired(spec, i, DependencyCondition.Healthy)))
        {
            yield return $"Something depends on the health of '{instance.Name}', which has no health check. Set its property Health.";
        }

        foreach (var instance in spec.Instances.Where(i => !i.RunsToCompletion && IsRequired(spec, i, DependencyCondition.Completed)))
        {
            yield return $"Something depends on the completion of '{instance.Name}', which is a server. If it is a program that ends, set its property {nameof(InstanceSpec.RunsToCompletion)}.";
        }

        var unknown = spec.Instances.SelectMany(i => i.DependsOn.Select(d => (Owner: $"Instance '{i.Name}'", Dependency: d)))
            .Concat(spec.Gates.SelectMany(g => g.DependsOn.Select(d => (Owner: $"Gate '{g.Name}'", Dependency: d))))
            .Where(x => !GetNames(spec, x.Dependency.Kind).Contains(x.Dependency.Name))
            .ToList();
        foreach (var (owner, dependency) in unknown)
        {
            var names = string.Join(", ", GetNames(spec, dependency.Kind).DefaultIfEmpty("none"));
            yield return $"{owner} depends on {dependency}, which does not exist. There are: {names}.";
        }

        if (unknown.Count == 0 && DependencyGraph.FindCycle(spec) is { } cycle)
        {
            yield return $"The dependencies form a circle: {string.Join(" -> ", cycle)}.";
        }
    }

    private static bool IsRequired(TopologySpec spec, InstanceSpec instance, DependencyCondition condition) =>
        spec.Instances.SelectMany(i => i.DependsOn).Concat(spec.Gates.SelectMany(g => g.DependsOn))
            .Where(d => d.Condition == condition && d.Kind != DependencyKind.Gate)
            .Any(d => DependencyGraph.GetInstances(spec, d).Contains(instance));

    /// <summary>Finds placeholders that name a server in texts where nothing would replace them.</summary>
    private static IEnumerable<string> FindMisplacedReferences(TopologySpec spec, InstanceSpec instance)
    {
        IReadOnlyList<string> texts =
        [
            .. instance.LogFiles, .. instance.Diagnostics.SelectMany(command => command.Arguments), instance.Readiness.Description,
            instance.Leader?.Description ?? "",
        ];
        return Placeholders.FindReferences(texts)
            .Where(reference => reference is { IsToRole: true } or { IsToSelf: true, IsAddress: true }
                || reference.FindServer(spec.Instances.Select(other => other.Name)) is not null)
            .Select(reference => $"Instance '{instance.Name}': {reference} cannot be used in LogFiles, "
                + "Diagnostics, Readiness or Leader. Values of servers are available in arguments, variables and files.");
    }

    private static IEnumerable<string> FindInstanceProblems(InstanceSpec instance)
    {
        foreach (var problem in Placeholders.FindProblems(instance.LogFiles))
        {
            yield return $"Instance '{instance.Name}', LogFiles: {problem}";
        }

        if (instance.Health is { } health && (health.Retries < 1 || health.Interval <= TimeSpan.Zero || health.Timeout <= TimeSpan.Zero))
        {
            yield return $"Instance '{instance.Name}': Health has Retries {health.Retries}, Interval {health.Interval} and Timeout {health.Timeout}; each must be more than zero.";
        }

        if (instance.ListenAddress is not (null or "0.0.0.0"))
        {
            yield return $"Instance '{instance.Name}': ListenAddress can only be 0.0.0.0. Set {instance.ListenAddress} on the topology.";
        }

        if (instance is { LeaderMayChange: true, Leader: null })
        {
            yield return $"Instance '{instance.Name}': LeaderMayChange has no effect without Leader. Set it to the condition of a leader.";
        }

        if (instance.Restart.Limit < 0 || instance.StartRetries.Limit < 0)
        {
            yield return $"Instance '{instance.Name}': Restart.Limit is {instance.Restart.Limit} and StartRetries.Limit is {instance.StartRetries.Limit}; neither may be negative.";
        }

        if (instance.StartTimeout <= TimeSpan.Zero)
        {
            yield return $"Instance '{instance.Name}': StartTimeout is {instance.StartTimeout}; it must be more than zero.";
        }

        if (instance.Stop.GracePeriod < TimeSpan.Zero)
        {
            yield return $"Instance '{instance.Name}': Stop.GracePeriod is {instance.Stop.GracePeriod}; it must not be negative.";
        }

        foreach (var port in instance.Ports.Where(p => p.Number is < 1 or > 65535))
        {
            yield return $"Instance '{instance.Name}': port '{port.Name}' is {port.Number}; it must be 1 to 65535.";
        }

        foreach (var port in instance.Ports.Where(p => p.PreferredNumber is < 1 or > 65535))
        {
            yield return $"Instance '{instance.Name}': port '{port.Name}' has PreferredNumber {port.PreferredNumber}; it must be 1 to 65535.";
        }

        if (instance.IsStartedByCallback
            && (instance.ResetDataDirectory || instance.RunsToCompletion || instance.Limits != ProcessLimits.None))
        {
            yield return $"Instance '{instance.Name}': a callback starts it, "
                + "so ResetDataDirectory, RunsToCompletion and Limits have no effect.";
        }

        if (instance.Container is { Image.Length: 0 })
        {
            yield return $"Instance '{instance.Name}': its container has no Image. Set it to a name such as nginx:1.";
        }

        foreach (var name in (instance.Container?.Ports.Keys ?? []).Except(instance.Ports.Select(p => p.Name), StringComparer.Ordinal))
        {
            yield return $"Instance '{instance.Name}': its container has a port '{name}', which is not one of its Ports: {string.Join(", ", instance.Ports.Select(p => p.Name))}.";
        }

        foreach (var name in FindDuplicates(instance.Ports.Select(p => p.Name)))
        {
            yield return $"Instance '{instance.Name}': two ports are named '{name}'; names must differ.";
        }
    }

    private static IEnumerable<string> FindDuplicates(IEnumerable<string> names) =>
        names.GroupBy(n => n, StringComparer.Ordinal).Where(g => g.Count() > 1).Select(g => g.Key);

    private static IEnumerable<string> GetNames(TopologySpec spec, DependencyKind kind) => kind switch
    {
        DependencyKind.Instance => spec.Instances.Select(i => i.Name),
        DependencyKind.Role => spec.Instances.Select(i => i.Role).Distinct(StringComparer.Ordinal),
        _ => spec.Gates.Select(g => g.Name),
    };
}
