using System.Diagnostics;
using Armadillo.Testing.Idle;
using Armadillo.Testing.Instances;

namespace Armadillo.Testing.Topologies;

/// <summary>Watches an application that runs as a process or in a container. It may compute for long before it touches a server.</summary>
internal sealed class ProcessProbe(Instance application) : ActivityProbe
{
    /// <summary>The CPU time is counted in steps of 10 ms, so shorter intervals say nothing.</summary>
    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(140);

    private IdleWait.Sample? _last;
    private long _lastTimestamp;

    public override async Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        sample.HasClients = true;
        if (_last is not null && Stopwatch.GetElapsedTime(_lastTimestamp) < _interval)
        {
            return;
        }

        var current = await IdleWait.MeasureAsync(application, cancellationToken).ConfigureAwait(false);
        if (current is not null && current.IsBusySince(_last ?? current))
        {
            sample.AddComputing(application.Name);
            if (_last?.Tree is { IsWorking: true } before && current.Tree is { IsWorking: true } after)
            {
                // It wanted a CPU at both ends of the interval.
                sample.CpuWait = Stopwatch.GetElapsedTime(_lastTimestamp) - (after.ProcessorTime - before.ProcessorTime);
            }
        }

        _last = current;
        _lastTimestamp = Stopwatch.GetTimestamp();
    }
}
