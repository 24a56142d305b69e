using Armadillo.Testing.Specs;

namespace Armadillo.Testing;

/// <summary>Finds the instances that use other ones, and so lose their connections when these are restarted.</summary>
internal static class Dependents
{
    /// <summary>Returns the instances that depend on one of the servers, directly or not. Completed jobs are left out.</summary>
    public static IReadOnlyList<Instance> Find(Topology topology, IReadOnlyCollection<Instance> servers) =>
    [
        .. topology.Instances.Where(instance => CanBeRestarted(instance) && GetDependencies(topology, instance).Any(servers.Contains)),
    ];

    /// <summary>Returns the instances that must run before an instance starts.</summary>
    public static IReadOnlyList<Instance> GetDependencies(Topology topology, Instance instance)
    {
        var spec = topology.Plan.Spec;
        if (spec.Instances.All(planned => planned.Name != instance.Name))
        {
            // An instance that was added later may have any address of the topology in its arguments.
            return [.. topology.Instances.TakeWhile(other => other != instance)];
        }

        var names = DependencyGraph.GetDependencies(spec, spec.Instances.First(planned => planned.Name == instance.Name));
        return [.. topology.Instances.Where(other => names.Contains(other.Name))];
    }

    /// <summary>Returns whether an instance is a client of others: it has their addresses, or it is marked as an application.</summary>
    public static bool IsApplication(Topology topology, Instance instance)
    {
        if (!CanBeRestarted(instance))
        {
            return false;
        }

        var spec = instance.Plan.Spec;
        var isWorker = ReferenceEquals(spec.Readiness, Condition.Launched) && GetDependencies(topology, instance).Count > 0;
        return spec.Role == "application" || spec.References.Count > 0 || isWorker;
    }

    /// <summary>Like <see cref="IsApplication"/>, but false for a connection pooler, which has the address of its server.</summary>
    public static bool IsPureClient(Topology topology, Instance instance) =>
        instance.Plan.Spec.CreateProtocol is null && IsApplication(topology, instance);

    /// <summary>Returns whether one of two servers may connect to the other, as a replica or a connection pooler does.</summary>
    public static bool AreRelated(Topology topology, Instance one, Instance other) => one.Plan.Spec.Scheme == other.Plan.Spec.Scheme
        || topology.GetUsersOf(one).Contains(other) || topology.GetUsersOf(other).Contains(one);

    private static bool CanBeRestarted(Instance instance) =>
        instance.Plan.Spec is { RunsToCompletion: false, IsLaunched: true, Role: not Topology.TrafficRole }
        && !instance.Parts.HasCompleted;
}
