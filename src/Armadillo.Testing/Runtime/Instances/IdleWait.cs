using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Instances;

/// <summary>
/// Waits until a process has stopped using the CPU, on the system's clock: processes do not follow an injected one. On Linux, its
/// descendants count, too.
/// </summary>
internal static class IdleWait
{
    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(300);

    /// <summary>What timers and polling use in one interval.</summary>
    private static readonly TimeSpan _idleProcessorTime = TimeSpan.FromMilliseconds(15);

    /// <summary>Returns when the process is idle, cannot be measured, or the timeout has passed.</summary>
    public static async Task WaitAsync(Instance instance, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var deadline = Deadline.After(timeout, TimeProvider.System);
        var before = await MeasureAsync(instance, cancellationToken).ConfigureAwait(false);
        while (before is not null && !deadline.HasPassed)
        {
            await Task.Delay(_interval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            var after = await MeasureAsync(instance, cancellationToken).ConfigureAwait(false);
            before = after is not null && after.IsBusySince(before) ? after : null;
        }
    }

    /// <summary>Returns null when the process does not run or cannot be measured.</summary>
    public static async Task<Sample?> MeasureAsync(Instance instance, CancellationToken cancellationToken)
    {
        if (instance is not { State: InstanceState.Starting or InstanceState.Running, Parts.Run: { } run }
            || await run.Process.MeasureAsync(withSockets: false, cancellationToken).ConfigureAwait(false) is not { } usage)
        {
            return null;
        }

        var tree = HostPlatform.IsLinux && instance.ProcessId is { } pid ? ProcessTreeActivity.Read(pid) : null;
        return new Sample(usage.ProcessorTime, tree);
    }

    /// <param name="ProcessorTime">CPU time of the process or the container.</param>
    /// <param name="Tree">Null where the process table does not show it.</param>
    internal sealed record Sample(TimeSpan ProcessorTime, ProcessTreeActivity? Tree)
    {
        /// <summary>CPU time alone proves nothing: on an overloaded machine, a start may get hardly any.</summary>
        public bool IsBusySince(Sample earlier) => Tree is { IsWorking: true }
            || ProcessorTime - earlier.ProcessorTime > _idleProcessorTime
            || Tree?.ProcessorTime - earlier.Tree?.ProcessorTime > _idleProcessorTime;
    }
}
