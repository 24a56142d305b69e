using Armadillo.Testing.Adapters;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Stacks;
using Armadillo.Testing.Tests.Isolation;
using Armadillo.Testing.Tests.Processes;
using Armadillo.Testing.Tests.Programs;

namespace Armadillo.Testing.Tests.Diagnostics;

/// <summary>Reports about servers that are running but hang.</summary>
[Slow]
public sealed class HangTests : IAsyncLifetime
{
    private readonly TestServiceContainer _container = TestServiceContainer.WithStacks();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Fact]
    [Needs("g++", "gdb")]
    public async Task A_server_that_does_not_stop_is_killed_and_its_current_line_reported()
    {
        await using var topology = await _container.Starter.StartAsync(Shells.Topology(CreateCrasher("stubborn", "refuse-stop", "refusing")));

        var stop = await topology["stubborn"].StopAsync();

        Assert.True(stop.WasForced);
        Assert.Contains($"stubborn is in refuse_stop at crasher.cpp:{Programs.Crasher.GetLineNumber("refuse-stop")}", stop.ToString(), StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(topology["stubborn"].Directories.Log, "hang.txt")));
    }

    [Theory]
    [InlineData("trap '' TERM; echo up; while :; do sleep 0.1; done", 3600, true)]
    [InlineData("trap '' TERM; echo up; while :; do echo working; sleep 0.1; done", 6, true)]
    [InlineData("trap 'for i in $(seq 14); do echo flushing $i; sleep 0.5; done; exit 0' TERM; echo up; while :; do sleep 0.1; done", 3600, false)]
    public async Task After_a_test_that_timed_out_a_server_that_ignores_the_stop_loses_its_grace_period(string script, int gracePeriod, bool hangs)
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        var root = Directory.CreateTempSubdirectory("armadillo-hang-").FullName;
        var fixture = new ShellFixture(root, Shells.Shell("server", script) with { Readiness = Condition.LogLine("^up$"), Stop = new StopSpec { GracePeriod = TimeSpan.FromSeconds(gracePeriod) } })
        {
            Options = options => options.FailureBundles = false,
        };
        await fixture.StartAsync();
        var scope = await run.BeginAsync(new FakeTest("waits"), typeof(object), [fixture], []);
        await scope.EndAsync(TestOutcome.Failed, new TimeoutException());

        var stop = await fixture.Topology["server"].StopAsync();

        Assert.Equal((hangs, !hangs), (stop.WasForced, stop.IsClean));
        Assert.DoesNotContain(fixture.Topology.Events.Events.OfType<Note>(), note => note.Text.Contains($" {gracePeriod} s of grace", StringComparison.Ordinal));
        await fixture.StopAsync();
        Directory.Delete(root, recursive: true);
    }

    [Fact]
    [Needs("gdb")]
    public async Task A_server_that_does_not_stop_leaves_a_core_file_when_asked_for()
    {
        await using var container = TestServiceContainer.WithStacks(options => options.Crashes.CoreBeforeKill = true);
        await using var topology = await container.Starter.StartAsync(Shells.Topology(CreateCrasher("stubborn", "refuse-stop", "refusing")));
        var process = topology["stubborn"].ProcessId;

        await topology["stubborn"].StopAsync();

        var note = Assert.Single(topology.Events.Events.OfType<Note>(), note => note.Text.StartsWith("core file before the kill: ", StringComparison.Ordinal));
        Assert.Equal(process, CoreFile.TryRead(note.Text.Split(": ")[1])?.Pid);
    }

    [Fact]
    public async Task A_server_suspended_from_outside_is_stopped_gracefully()
    {
        await using var topology = await _container.Starter.StartAsync(Shells.Topology(
            Shells.Shell("calm", "trap 'exit 0' TERM; echo up; while :; do sleep 0.01; done") with { Readiness = Condition.LogLine("^up$") }));
        var process = topology["calm"].ProcessId!.Value;
        using (var suspending = System.Diagnostics.Process.Start("kill", ["-STOP", $"{process}"]))
        {
            await suspending.WaitForExitAsync();
        }

        var stop = await topology["calm"].StopAsync();

        Assert.Equal((true, 0), (stop.IsClean, stop.Exit?.ExitCode));
    }

    [Fact]
    [Needs("node")]
    public async Task A_port_conflict_report_names_the_process_that_holds_the_port()
    {
        using var taken = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0);
        taken.Start();
        var port = ((System.Net.IPEndPoint)taken.LocalEndpoint).Port;

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => _container.Starter.StartAsync(Shells.Topology(
            Shells.Shell("late", $"exec node -e \"require('net').createServer().listen({port}, '127.0.0.1')\"") with { Readiness = Condition.LogLine("never") })));

        Assert.Matches($@"hint: .+ \(pid {Environment.ProcessId}\) has its port\.", failure.Message);
    }

    [Fact]
    [Needs("g++", "gdb")]
    public async Task Both_threads_of_a_deadlock_are_reported()
    {
        await using var topology = await _container.Starter.StartAsync(Shells.Topology(CreateCrasher("stuck", "deadlock", "deadlock in"), CreateCrasher("other", "refuse-stop", "refusing")));

        // The threads print before they lock, so they may not be waiting yet.
        string[] causes;
        do
        {
            var read = await topology.ReadStacksAsync();
            Assert.Equal(["stuck", "other"], read.Select(instance => instance.Instance));
            causes = [.. read[0].Stacks.Threads.Where(thread => !thread.IsIdle).Select(thread => $"{thread.UserCodeFrame?.Function}:{thread.UserCodeFrame?.Line}").Order(StringComparer.Ordinal)];
        }
        while (!causes.SequenceEqual([$"lock_left_first:{Programs.Crasher.GetLineNumber("deadlock")}", $"lock_right_first:{Programs.Crasher.GetLineNumber("deadlock-main")}"]));
    }

    [Fact]
    [Needs("dotnet-dump")]
    public async Task Stacks_of_a_dotnet_program_show_its_methods()
    {
        await using var container = new TestServiceContainer(options => options.Crashes.StackTimeout = TimeSpan.FromMinutes(1));
        await using var topology = await container.Starter.StartAsync(Shells.Topology(CreateCrasher("app", "--hang", "hanging") with { Program = Workbench.MisbehaverPath }));

        // Nothing is printed when the thread and the async method begin to wait, so poll.
        InstanceStacks read;
        do
        {
            read = Assert.Single(await topology.ReadStacksAsync());
            Assert.Equal(("dotnet-dump", InstanceState.Running), (read.Stacks.Tool, topology["app"].State));
        }
        while (read.CurrentFrame?.Function != "Armadillo.Testing.Misbehaver.Hang.WaitForLock"
            || !read.Stacks.Threads.Any(thread => thread.IsAsync && thread.UserCodeFrame?.Function == "Armadillo.Testing.Misbehaver.Hang.WaitForAnswerAsync"));

        Assert.Equal("Hang.cs", Path.GetFileName(read.CurrentFrame.File));
    }

    [Fact]
    [Needs("gdb")]
    public async Task A_server_keeps_running_after_a_core_dump()
    {
        await using var topology = await _container.Starter.StartAsync(Shells.Topology(CreateCrasher("stubborn", "refuse-stop", "refusing")));
        var pid = topology["stubborn"].ProcessId;

        var core = await topology["stubborn"].WriteCoreDumpAsync();

        Assert.Equal((pid, topology["stubborn"].Directories.Root), (CoreFile.TryRead(core)?.Pid, Path.GetDirectoryName(core)));
        Assert.Equal((InstanceState.Running, pid), (topology["stubborn"].State, topology["stubborn"].ProcessId));
        await topology.StopAsync();
        Assert.True(File.Exists(core));
    }

    private static InstanceSpec CreateCrasher(string name, string mode, string ready) => Shells.Shell(name, "") with
    {
        Program = Programs.Crasher.Build(),
        Arguments = _ => [mode],
        Readiness = Condition.LogLine(ready),
        Stop = new StopSpec { GracePeriod = TimeSpan.FromMilliseconds(200), IsSignalExitClean = true },
    };
}
