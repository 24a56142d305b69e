using System.Globalization;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Tests.Processes;

/// <content>Signals, suspension, process trees and disposal.</content>
public abstract partial class ProcessLauncherTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(9)]
    [InlineData(10)]
    [InlineData(13)]
    [InlineData(15)]
    public async Task A_signal_arrives_and_ends_the_process_by_default(int number)
    {
        var process = await _bench.StartAsync("sleep", "1000");
        await WaitForNameAsync(process, "sleep");
        Assert.True(await process.SignalAsync(new ProcessSignal(number), Workbench.TimeoutToken));
        Assert.Equal(new ProcessSignal(number), (await process.Exited.WaitAsync(Workbench.TimeoutToken)).Signal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(65)]
    public async Task An_invalid_signal_number_is_rejected(int number)
    {
        var process = await _bench.StartAsync("sleep", "1000");
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => process.SignalAsync(new ProcessSignal(number), Workbench.TimeoutToken).AsTask());
    }

    [Fact]
    public async Task Signaling_an_exited_process_returns_false()
    {
        var process = await _bench.StartAsync("true");
        await process.Exited.WaitAsync(Workbench.TimeoutToken);
        Assert.False(await process.SignalAsync(ProcessSignal.Terminate, Workbench.TimeoutToken));
    }

    [Fact]
    public async Task Killing_the_tree_ends_a_process_that_ignores_SIGTERM()
    {
        var process = await _bench.StartMisbehaverAsync("--ignore", "SIGTERM", "--print", "deaf", "--wait");
        await Workbench.WaitForTextAsync(_bench.OutputPath, "deaf");
        Assert.True(await process.SignalAsync(ProcessSignal.Terminate, Workbench.TimeoutToken));
        Assert.True(Workbench.IsRunning(process.Identity));

        // The first fatal signal decides the exit status, so a SIGTERM that had an effect would show below.
        await process.KillTreeAsync(Workbench.TimeoutToken);
        Assert.Equal(ProcessSignal.Kill, (await process.Exited).Signal);
        Assert.False(Workbench.IsRunning(process.Identity));
    }

    [Fact]
    public async Task All_threads_of_a_suspended_process_are_stopped_until_it_is_resumed()
    {
        var process = await _bench.StartMisbehaverAsync("--print", "up", "--wait");
        await Workbench.WaitForTextAsync(_bench.OutputPath, "up");
        for (var round = 0; round < 5; round++)
        {
            await process.SuspendAsync(Workbench.TimeoutToken);
            Assert.All(GetThreadStates(process), state => Assert.Equal(SuspendedState, state));
            await process.ResumeAsync(Workbench.TimeoutToken);
            Assert.All(GetThreadStates(process), state => Assert.NotEqual('T', state));
        }

        Assert.False(process.Exited.IsCompleted);
    }

    [Fact]
    public async Task A_suspended_process_gets_SIGTERM_when_resumed_and_SIGKILL_immediately()
    {
        var patient = await _bench.StartAsync("sleep", "1000");
        await patient.SuspendAsync(Workbench.TimeoutToken);
        Assert.True(await patient.SignalAsync(ProcessSignal.Terminate, Workbench.TimeoutToken));

        var killed = await _bench.StartAsync("sleep", "1000");
        await killed.SuspendAsync(Workbench.TimeoutToken);
        Assert.True(await killed.SignalAsync(ProcessSignal.Kill, Workbench.TimeoutToken));
        Assert.Equal(ProcessSignal.Kill, (await killed.Exited.WaitAsync(Workbench.TimeoutToken)).Signal);

        // The later signal has had its effect, while the earlier one still waits.
        Assert.False(patient.Exited.IsCompleted);
        await patient.ResumeAsync(Workbench.TimeoutToken);
        Assert.Equal(ProcessSignal.Terminate, (await patient.Exited.WaitAsync(Workbench.TimeoutToken)).Signal);
    }

    [Fact]
    public async Task Killing_the_tree_of_a_suspended_process_reaches_its_children()
    {
        var process = await _bench.StartAsync("sh", "-c", "sleep 1000 & echo $!; wait");
        var child = await ReadIdentityAsync("\n");
        await process.SuspendAsync(Workbench.TimeoutToken);
        await process.KillTreeAsync(Workbench.TimeoutToken);
        Assert.True(process.Exited.IsCompleted);
        await Workbench.WaitUntilAsync(() => !Workbench.IsRunning(child), "the child survives");
    }

    [Fact]
    public async Task Killing_the_tree_reaches_daemons_where_the_platform_allows()
    {
        var process = await _bench.StartMisbehaverAsync("--fork-session", "--wait");
        var daemon = await ReadIdentityAsync("forked");
        Assert.True(Workbench.IsRunning(daemon));
        await process.KillTreeAsync(Workbench.TimeoutToken);
        Assert.Equal(!FindsDaemons, Workbench.IsRunning(daemon));
        _ = ProcessHandle.Signal(daemon.Pid, daemon.StartTicks, LibC.SigKill);
    }

    [Fact]
    public async Task Disposal_kills_whatever_still_runs()
    {
        var plain = await _bench.StartAsync("sleep", "1000");
        var suspended = await _bench.StartAsync("sleep", "1000");
        var deaf = await _bench.StartAsync("sh", "-c", "trap '' TERM INT HUP; echo up; while :; do sleep 1000; done");
        await Workbench.WaitForTextAsync(_bench.OutputPath, "up");
        await suspended.SuspendAsync(Workbench.TimeoutToken);
        await _bench.Launcher.DisposeAsync();
        Assert.All(new[] { plain, suspended, deaf }, process =>
        {
            Assert.True(process.Exited.IsCompletedSuccessfully);
            Assert.False(Workbench.IsRunning(process.Identity));
        });
        await Assert.ThrowsAsync<ObjectDisposedException>(() => _bench.StartAsync("true"));
    }

    [Fact]
    public async Task Concurrent_launches_do_not_interfere_with_each_other()
    {
        var launches = Enumerable.Range(0, ConcurrentLaunchCount).Select(async code =>
        {
            var process = await _bench.StartAsync("sh", "-c", string.Create(CultureInfo.InvariantCulture, $"exit {code}"));
            return (code, exit: await process.Exited.WaitAsync(Workbench.TimeoutToken));
        });
        Assert.All(await Task.WhenAll(launches), result => Assert.Equal(result.code, result.exit.ExitCode));
    }

    /// <summary>Waits until the wrapper has executed the program, which keeps the PID.</summary>
    private protected static Task WaitForNameAsync(IServerProcess process, string name) =>
        Workbench.WaitUntilAsync(() => ReadStatus(process).Contains($"Name:\t{name}"), $"does not become {name}");

    private protected static string[] ReadStatus(IServerProcess process) =>
        File.ReadAllLines(string.Create(CultureInfo.InvariantCulture, $"/proc/{process.Identity.Pid}/status"));

    private static List<char> GetThreadStates(IServerProcess process) =>
        [.. Directory.GetDirectories(string.Create(CultureInfo.InvariantCulture, $"/proc/{process.Identity.Pid}/task"))
            .Select(path => int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture))
            .Select(thread => ProcStat.TryRead(thread, out var stat) ? stat.State : '?')];

    /// <summary>Returns the process whose PID is the last word of the output.</summary>
    private async Task<ProcessIdentity> ReadIdentityAsync(string expectedText)
    {
        var text = await Workbench.WaitForTextAsync(_bench.OutputPath, expectedText);
        var pid = int.Parse(text.Split((char[])[' ', '\n'], StringSplitOptions.RemoveEmptyEntries)[^1], CultureInfo.InvariantCulture);
        Assert.True(ProcStat.TryRead(pid, out var stat));
        return new ProcessIdentity(pid, stat.StartTicks);
    }
}
