using System.Text.Json.Nodes;
using Armadillo.Testing.Tests.Baselines;
using static Armadillo.Testing.ArangoDb.Tests.Fixtures.PlainFixtureTests;

namespace Armadillo.Testing.ArangoDb.Tests.Cleanup;

/// <summary>One test never spoils the next.</summary>
public sealed class NextTestTests
{
    [Fact]
    [Slow]
    public async Task A_point_a_maintenance_and_a_crash_are_refused_to_a_test_that_shares_the_cluster()
    {
        await using var tests = new TestSeries<Cluster>(() => new());
        var fixture = tests.Fixture;
        var sharing = typeof(Tuple<TestDatabase>);

        await tests.RunAsync(ChangeAsync, [fixture], sharing);

        async Task ChangeAsync()
        {
            await AssertRefusedAsync(() => fixture.FailurePoints.SetAsync(fixture.DbServers[0], "RocksDBCollection::insertFail1Always"));
            await AssertRefusedAsync(() => fixture.Cluster.StartMaintenanceAsync());
            await AssertRefusedAsync(() => fixture.FailurePoints.CrashAsync(fixture.DbServers[1]));
            await AssertRefusedAsync(() => fixture.Cluster.RestartWithAsync(fixture.DbServers[0], StartupOptions.None));

            Assert.Empty(await fixture.FailurePoints.ListAsync(fixture.DbServers[0]));
            Assert.Null(await fixture.Agency.ReadAsync(AgencyPath.Supervision / "Maintenance"));
            Assert.Equal(InstanceState.Running, fixture.DbServers[1].State);
        }

        static async Task AssertRefusedAsync(Func<Task> changeAsync) => Assert.Contains(
            "[ExclusiveAccess]", (await Assert.ThrowsAsync<InvalidOperationException>(changeAsync)).Message, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task A_class_keeps_its_data_after_an_undisposed_restart_and_after_a_crash()
    {
        await using var tests = await Series.StartAsync(() => new Cluster());
        var fixture = tests.Fixture;
        var series = new ClassSeries<Cluster>(tests, "Books");
        await series.SetUpAsync(async () =>
        {
            await fixture.MainDatabase.CreateCollectionAsync("books");
            await fixture.MainDatabase.InsertAsync("books", new JsonObject { ["_key"] = "emma" });
        });

        var options = StartupOptions.None.With("http.keep-alive-timeout", "17");
        await series.RunAsync(() => fixture.Cluster.RestartWithAsync(fixture.Coordinators[0], options));
        await series.RunCrashingAsync(async () =>
        {
            await fixture.MainDatabase.InsertAsync("books", new JsonObject());
            await fixture.Cluster.StartMaintenanceAsync();
            await fixture.DbServers[0].Instance.SignalAsync(ProcessSignal.Kill);
            await Assert.ThrowsAsync<InstanceCrashedException>(() => fixture.Topology.CancelOnCrashAsync(token => Task.Delay(-1, token)));
        });

        await series.RunAsync(async () =>
        {
            Assert.Single(await fixture.MainDatabase.QueryAsync("FOR b IN books RETURN b"));
            Assert.Null(await fixture.Agency.ReadAsync(AgencyPath.Supervision / "Maintenance"));
        });
    }
}
