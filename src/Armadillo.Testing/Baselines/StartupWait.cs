using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Baselines;

/// <summary>
/// Waits for applications that have no readiness condition, such as workers. They count as ready when they are launched, which is before
/// they have created their tables and queues. The only sign of a finished start is that they have stopped using the CPU.
/// </summary>
internal static class StartupWait
{
    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(300);

    /// <summary>What timers and polling use in one interval.</summary>
    private static readonly TimeSpan _idleProcessorTime = TimeSpan.FromMilliseconds(15);

    /// <summary>Some applications are never idle.</summary>
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(5);

    public static Task WaitAsync(IEnumerable<Instance> applications, Topology topology, CancellationToken cancellationToken) =>
        Task.WhenAll(applications.Where(application => ReferenceEquals(application.Plan.Spec.Readiness, Condition.Launched))
            .Select(application => WaitAsync(application, topology.Parts.Deadlines.Scale(_timeout), cancellationToken)));

    /// <summary>On the system's clock, because processes do not follow an injected one.</summary>
    private static async Task WaitAsync(Instance application, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var deadline = Deadline.After(timeout, TimeProvider.System);
        var before = await application.MeasureAsync(withSockets: false, cancellationToken).ConfigureAwait(false);
        while (before is not null && deadline.Remaining > TimeSpan.Zero)
        {
            await Task.Delay(_interval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            var after = await application.MeasureAsync(withSockets: false, cancellationToken).ConfigureAwait(false);

            // On an overloaded machine, a start may get hardly any CPU time.
            var isWaitingForCpu = HostPlatform.IsLinux && application.ProcessId is { } pid && ThreadStates.IsWorking(pid);
            before = isWaitingForCpu || after?.ProcessorTime - before.ProcessorTime > _idleProcessorTime ? after : null;
        }
    }
}
