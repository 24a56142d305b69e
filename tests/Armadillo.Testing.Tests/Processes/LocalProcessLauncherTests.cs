using System.Globalization;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Misbehaver;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Tests.Processes;

/// <summary>More tests for launchers of processes on this machine: what they refuse to start, and what a process inherits.</summary>
[System.Runtime.Versioning.SupportedOSPlatform("linux")]
public abstract class LocalProcessLauncherTests(ProcessLauncherKind kind) : ProcessLauncherTests(ProcessLauncher.Create(kind))
{
    /// <summary>Whether a process starts in its own session and inherits only the standard descriptors.</summary>
    protected virtual bool StartsClean => true;

    [Fact]
    [Needs("ps")]
    public async Task Suspending_a_server_suspends_its_descendants()
    {
        var process = await Bench.StartAsync("sh", "-c", "sh -c 'sleep 1000 & echo $!; wait' & wait");
        var grandchild = await ReadDaemonAsync();

        await process.SuspendAsync(Workbench.TimeoutToken);
        await Workbench.WaitUntilAsync(() => ProcessTable.IsSuspended(grandchild.Pid, grandchild.StartTicks), "the grandchild runs");

        await process.ResumeAsync(Workbench.TimeoutToken);
        Assert.False(ProcessTable.IsSuspended(grandchild.Pid, grandchild.StartTicks));
    }

    [Fact]
    public async Task The_environment_marker_identifies_launcher_and_instance()
    {
        var process = await Bench.StartAsync("env");
        await process.Exited.WaitAsync(Workbench.TimeoutToken);
        Assert.Matches("(?m)^ARMADILLO_INSTANCE=[0-9a-f]{32}/[0-9]+/subject$", await Workbench.WaitForTextAsync(Bench.OutputPath, "ARMADILLO_INSTANCE"));
    }

    [Fact]
    public async Task An_exit_code_above_128_is_exact_for_a_process_that_ends_at_once()
    {
        var process = await Bench.StartAsync("sh", "-c", "exit 137");
        var exit = await process.Exited.WaitAsync(Workbench.TimeoutToken);
        Assert.Equal(ExitsAreExact ? 137 : null, exit.ExitCode);
    }

    [Fact]
    public async Task A_process_that_asks_to_end_with_its_parent_outlives_the_thread_that_launched_it()
    {
        Task<IServerProcess>? launch = null;
        var threadFiles = "";
        var thread = new Thread(() =>
        {
            threadFiles = Path.Combine("/proc", File.ResolveLinkTarget("/proc/thread-self", returnFinalTarget: false)!.ToString());
            launch = Bench.StartAsync("setpriv", "--pdeathsig", "KILL", "sleep", "1000");
            launch.Wait();
        });
        thread.Start();
        thread.Join();
        await Workbench.WaitUntilAsync(() => !Directory.Exists(threadFiles), "the thread did not end");

        var process = await launch!;
        Assert.True(await process.SignalAsync(ProcessSignal.Terminate, CancellationToken.None));

        Assert.Equal(ProcessSignal.Terminate, (await process.Exited.WaitAsync(Workbench.TimeoutToken)).Signal);
    }

    [Fact]
    public Task A_missing_program_is_reported() => AssertRejectedAsync(Bench.CreateLaunch("/nowhere/server"), "'/nowhere/server' does not exist");

    [Fact]
    public Task A_program_name_that_is_not_on_PATH_is_reported() => AssertRejectedAsync(Bench.CreateLaunch("no-such-program-here"), "PATH");

    [Fact]
    public Task A_directory_is_not_a_program() => AssertRejectedAsync(Bench.CreateLaunch(Bench.Directory), "is a directory");

    [Fact]
    public async Task A_file_that_is_not_executable_is_rejected_with_the_chmod_command()
    {
        var path = WriteScript("#!/bin/sh\n", UnixFileMode.UserRead | UnixFileMode.UserWrite);
        await AssertRejectedAsync(Bench.CreateLaunch(path), $"chmod +x '{path}'");
    }

    [Fact]
    public Task A_missing_interpreter_is_reported() => AssertRejectedAsync(Bench.CreateLaunch(WriteScript("#!/nowhere/interpreter -x\n")), "'/nowhere/interpreter'");

    [Fact]
    public Task A_file_in_no_known_format_is_refused() => AssertRejectedAsync(Bench.CreateLaunch(WriteScript("echo this runs in a shell only\n")), "neither a binary nor a script");

    [Fact]
    public Task A_missing_working_directory_is_reported() =>
        AssertRejectedAsync(Bench.CreateLaunch("true") with { WorkingDirectory = "/nowhere/data" }, "working directory '/nowhere/data'");

    [Fact]
    public Task An_output_file_that_cannot_be_written_is_reported() =>
        AssertRejectedAsync(Bench.CreateLaunch("true") with { StandardOutputPath = "/nowhere/log" }, "'/nowhere/log'");

