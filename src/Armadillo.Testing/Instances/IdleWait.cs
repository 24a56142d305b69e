using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Instances;

/// <summary>Waits until a process has stopped using the CPU, on the system's clock: processes do not follow an injected one.</summary>
internal static class IdleWait
{
    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(300);

    /// <summary>What timers and polling use in one interval.</summary>
    private static readonly TimeSpan _idleProcessorTime = TimeSpan.FromMilliseconds(15);

    /// <summary>Returns when the process is idle, cannot be measured, or the timeout has passed.</summary>
    public static async Task WaitAsync(Instance instance, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var deadline = Deadline.After(timeout, TimeProvider.System);
        var before = await MeasureAsync().ConfigureAwait(false);
        while (before is not null && deadline.Remaining > TimeSpan.Zero)
        {
            await Task.Delay(_interval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            var after = await MeasureAsync().ConfigureAwait(false);

            // On an overloaded machine, a start may get hardly any CPU time.
            var isWaitingForCpu = HostPlatform.IsLinux && instance.ProcessId is { } pid && ThreadStates.IsWorking(pid);
            before = isWaitingForCpu || after?.ProcessorTime - before.ProcessorTime > _idleProcessorTime ? after : null;
        }

        Task<ProcessUsage?> MeasureAsync() => instance is { State: InstanceState.Starting or InstanceState.Running, Parts.Run: { } run }
            ? run.Process.MeasureAsync(withSockets: false, cancellationToken)
            : Task.FromResult<ProcessUsage?>(null);
    }
}
