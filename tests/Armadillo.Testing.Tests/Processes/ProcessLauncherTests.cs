using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Tests.Processes;

/// <summary>Tests for every launcher. Subclasses choose the launcher and say what its platform cannot do.</summary>
[System.Runtime.Versioning.SupportedOSPlatform("linux")]
public abstract partial class ProcessLauncherTests : IAsyncLifetime
{
    private readonly Workbench _bench;

    private protected ProcessLauncherTests(IProcessLauncher launcher) => _bench = new Workbench(launcher);

    private protected Workbench Bench => _bench;

    /// <summary>Whether an exit distinguishes a signal from an exit code above 128 and says whether a core was written.</summary>
    protected virtual bool ExitsAreExact => true;

    /// <summary>Whether descendants are found that have left the process tree, group and session.</summary>
    protected virtual bool FindsDaemons => true;

    /// <summary>State of the threads of a suspended process, as the process table shows it.</summary>
    protected virtual char SuspendedState => 'T';

    /// <summary>How many processes are launched at once. A launcher whose launches are costly may take fewer.</summary>
    protected virtual int ConcurrentLaunchCount => 40;

    /// <summary>Variables that the launcher adds to those of the launch.</summary>
    protected virtual IReadOnlyList<string> AddedVariables => ["ARMADILLO_INSTANCE"];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _bench.CloseAsync();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(77)]
    [InlineData(128)]
    public async Task An_exit_code_is_reported_unchanged(int code)
    {
        var process = await _bench.StartAsync("sh", "-c", $"exit {code}");
        var exit = await process.Exited.WaitAsync(Workbench.TimeoutToken);
        Assert.Equal(code, exit.ExitCode);
        Assert.Null(exit.Signal);
        Assert.Equal(code == 0, exit.IsSuccess);
    }

    [Fact]
    public async Task An_exit_code_above_128_is_not_mistaken_for_a_signal()
    {
        var process = await _bench.StartAsync("sh", "-c", "until [ -e started ]; do sleep 0.01; done; exit 137");
        await File.WriteAllTextAsync(Path.Combine(_bench.Directory, "started"), "");
        var exit = await process.Exited.WaitAsync(Workbench.TimeoutToken);
        Assert.Equal(ExitsAreExact ? 137 : null, exit.ExitCode);
    }

    [Theory]
    [InlineData("SIGSEGV", 11)]
    [InlineData("SIGABRT", 6)]
    [InlineData("SIGKILL", 9)]
    [InlineData("SIGTERM", 15)]
    [InlineData("SIGFPE", 8)]
    [InlineData("SIGBUS", 7)]
    public async Task A_crash_is_reported_with_its_signal(string name, int number)
    {
        var process = await _bench.StartMisbehaverAsync("--crash", name);
        var exit = await process.Exited.WaitAsync(Workbench.TimeoutToken);
        Assert.Equal(new ProcessSignal(number), exit.Signal);
        Assert.Null(exit.ExitCode);
        Assert.StartsWith($"killed by {name}", exit.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Output_is_captured_from_the_first_byte()
    {
        var process = await _bench.StartAsync("sh", "-c", "echo first; echo wrong >&2; echo last");
        await process.Exited.WaitAsync(Workbench.TimeoutToken);
        Assert.Equal("first\nlast\n", await Workbench.WaitForTextAsync(_bench.OutputPath, "last\n"));
        Assert.Equal("wrong\n", await Workbench.WaitForTextAsync(_bench.ErrorPath, "wrong\n"));
    }

    [Fact]
    public async Task Output_is_appended_and_both_streams_may_share_a_file()
    {
        await File.WriteAllTextAsync(_bench.OutputPath, "before\n");
        var launch = _bench.CreateLaunch("sh", "-c", "for i in 1 2 3; do echo out; echo err >&2; done; echo end") with { StandardErrorPath = _bench.OutputPath };
        var process = await _bench.Launcher.LaunchAsync(launch, Workbench.TimeoutToken);
        await process.Exited.WaitAsync(Workbench.TimeoutToken);
        var lines = (await Workbench.WaitForTextAsync(_bench.OutputPath, "end\n")).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal("before", lines[0]);
        Assert.Equal(3, lines.Count(line => line == "out"));
    }

    [Fact]
    public async Task The_environment_contains_only_given_variables_and_those_of_the_launcher()
    {
        var launch = _bench.CreateLaunch("/usr/bin/env") with
        {
            Environment = new Dictionary<string, string> { ["EMPTY"] = "", ["TEXT"] = "a b=c ü", ["PATH"] = "/nowhere" },
        };
        var process = await _bench.Launcher.LaunchAsync(launch, Workbench.TimeoutToken);
        await process.Exited.WaitAsync(Workbench.TimeoutToken);
        var lines = (await Workbench.WaitForTextAsync(_bench.OutputPath, AddedVariables[0])).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Contains("EMPTY=", lines);
        Assert.Contains("TEXT=a b=c ü", lines);
        Assert.Contains("PATH=/nowhere", lines);
        Assert.Equal(AddedVariables, lines.Select(line => line.Split('=')[0]).Except(launch.Environment.Keys).Order());
    }

    [Fact]
    public async Task Arguments_arrive_unchanged()
    {
        string[] arguments = ["", "a b", "\"quoted\"", "back\\slash", "$HOME", "--", "ünïcode", "line\nbreak"];
        var process = await _bench.StartAsync("sh", ["-c", "for a in \"$@\"; do printf '[%s]' \"$a\"; done; echo", "sh", .. arguments]);
        await process.Exited.WaitAsync(Workbench.TimeoutToken);
        Assert.Equal(string.Concat(arguments.Select(a => $"[{a}]")) + "\n", await Workbench.WaitForTextAsync(_bench.OutputPath, "break]\n"));
    }

    [Fact]
    public async Task A_process_starts_in_its_working_directory_with_standard_input_closed()
    {
        var process = await _bench.StartAsync("sh", "-c", "cat; pwd");
        var exit = await process.Exited.WaitAsync(Workbench.TimeoutToken);
        Assert.True(exit.IsSuccess);
        Assert.Equal(_bench.Directory + "\n", await Workbench.WaitForTextAsync(_bench.OutputPath, "\n"));
    }

    [Fact]
    public async Task A_process_is_identified_by_pid_and_start_time()
    {
        var process = await _bench.StartAsync("sleep", "1000");
        Assert.True(ProcStat.TryRead(process.Identity.Pid, out var stat));
        Assert.Equal(stat.StartTicks, process.Identity.StartTicks);
        Assert.False(process.Exited.IsCompleted);
        Assert.True(await process.SignalAsync(ProcessSignal.Terminate, Workbench.TimeoutToken));
        Assert.Equal(ProcessSignal.Terminate, (await process.Exited.WaitAsync(Workbench.TimeoutToken)).Signal);
        Assert.False(Workbench.IsRunning(process.Identity));
    }
}
