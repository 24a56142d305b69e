using Armadillo.Testing.Events;
using Armadillo.Testing.Instances;

namespace Armadillo.Testing.Faults;

/// <summary>What faults need from the topology that they belong to.</summary>
/// <param name="Spec">The spec of the topology.</param>
/// <param name="Instances">All its instances.</param>
/// <param name="InstanceHost">Its events, clock and secrets.</param>
/// <param name="WaitAsync">Waits for a condition, and explains a timeout.</param>
internal sealed record FaultHost(
    TopologySpec Spec,
    IReadOnlyList<Instance> Instances,
    InstanceHost InstanceHost,
    Func<Condition, TimeSpan, CancellationToken, Task> WaitAsync)
{
    public EventLog Events => InstanceHost.Events;

    public static string JoinNames(IEnumerable<Instance> instances) => string.Join(", ", instances.Select(instance => instance.Name));

    /// <exception cref="ArgumentException">It belongs to another topology, or was removed.</exception>
    public void Check(Instance instance, string parameter)
    {
        ArgumentNullException.ThrowIfNull(instance, parameter);
        if (!Instances.Contains(instance))
        {
            throw new ArgumentException($"{instance.Name} is not in topology '{Spec.Name}'. There are: {JoinNames(Instances)}.", parameter);
        }
    }
}
