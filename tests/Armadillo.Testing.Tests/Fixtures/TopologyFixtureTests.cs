using System.Reflection;
using System.Reflection.Emit;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Fixtures;
using Armadillo.Testing.Runs;
using Armadillo.Testing.Tests.Isolation;
using Armadillo.Testing.Tests.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Fixtures;

public sealed class TopologyFixtureTests() : TestsInDirectory("armadillo-fixture-")
{
    [Fact]
    public void Without_a_test_framework_the_topology_starts_on_first_use_and_stops_with_the_fixture()
    {
        Topology topology;
        using (var fixture = new ShellFixture(Root, Sleeper("server")))
        {
            topology = fixture.Topology;
            Assert.Equal(TopologyState.Running, topology.State);
            Assert.Same(topology, fixture.Topology);
        }

        Assert.Equal(TopologyState.Stopped, topology.State);
    }

    [Fact]
    public async Task The_topology_is_not_available_before_OnStartedAsync_has_completed()
    {
        var preparing = new TaskCompletionSource();
        var prepared = new TaskCompletionSource();
        using var fixture = new ShellFixture(Root, Sleeper("server"))
        {
            OnStarted = _ =>
            {
                preparing.SetResult();
                return prepared.Task;
            },
        };
        var first = Task.Run(() => fixture.Topology);
        await preparing.Task;

        Thread? caller = null;
        var second = Task.Factory.StartNew(
            () =>
            {
                Volatile.Write(ref caller, Thread.CurrentThread);
                var topology = fixture.Topology;
                Assert.True(prepared.Task.IsCompleted, "the topology was returned before it was prepared");
                return topology;
            },
            TaskCreationOptions.LongRunning);
        await Workbench.WaitUntilAsync(
            () => second.IsCompleted || Volatile.Read(ref caller)?.ThreadState.HasFlag(ThreadState.WaitSleepJoin) == true,
            "the second caller neither waits nor returns");
        prepared.SetResult();

        Assert.Same(await first, await second);
    }

    [Fact]
    public void A_disposed_fixture_throws_and_does_not_start_again()
    {
        var fixture = new ShellFixture(Root, Sleeper("server"));
        fixture.Dispose();

        Assert.Contains("was disposed", Assert.Throws<ObjectDisposedException>(() => fixture.Topology).Message, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateDirectories(Root));
    }

    [Fact]
    public void Topology_events_are_written_to_loggers_configured_by_the_fixture()
    {
        using var log = new RecordingLog();
        using (var fixture = new ShellFixture(Root, Sleeper("server"))
        {
            AddServices = s => s.AddLogging(b => b.SetMinimumLevel(LogLevel.Debug).AddProvider(log)),
        })
        {
            Assert.NotNull(fixture.Topology);
        }

        Assert.Contains(log.Lines, line => line.Contains("server: Starting -> Running", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Every_error_of_a_teardown_is_reported()
    {
        var run = new AssemblyRun(static _ => { });
        using (run.Enter())
        {
            foreach (var name in new[] { "one", "other" })
            {
                var unclean = Sleeper(name) with { Stop = new StopSpec { CleanExitCodes = [77], IsSignalExitClean = false } };
                var fixture = new ShellFixture(Root, unclean) { Options = o => o.Sharing = TopologySharing.EqualSpecs };
                await fixture.StartAsync();
                await fixture.StopAsync();
            }
        }

        var errors = await Assert.ThrowsAsync<AggregateException>(() => run.DisposeAsync().AsTask());

        Assert.Equal(2, errors.InnerExceptions.OfType<TopologyStopException>().Count());
    }

    [Fact]
    public async Task An_accepted_crash_does_not_hide_the_unclean_stop_of_another_server()
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        var unclean = Sleeper("unclean") with { Stop = new StopSpec { CleanExitCodes = [77], IsSignalExitClean = false } };
        var fixture = new ShellFixture(Root, Sleeper("crashes"), unclean);
        await fixture.StartAsync();
        await fixture.Topology["crashes"].SignalAsync(ProcessSignal.Kill);
        await Assert.ThrowsAsync<InstanceCrashedException>(() => fixture.Topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)));
        fixture.Topology.CrashReports.Accept();

        var failure = await Assert.ThrowsAsync<TopologyStopException>(fixture.StopAsync);

        Assert.Contains("unclean", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_requirement_without_effect_is_an_error_that_names_the_missing_attribute()
    {
        var module = AssemblyBuilder.DefineDynamicAssembly(new AssemblyName("Shop.Tests"), AssemblyBuilderAccess.Run).DefineDynamicModule("Shop.Tests");
        var type = module.DefineType("OrderTests", TypeAttributes.Public);
        var method = type.DefineMethod("Needs_a_debugger", MethodAttributes.Public, typeof(void), []);
        method.GetILGenerator().Emit(OpCodes.Ret);
        method.SetCustomAttribute(new CustomAttributeBuilder(typeof(RequiresToolAttribute).GetConstructor([typeof(string)])!, ["gdb"]));
        type.CreateType();

        var error = Assert.Throws<InvalidOperationException>(() => AssemblyAttributeCheck.ThrowIfAttributeRequired([module.Assembly], new TestOptions()));

        Assert.StartsWith("[RequiresTool] on OrderTests.Needs_a_debugger has no effect", error.Message, StringComparison.Ordinal);
        Assert.Contains("[assembly: ArmadilloTestFramework]", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_option_for_the_whole_shell_is_no_error_where_it_has_no_effect()
    {
        var options = new TestOptions { KeepWarm = TimeSpan.FromMinutes(10), IsCi = false };

        AssemblyAttributeCheck.ThrowIfAttributeRequired([], options);

        Assert.StartsWith(
            "Tests:KeepWarm has no effect", AssemblyAttributeCheck.DescribeIneffectiveOption(options), StringComparison.Ordinal);
        Assert.Null(AssemblyAttributeCheck.DescribeIneffectiveOption(new TestOptions()));
    }

    [Fact]
    public void An_option_without_effect_is_an_error()
    {
        using var fixture = new ShellFixture(Root, Sleeper("server")) { Options = o => o.Sharing = TopologySharing.Test };

        var error = Assert.Throws<InvalidOperationException>(() => fixture.Topology);

        Assert.StartsWith("The option Sharing is Test, which has no effect", error.Message, StringComparison.Ordinal);
    }

    private static InstanceSpec Sleeper(string name) => Shell(name, "echo up; exec sleep 1000") with { Readiness = Condition.LogLine("^up$") };

    private sealed class RecordingLog : ILoggerProvider, ILogger
    {
        private readonly List<string> _lines = [];

        public IReadOnlyList<string> Lines
        {
            get
            {
                lock (_lines)
                {
                    return [.. _lines];
                }
            }
        }

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            lock (_lines)
            {
                _lines.Add(formatter(state, exception));
            }
        }

        public void Dispose()
        {
        }
    }
}
