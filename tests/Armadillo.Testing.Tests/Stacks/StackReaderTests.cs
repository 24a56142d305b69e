using System.Diagnostics;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Stacks;
using Armadillo.Testing.Tests.Processes;
using Armadillo.Testing.Tests.Programs;

namespace Armadillo.Testing.Tests.Stacks;

/// <summary>Problems with debuggers end in a clear message, within the timeout.</summary>
[System.Runtime.Versioning.SupportedOSPlatform("linux")]
public sealed class StackReaderTests : IAsyncLifetime
{
    private readonly Workbench _bench = new(ProcessLauncherKind.Linux);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _bench.Launcher.DisposeAsync();
        Directory.Delete(_bench.Directory, recursive: true);
    }

    [Theory]
    [InlineData("gdb")]
    [InlineData("eu-stack")]
    [Needs("g++", "gdb", "eu-stack")]
    public async Task A_process_keeps_running_after_its_stacks_were_read(string name)
    {
        var process = await _bench.StartAsync(Crasher.Build(), "refuse-stop");
        await Workbench.WaitForTextAsync(_bench.OutputPath, "refusing");

        var stacks = await ReadAsync(process, [StackTool.All.Single(tool => tool.Name == name)], TimeSpan.FromMinutes(1));

        Assert.Equal((name, "refuse_stop", Crasher.GetLineNumber("refuse-stop")), (stacks.Tool, stacks.Threads[0].UserCodeFrame?.Function, stacks.Threads[0].UserCodeFrame?.Line));
        Assert.True(Workbench.IsRunning(process.Identity));
        Assert.False(Armadillo.Testing.Native.ProcStat.TryRead(process.Identity.Pid, out var stat) && stat.State is 't' or 'T');
    }

    [Fact]
    public async Task A_hanging_debugger_times_out_and_its_output_is_kept()
    {
        var process = await _bench.StartAsync("/bin/sleep", "1000");
        ProcessStacks stacks;
        var limit = TimeSpan.FromSeconds(0.5);
        do
        {
            // On a busy machine the script takes longer to print anything.
            limit *= 2;
            stacks = await ReadAsync(process, [CreateScriptedTool("echo '#0  here () at a.c:1'; exec sleep 1000")], limit)
                .WaitAsync(Workbench.TimeoutToken);
        }
        while (stacks.Threads.Count == 0);

        Assert.Equal("here", Assert.Single(stacks.Threads).Frames[0].Function);
        Assert.Contains($"was killed after {limit.TotalSeconds} s, so stacks may be missing", Assert.Single(stacks.Problems), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_permission_is_explained()
    {
        var process = await _bench.StartAsync("/bin/sleep", "1000");

        var stacks = await ReadAsync(process, [CreateScriptedTool("echo 'ptrace: Operation not permitted.' >&2; exit 1")], TimeSpan.FromMinutes(1));

        Assert.Empty(stacks.Threads);
        Assert.Contains("CAP_SYS_PTRACE", Assert.Single(stacks.Problems), StringComparison.Ordinal);
    }

    [Fact]
    [Needs("g++", "gdb", "eu-stack")]
    public async Task Another_attached_debugger_is_reported()
    {
        var process = await _bench.StartAsync("/bin/sleep", "1000");
        var ready = Path.Combine(_bench.Directory, "attached");
        using var debugger = Process.Start(
            new ProcessStartInfo("gdb", ["-nx", "-q", "-iex", "set debuginfod enabled off", "-p", $"{process.Identity.Pid}", "-ex", $"shell touch {ready}"]) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true })!;
        await Workbench.WaitUntilAsync(() => File.Exists(ready), "gdb did not attach");

        var stacks = await ReadAsync(process, [StackTool.All[0]], TimeSpan.FromMinutes(1));

        debugger.Kill();
        Assert.Contains("another debugger is attached", Assert.Single(stacks.Problems), StringComparison.Ordinal);
    }

    [Fact]
    [Needs("g++", "gdb", "eu-stack")]
    public async Task Stacks_are_read_even_when_the_disk_is_full()
    {
        var process = await _bench.StartAsync(Crasher.Build(), "refuse-stop");
        await Workbench.WaitForTextAsync(_bench.OutputPath, "refusing");

        // No file can be created in /proc, as on a full disk.
        var stacks = await new StackReader(_bench.Launcher, TimeProvider.System).ReadLiveAsync(process.Identity.Pid, "/proc", TimeSpan.FromMinutes(1), Workbench.TimeoutToken);

        Assert.Empty(stacks.Problems);
        Assert.Equal("refuse_stop", stacks.Threads[0].UserCodeFrame?.Function);
    }

    [Fact]
    public async Task A_missing_debugger_is_reported()
    {
        var process = await _bench.StartAsync("/bin/sleep", "1000");

        var stacks = await ReadAsync(process, [StackTool.All[0] with { Name = "no-such-debugger" }], TimeSpan.FromMinutes(1));

        Assert.Equal(["no debugger was found; install gdb, elfutils or lldb to get stacks"], stacks.Problems);
    }

    [Fact]
    [Needs("g++", "gdb")]
    public async Task A_truncated_core_file_is_reported()
    {
        var process = await _bench.Launcher.LaunchAsync(_bench.CreateLaunch(Crasher.Build(), "abort") with { Limits = new ProcessLimits { CoreBytes = 64 * 1024 } }, Workbench.TimeoutToken);
        await process.Exited;
        Directory.CreateDirectory(Path.Combine(_bench.Directory, "log"));

        var (core, stacks) = await new StackReader(_bench.Launcher, TimeProvider.System)
            .ReadCoreAsync(process.Identity.Pid, DateTimeOffset.MinValue, _bench.Directory, new(_bench.Directory), movesCore: true,
                TimeSpan.FromMinutes(1), Workbench.TimeoutToken);

        Assert.NotNull(core);
        Assert.Contains("was cut off", stacks.Problems[0], StringComparison.Ordinal);
    }

    private Task<ProcessStacks> ReadAsync(IServerProcess process, IReadOnlyList<StackTool> tools, TimeSpan timeout) =>
        new StackReader(_bench.Launcher, TimeProvider.System, tools).ReadLiveAsync(process.Identity.Pid, _bench.Directory, timeout, Workbench.TimeoutToken);

    /// <summary>Creates a script that behaves like a broken gdb; a real gdb cannot be made to fail on demand.</summary>
    private StackTool CreateScriptedTool(string script)
    {
        var path = Path.Combine(_bench.Directory, "debugger");
        File.WriteAllText(path, $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return new StackTool(path, (_, _, _) => [], GdbOutput.Parse);
    }
}
