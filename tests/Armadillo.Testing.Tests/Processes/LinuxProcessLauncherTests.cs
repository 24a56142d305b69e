using System.Globalization;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Tests.Processes;

/// <summary>Tests the Linux launcher: what all launchers do, and what only this one does.</summary>
[System.Runtime.Versioning.SupportedOSPlatform("linux")]
public sealed class LinuxProcessLauncherTests() : LocalProcessLauncherTests(ProcessLauncherKind.Linux)
{
    [Fact]
    public async Task Limits_are_in_force_before_the_first_instruction()
    {
        var launch = Bench.CreateLaunch("sh", "-c", "ulimit -c; ulimit -n; ulimit -v; nice") with
        {
            Limits = new ProcessLimits { CoreBytes = 0, OpenFiles = 64, AddressSpaceBytes = 1L << 30, Nice = 5 },
        };
        var process = await Bench.Launcher.LaunchAsync(launch, Workbench.TimeoutToken);
        await process.Exited.WaitAsync(Workbench.TimeoutToken);
        Assert.Equal("0\n64\n1048576\n5\n", await File.ReadAllTextAsync(Bench.OutputPath));
    }

    [Fact]
    public async Task A_limit_above_the_hard_limit_is_rejected_with_both_values()
    {
        var launch = Bench.CreateLaunch("true") with { Limits = new ProcessLimits { OpenFiles = 1L << 40 } };
        var error = await Assert.ThrowsAsync<ProcessLaunchException>(() => Bench.Launcher.LaunchAsync(launch, Workbench.TimeoutToken));
        Assert.Contains("nofile", error.Message, StringComparison.Ordinal);
        Assert.Contains((1L << 40).ToString(CultureInfo.InvariantCulture), error.Message, StringComparison.Ordinal);
        Assert.Contains("hard limit", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(long.MaxValue, true)]
    public async Task A_core_file_is_reported_only_when_one_was_written(long coreBytes, bool dumped)
    {
        var launch = Bench.CreateLaunch("sh", "-c", "kill -SEGV $$") with { Limits = new ProcessLimits { CoreBytes = coreBytes } };
        var process = await Bench.Launcher.LaunchAsync(launch, Workbench.TimeoutToken);
        var exit = await process.Exited.WaitAsync(Workbench.TimeoutToken);
        Assert.Equal(ProcessSignal.SegmentationFault, exit.Signal);
        Assert.Equal(dumped, exit.CoreDumped);
        Assert.Equal(dumped, exit.ToString().EndsWith("core dumped", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Without_a_core_limit_the_limit_of_the_host_applies()
    {
        var process = await Bench.StartAsync("sh", "-c", "cat /proc/self/limits");
        await process.Exited.WaitAsync(Workbench.TimeoutToken);
        var expected = (await File.ReadAllLinesAsync("/proc/self/limits")).Single(line => line.StartsWith("Max core", StringComparison.Ordinal));
        Assert.Contains(expected, await File.ReadAllTextAsync(Bench.OutputPath), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Killing_the_tree_reaches_descendants_after_the_root_has_exited()
    {
        var process = await Bench.StartAsync("sh", "-c", "(setsid sh -c 'echo $$; exec sleep 1000' &); exit 3");
        var daemon = await ReadDaemonAsync();
        Assert.Equal(3, (await process.Exited.WaitAsync(Workbench.TimeoutToken)).ExitCode);
        Assert.True(Workbench.IsRunning(daemon));
        await process.KillTreeAsync(Workbench.TimeoutToken);
        Assert.False(Workbench.IsRunning(daemon));
    }

    [Fact]
    public async Task Killing_the_tree_reaches_children_with_a_cleared_environment()
    {
        var process = await Bench.StartAsync("sh", "-c", "setsid env -i /bin/sh -c 'echo $$; exec sleep 1000' & wait");
        var child = await ReadDaemonAsync();
        await process.KillTreeAsync(Workbench.TimeoutToken);
        Assert.False(Workbench.IsRunning(child));
    }

    [Fact]
    public async Task Suspending_right_after_the_launch_stops_the_server_and_not_its_wrapper()
    {
        for (var round = 0; round < 20; round++)
        {
            var process = await Bench.StartAsync("sleep", "1000");
            await process.SuspendAsync(Workbench.TimeoutToken);
            Assert.Equal("sleep\n", await File.ReadAllTextAsync($"/proc/{process.Identity.Pid}/comm"));
        }
    }

    [Fact]
    public async Task Killing_one_tree_leaves_the_others_alone()
    {
        var victim = await Bench.StartAsync("sh", "-c", "(setsid sleep 1000 &); sleep 1000");
        var other = await Bench.StartAsync("sh", "-c", "(setsid sh -c 'echo $$; exec sleep 1000' &); sleep 1000");
        var daemon = await ReadDaemonAsync();
        await victim.KillTreeAsync(Workbench.TimeoutToken);
        Assert.True(Workbench.IsRunning(other.Identity));
        Assert.True(Workbench.IsRunning(daemon));
    }

    [Fact]
    public async Task A_finished_process_is_never_signaled()
    {
        var finished = await Bench.StartAsync("true");
        await finished.Exited.WaitAsync(Workbench.TimeoutToken);
        Assert.False(await finished.SignalAsync(ProcessSignal.Kill, Workbench.TimeoutToken));
        await finished.KillTreeAsync(Workbench.TimeoutToken);
        await finished.SuspendAsync(Workbench.TimeoutToken);
        await finished.ResumeAsync(Workbench.TimeoutToken);
    }
}
