using Armadillo.Testing.Instances;

namespace Armadillo.Testing.Baselines;

/// <summary>
/// Waits for applications that have no readiness condition, such as workers. They count as ready when they are launched, which is before
/// they have created their tables and queues. The only sign of a finished start is that they have stopped using the CPU.
/// </summary>
internal static class StartupWait
{
    /// <summary>Some applications are never idle.</summary>
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(5);

    public static Task WaitAsync(IEnumerable<Instance> applications, Topology topology, CancellationToken cancellationToken) =>
        Task.WhenAll(applications.Where(application => ReferenceEquals(application.Plan.Spec.Readiness, Condition.Launched))
            .Select(application => IdleWait.WaitAsync(application, topology.Parts.Deadlines.Scale(_timeout), cancellationToken)));
}
