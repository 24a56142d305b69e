using Armadillo.Testing.Adapters;
using Armadillo.Testing.Tests.Isolation;
using Armadillo.Testing.Tests.Processes;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Runs;

/// <summary>Fixtures that tests start themselves, and fixtures that no test reaches.</summary>
public sealed class FirstUseTests : ShellRunTestBase
{
    [Fact]
    public async Task Two_tests_that_use_two_fixtures_in_opposite_order_both_pass()
    {
        var (database, cache) = (CreateFixture("database"), CreateFixture("cache"));
        var hasDatabase = CreateSignal();
        var asksForCache = CreateSignal();

        var first = RunTestAsync<Orders>([], async () =>
        {
            await UseAsync(database);
            hasDatabase.SetResult();
            await asksForCache.Task;
            await Workbench.WaitUntilAsync(() => ((ITopologyFixture)cache).NeedsLease, "the other test did not start the cache");
            await UseAsync(cache);
        });
        var second = RunTestAsync<Sessions>([], async () =>
        {
            await hasDatabase.Task;
            asksForCache.SetResult();
            await UseAsync(cache);
            await UseAsync(database);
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
            await UseAsync(database);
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
            RunTestAsync<Orders>([database], () => MeetAsync(0, cache)), RunTestAsync<Sessions>([cache], () => MeetAsync(1, database)));

        var error = Assert.Single(results.SelectMany(problems => problems));
        Assert.Contains("Ask for all fixtures in the constructor", error.Message, StringComparison.Ordinal);

        async Task MeetAsync(int index, ShellFixture other)
        {
            running[index].SetResult();
            await running[1 - index].Task;
            await UseAsync(other);
        }
    }

    [Fact]
    public async Task The_end_of_the_run_reports_a_crash_of_a_fixture_that_nobody_disposes()
    {
        var fixture = CreateFixture("forgotten");
        await fixture.StartAsync();
        var topology = fixture.Topology;
        await topology["forgotten"].SignalAsync(ProcessSignal.Kill);
        await Workbench.WaitUntilAsync(() => topology.CrashReports.FirstUnaccepted is not null, "the crash was not noticed");

        var error = await Assert.ThrowsAsync<InstanceCrashedException>(() => Run.DisposeAsync().AsTask());

        Assert.Equal("forgotten", error.Report.Instance);
    }

    [Fact]
    public async Task A_fixture_that_a_test_disposes_is_not_reset_before_its_stop()
    {
        var fixture = CreateFixture(Shell("files", "exec sleep 1000") with { ResetDataDirectory = true });
        var test = new FakeTest("disposes");

        var problems = await RunTestAsync<Orders>([], async () =>
        {
            await (await UseAsync(fixture))["files"].KillAsync();
            await fixture.StopAsync();
        }, test);

        Assert.Empty(problems);
        Assert.DoesNotContain("cleaned up", test.Output, StringComparison.Ordinal);
    }

    private static async Task<Topology> UseAsync(ShellFixture fixture)
    {
        await fixture.StartAsync(CancellationToken.None);
        return fixture.Topology;
    }

    private static TaskCompletionSource CreateSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private sealed class Orders;

    private sealed class Sessions;
}
