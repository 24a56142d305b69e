using System.Diagnostics;
using System.Reflection;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Tests.Isolation;
using Armadillo.Testing.Tests.Processes;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.TestLifetime;

/// <summary>Fixtures that tests reach without asking for them, and fixtures that no test reaches.</summary>
public sealed class FirstUseTests : IAsyncLifetime
{
    private readonly string _root = Directory.CreateTempSubdirectory("armadillo-first-use-").FullName;
    private readonly List<string> _warnings = [];
    private readonly List<ShellFixture> _fixtures = [];
    private readonly AssemblyRun _run;

    public FirstUseTests() => _run = new AssemblyRun(static _ => { }) { Warn = _warnings.Add };

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_fixtures.Select(fixture => fixture.StopAsync()));
        await _run.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task Two_tests_that_use_two_fixtures_in_opposite_order_both_pass()
    {
        var (database, cache) = (CreateFixture("database"), CreateFixture("cache"));
        var hasDatabase = CreateSignal();
        var asksForCache = CreateSignal();

        var first = RunTestAsync<Orders>([], async () =>
        {
            _ = database.Topology;
            hasDatabase.SetResult();
            await asksForCache.Task;
            await Workbench.WaitUntilAsync(() => ((ITopologyFixture)cache).NeedsLease, "the other test did not start the cache");
            _ = cache.Topology;
        });
        var second = RunTestAsync<Sessions>([], async () =>
        {
            await hasDatabase.Task;
            asksForCache.SetResult();
            _ = cache.Topology;
            _ = database.Topology;
        });

        Assert.All(await Task.WhenAll(first, second), Assert.Empty);
    }

    [Fact]
    public async Task A_test_that_has_not_begun_gives_way_to_a_first_use()
    {
        var (database, cache) = (CreateFixture("database"), CreateFixture("cache"));
        await database.StartAsync();
        await cache.StartAsync();
        Task<IReadOnlyList<Exception>>? second = null;

        var first = await RunTestAsync<Orders>([cache], async () =>
        {
            using (ExecutionContext.SuppressFlow())
            {
                second = RunTestAsync<Sessions>([database, cache], static () => Task.CompletedTask);
            }

            var access = ((ITopologyFixture)database).TestBed!.Access;
            await Workbench.WaitUntilAsync(() => access.IsHeld, "the other test did not get the database");
            _ = database.Topology;
        });

        Assert.Empty(first);
        Assert.Empty(await second!);
    }

    [Fact]
    public async Task Of_two_running_tests_that_need_each_others_fixture_one_fails_with_the_remedy()
    {
        var (database, cache) = (CreateFixture("database"), CreateFixture("cache"));
        var running = new[] { CreateSignal(), CreateSignal() };

        var results = await Task.WhenAll(
            RunTestAsync<Orders>([database], () => UseAsync(0, cache)), RunTestAsync<Sessions>([cache], () => UseAsync(1, database)));

        var error = Assert.Single(results.SelectMany(problems => problems));
        Assert.Contains("Ask for all fixtures in the constructor", error.Message, StringComparison.Ordinal);

        async Task UseAsync(int index, ShellFixture other)
        {
            running[index].SetResult();
            await running[1 - index].Task;
            _ = other.Topology;
        }
    }

    [Fact]
    public async Task The_run_warns_of_a_fixture_that_no_test_could_be_tied_to()
    {
        var (untied, tied) = (CreateFixture("untied"), CreateFixture("tied"));
        _ = (untied.Topology, tied.Topology);

        await RunTestAsync<Orders>([], () => Task.FromResult(tied.Topology));
        await tied.StopAsync();
        Assert.Empty(_warnings);
        await untied.StopAsync();

        Assert.Contains("no test could be tied to it", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_end_of_the_run_reports_a_crash_of_a_fixture_that_nobody_disposes()
    {
        var topology = CreateFixture("forgotten").Topology;
        await topology["forgotten"].SignalAsync(ProcessSignal.Kill);
        await Workbench.WaitUntilAsync(() => topology.CrashReports.FirstUnaccepted is not null, "the crash was not noticed");

        var error = await Assert.ThrowsAsync<InstanceCrashedException>(() => _run.DisposeAsync().AsTask());

        Assert.Equal("forgotten", error.Report.Instance);
    }

    [Fact]
    public async Task Disposing_a_fixture_ends_its_start()
    {
        var launched = Path.Combine(_root, "launched");
        var neverReady = Shell("slow", $"touch {launched}; exec sleep 1000") with { Readiness = Condition.LogLine("never") };
        var fixture = CreateFixture(neverReady);
        var start = fixture.StartAsync();
        await Workbench.WaitUntilAsync(() => File.Exists(launched), "the server was not launched");

        await fixture.StopAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => start);
    }

    [Fact]
    public async Task A_fixture_that_a_test_disposes_is_not_reset_before_its_stop()
    {
        var fixture = CreateFixture(Shell("files", "exec sleep 1000") with { ResetDataDirectory = true });
        var test = new FakeTest("disposes");

        var problems = await RunTestAsync<Orders>([], async () =>
        {
            await fixture.Topology["files"].KillAsync();
            await fixture.StopAsync();
        }, test);

        Assert.Empty(problems);
        Assert.DoesNotContain("cleaned up", test.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_reset_that_needs_fresh_servers_names_its_own_reason()
    {
        var fixture = CreateFixture(Shell("kept", "exec sleep 1000"), Shell("removed", "exec sleep 1000"));

        var problems = await RunTestAsync<Orders>([fixture], async () =>
        {
            fixture.Topology.Events.Append(new Note("the next test gets a fresh topology: an earlier event"));
            await fixture.Topology.RemoveInstanceAsync(fixture.Topology["removed"]);
            await fixture.ResetAsync();
        });

        Assert.Contains("cannot be reset: removed was removed.", Assert.Single(problems).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void What_a_debugger_shows_of_a_fixture_starts_nothing()
    {
        var fixture = CreateFixture("watched");
        var proxy = typeof(ShellFixture).BaseType!.GetCustomAttribute<DebuggerTypeProxyAttribute>()!.ProxyTypeName;
        var view = Activator.CreateInstance(Type.GetType(proxy)!.MakeGenericType(typeof(ShellSpec)), fixture)!;

        var values = view.GetType().GetProperties().Select(property => property.GetValue(view)?.ToString()).ToList();

        Assert.Equal(["Created", null], values);
        Assert.Empty(Directory.GetFileSystemEntries(_root));
    }

    private static TaskCompletionSource CreateSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ShellFixture CreateFixture(string name) => CreateFixture(Shell(name, "exec sleep 1000"));

    private ShellFixture CreateFixture(params InstanceSpec[] instances)
    {
        using var entered = _run.Enter();
        _fixtures.Add(new ShellFixture(_root, instances) { Options = static options => options.FailureBundles = false });
        return _fixtures[^1];
    }

    /// <summary>Returns the exception of the body and what the cleanup has found.</summary>
    private Task<IReadOnlyList<Exception>> RunTestAsync<TClass>(object[] arguments, Func<Task> body, FakeTest? test = null) =>
        Task.Run<IReadOnlyList<Exception>>(async () =>
        {
            using var entered = _run.Enter();
            var scope = await _run.BeginAsync(test ?? new FakeTest(typeof(TClass).Name), typeof(TClass), arguments, []);
            scope.Enter();
            if (await Record.ExceptionAsync(() => Task.Run(body)) is { } failure)
            {
                return [failure, .. await scope.EndAsync(TestOutcome.Failed, failure)];
            }

            return await scope.EndAsync(TestOutcome.Passed, failure: null);
        });

    private sealed class Orders;

    private sealed class Sessions;
}
