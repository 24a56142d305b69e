using System.Diagnostics;
using Armadillo.Testing.Instances;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Tests.Debugging;

public sealed class ApplicationBreakTests
{
    [Fact]
    public void A_debugged_process_counts_as_running_only_while_its_timers_fire_and_the_debugger_is_silent()
    {
        RuntimeWakeUps[] samples = [new(5, 0), new(5, 1), new(5, 2), new(5, 3), new(5, 3), new(6, 3), new(6, 4), new(6, 5), new(6, 5)];
        var evidence = new RunningEvidence();

        Assert.Equal([false, false, false, true, true, false, false, false, false], samples.Select(evidence.IsRunning));
    }

    [Fact]
    public void The_heartbeat_of_an_idle_web_application_is_evidence_but_the_last_wake_ups_of_two_threads_are_not()
    {
        RuntimeWakeUps[] samples = [new(5, 0, 0), new(5, 1, 0), new(5, 2, 0), new(5, 2, 1), new(5, 2, 2), new(5, 2, 3)];
        var evidence = new RunningEvidence();

        Assert.Equal([false, false, false, false, false, true], samples.Select(evidence.IsRunning));
    }

    [Fact]
    public void A_process_whose_debugger_thread_is_unknown_never_counts_as_running()
    {
        var evidence = new RunningEvidence();

        Assert.DoesNotContain(true, Enumerable.Range(0, 10).Select(timer => evidence.IsRunning(new RuntimeWakeUps(0, timer))));
    }

    [Fact]
    public async Task The_threads_and_the_pipe_of_the_runtime_are_where_they_are_expected()
    {
        await Task.Delay(TimeSpan.FromMilliseconds(1));
        var wakeUps = ManagedDebugging.CountWakeUps(Environment.ProcessId);

        Assert.True(wakeUps is { Debugger: > 0, Timer: > 0 }, $"{wakeUps}");
        Assert.NotEmpty(Directory.GetFileSystemEntries(Path.GetTempPath(), $"clr-debug-pipe-{Environment.ProcessId}-*"));
        Assert.Equal(Debugger.IsAttached, ManagedDebugging.IsAttached(Environment.ProcessId));
    }
}