    [Fact]
    public async Task A_macOS_binary_is_passed_to_the_operating_system()
    {
        var path = WriteScript("");
        await File.WriteAllBytesAsync(path, [0xCF, 0xFA, 0xED, 0xFE, 0x07, 0x00, 0x00, 0x01, 0, 0, 0, 0]);

        try
        {
            var process = await Bench.StartAsync(path);

            // These exit codes of a wrapper mean that the system refused.
            Assert.InRange((await process.Exited.WaitAsync(Workbench.TimeoutToken)).ExitCode ?? 0, 126, 127);
        }
        catch (ProcessLaunchException e)
        {
            Assert.Contains("the system refused", e.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_failed_launch_does_not_harm_the_next_one()
    {
        await AssertRejectedAsync(Bench.CreateLaunch("/nowhere/server"), "does not exist");
        var process = await Bench.StartAsync("true");
        Assert.True((await process.Exited.WaitAsync(Workbench.TimeoutToken)).IsSuccess);
    }

    [Fact]
    public async Task A_cancelled_launch_starts_nothing()
    {
        // A launcher that is ready waits for nothing, so no wait notices the token.
        await Bench.StartAsync("true");
        using var cancelled = new CancellationTokenSource();
        await cancelled.CancelAsync();
        var touched = Path.Combine(Bench.Directory, "touched");
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Bench.Launcher.LaunchAsync(Bench.CreateLaunch("touch", touched), cancelled.Token));

        // A process of the cancelled launch would have had a head start on this one.
        var later = await Bench.StartAsync("touch", Path.Combine(Bench.Directory, "later"));
        Assert.True((await later.Exited.WaitAsync(Workbench.TimeoutToken)).IsSuccess);
        Assert.False(File.Exists(touched));
    }

    [Fact]
    public async Task A_script_with_an_interpreter_runs()
    {
        var process = await Bench.StartAsync(WriteScript("#!/bin/sh\nexit 9\n"));
        Assert.Equal(9, (await process.Exited.WaitAsync(Workbench.TimeoutToken)).ExitCode);
    }

    [Fact]
    public async Task A_process_inherits_only_standard_descriptors()
    {
        if (!StartsClean)
        {
            return;
        }

        // An inheritable descriptor, as a build server might leave open.
        var foreign = Native.LibC.FileControl(1, 0, 200);
        try
        {
            var process = await Bench.StartAsync("sleep", "1000");
            await WaitForNameAsync(process, "sleep");
            var descriptors = Array.Empty<string>();

            // While starting, the program itself opens libraries and locale files.
            await Workbench.WaitUntilAsync(
                () => (descriptors = Directory.GetFiles(string.Create(CultureInfo.InvariantCulture, $"/proc/{process.Identity.Pid}/fd"))).Length <= 3, "it has more descriptors");
            Assert.Equal(
                [("0", "/dev/null"), ("1", Bench.OutputPath), ("2", Bench.ErrorPath)],
                descriptors.Order().Select(path => (Path.GetFileName(path), File.ResolveLinkTarget(path, false)!.FullName)));
        }
        finally
        {
            _ = Native.LibC.Close(foreign);
        }
    }

    [Fact]
    public async Task A_process_leads_its_own_session()
    {
        if (!StartsClean)
        {
            return;
        }

        var process = await Bench.StartAsync("sleep", "1000");
        Assert.True(Native.ProcStat.TryRead(process.Identity.Pid, out var stat));
        Assert.Equal(process.Identity.Pid, stat.Session);
    }

    [Fact]
    public async Task A_process_starts_with_default_signal_handling()
    {
        var process = await Bench.StartAsync("sleep", "1000");
        await WaitForNameAsync(process, "sleep");
        Assert.Equal(0, ReadSignalMask(process, "SigBlk:"));

        // glibc's posix_spawn leaves its two internal signals, 32 and 33, ignored; programs set them when they need them.
        Assert.Equal(0, ReadSignalMask(process, "SigIgn:") & ~0x1_8000_0000);
    }

    private static long ReadSignalMask(IServerProcess process, string field) => long.Parse(
        ReadStatus(process).Single(line => line.StartsWith(field, StringComparison.Ordinal))[field.Length..].Trim(),
        NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private async Task AssertRejectedAsync(ProcessLaunch launch, string reason)
    {
        var error = await Assert.ThrowsAsync<ProcessLaunchException>(() => Bench.Launcher.LaunchAsync(launch, Workbench.TimeoutToken));
        Assert.StartsWith("Cannot start 'subject': ", error.Message, StringComparison.Ordinal);
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    private string WriteScript(string text, UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute)
    {
        var path = Path.Combine(Bench.Directory, "script");
        File.WriteAllText(path, text);
        File.SetUnixFileMode(path, mode);
        return path;
    }

    private protected async Task<ProcessIdentity> ReadDaemonAsync()
    {
        var pid = int.Parse(await Workbench.WaitForTextAsync(Bench.OutputPath, "\n"), CultureInfo.InvariantCulture);
        Assert.True(ProcStat.TryRead(pid, out var stat));
        return new ProcessIdentity(pid, stat.StartTicks);
    }
}
