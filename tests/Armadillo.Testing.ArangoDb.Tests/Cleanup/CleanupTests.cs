using System.IO.Compression;
using System.Text.Json.Nodes;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.ArangoDb.Tests.Cleanup;

public sealed class CleanupTests : IAsyncLifetime
{
    private readonly string _root = Directory.CreateTempSubdirectory("armadillo-cleanup-").FullName;
    private readonly AssemblyRun _run = new(static _ => { });
    private readonly Cluster _fixture;

    public CleanupTests() => _fixture = new Cluster(_root);

    public Task InitializeAsync() => _fixture.BeginAsync();

    public async Task DisposeAsync()
    {
        await _fixture.EndAsync();
        await _run.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    [Slow]
    public async Task A_killed_dbserver_and_a_suspended_coordinator_are_healthy_after_the_test()
    {
        var scope = await BeginAsync("disturbs");
        await _fixture.DbServers[0].KillAsync();
        await _fixture.WaitForHealthAsync(_fixture.DbServers[0], ServerHealth.Failed);
        await _fixture.Coordinators[0].SuspendAsync();

        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));

        Assert.DoesNotContain(await _fixture.Cluster.GetHealthAsync(), record => record.Health == ServerHealth.Failed);
        await _fixture.Cluster.WaitUntilHealthyAsync();
    }

    [Fact]
    [Slow]
    public async Task A_cluster_forgets_an_added_server_without_calling_it_failed_first()
    {
        var scope = await BeginAsync("adds");
        var added = await _fixture.Cluster.AddDbServerAsync();

        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));

        Assert.DoesNotContain(
            await _fixture.Cluster.GetRegistrationsAsync(), registration => registration.Id == added.Id && registration.IsPlanned);
        Assert.DoesNotContain(_fixture.Topology.Events.Events.OfType<ConditionMet>(), wait =>
            wait.Condition.Contains($"{added.Name} is FAILED", StringComparison.Ordinal));
    }

    [Fact]
    [Slow]
    public async Task Each_test_gets_its_own_database_which_is_dropped_afterwards()
    {
        var scopes = new[] { await BeginAsync("first", typeof(AsksForDatabase)), await BeginAsync("second", typeof(AsksForDatabase)) };
        var databases = scopes.Select(scope => (TestDatabase)scope.Resolve(typeof(TestDatabase))).ToList();

        foreach (var database in databases)
        {
            foreach (var endpoint in database.Endpoints)
            {
                Assert.Equal(200, (int)(await database.HttpClient.GetAsync(new Uri(endpoint, $"/_db/{database.Name}/_api/collection"))).StatusCode);
            }

            Assert.Equal(200, (int)(await database.HttpClient.PostAsync("_api/collection", new StringContent("{\"name\":\"orders\"}"))).StatusCode);
        }

        var other = await databases[0].HttpClient.GetAsync(new Uri(databases[1].HttpClient.BaseAddress!, "_api/collection"));
        Assert.Equal(401, (int)other.StatusCode);
        Assert.Equal(3, (await _fixture.Coordinators[0].GetAsync("/_api/database"))["result"]!.AsArray().Count);
        foreach (var scope in scopes)
        {
            Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));
        }

        Assert.Single((await _fixture.Coordinators[0].GetAsync("/_api/database"))["result"]!.AsArray());
        var alone = await BeginAsync("alone", typeof(AsksForDatabaseAndFaults));
        await ((TestDatabase)alone.Resolve(typeof(TestDatabase))).HttpClient.PostAsync("_api/collection", new StringContent("{\"name\":\"orders\"}"));
        await _fixture.Coordinators[0].KillAsync();
        Assert.Empty(await alone.EndAsync(TestOutcome.Passed, null));
    }

    [Fact]
    [Slow]
    public async Task Maintenance_of_a_failed_server_ends_and_maintenance_that_has_run_out_does_not_count()
    {
        var server = _fixture.DbServers[1].Id!;
        var scope = await BeginAsync("kills");
        Assert.Equal(200, (await _fixture.Coordinators[0].SendAsync(HttpMethod.Put, $"/_admin/cluster/maintenance/{server}", new JsonObject { ["mode"] = "maintenance" })).Status);
        await _fixture.DbServers[1].KillAsync();
        Assert.Equal([$"maintenance mode {server}"], Assert.IsType<TestLeftoversException>(Assert.Single(await scope.EndAsync(TestOutcome.Passed, null))).Leftovers);
        Assert.Null(await _fixture.Agency.ReadAsync(AgencyPath.Target / "MaintenanceDBServers" / server));

        scope = await BeginAsync("waits");
        await _fixture.Agency.SetAsync(AgencyPath.Supervision / "Maintenance", "2020-01-01T00:00:00Z");
        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));
    }

    [Fact]
    [Slow]
    public async Task A_test_that_leaves_maintenance_mode_on_fails_and_the_mode_is_turned_off()
    {
        var scope = await BeginAsync("maintains");
        var coordinator = _fixture.Coordinators[0];
        var server = _fixture.DbServers[1].Id;
        Assert.Equal(200, (await coordinator.SendAsync(HttpMethod.Put, $"/_admin/cluster/maintenance/{server}", new JsonObject { ["mode"] = "maintenance" })).Status);
        Assert.Equal(200, (await coordinator.SendAsync(HttpMethod.Put, "/_admin/cluster/maintenance", "on")).Status);

        var problem = Assert.IsType<TestLeftoversException>(Assert.Single(await scope.EndAsync(TestOutcome.Passed, null)));

        Assert.Equal(["maintenance mode of the cluster", $"maintenance mode {server}"], problem.Leftovers);
        Assert.Equal("Normal", (await coordinator.GetAsync("/_admin/cluster/maintenance"))["result"]!.ToString());
        Assert.Empty(await (await BeginAsync("later")).EndAsync(TestOutcome.Passed, null));
    }

    [Fact]
    [Slow]
    public async Task A_test_that_leaves_a_transaction_and_a_graph_fails_and_both_are_removed()
    {
        var scope = await BeginAsync("forgets");
        var coordinator = _fixture.Coordinators[0];
        var graph = new JsonObject
        {
            ["name"] = "social",
            ["edgeDefinitions"] = new JsonArray(new JsonObject { ["collection"] = "knows", ["from"] = new JsonArray("people"), ["to"] = new JsonArray("people") }),
        };
        Assert.InRange((await coordinator.SendAsync(HttpMethod.Post, "/_api/gharial", graph)).Status, 201, 202);
        var begun = await coordinator.SendAsync(
            HttpMethod.Post, "/_api/transaction/begin", new JsonObject { ["collections"] = new JsonObject { ["exclusive"] = new JsonArray("people") } });
        Assert.Equal(201, begun.Status);

        var problem = Assert.IsType<TestLeftoversException>(Assert.Single(await scope.EndAsync(TestOutcome.Passed, null)));

        Assert.Equal(
            [$"transaction _system/{begun.Json!["result"]!["id"]}", "graph _system/social", "collection _system/knows", "collection _system/people"],
            problem.Leftovers);
        Assert.Empty((await coordinator.GetAsync("/_api/transaction"))["transactions"]!.AsArray());
        Assert.Empty((await coordinator.GetAsync("/_api/gharial"))["graphs"]!.AsArray());
        Assert.Empty(await (await BeginAsync("later")).EndAsync(TestOutcome.Passed, null));
    }

    [Fact]
    public async Task A_leftover_collection_is_removed_after_those_that_are_distributed_like_it()
    {
        var scope = await BeginAsync("forgets");
        var coordinator = _fixture.Coordinators[0];
        Assert.Equal(200, (await coordinator.SendAsync(HttpMethod.Post, "/_api/collection", new JsonObject { ["name"] = "a" })).Status);
        Assert.Equal(200, (await coordinator.SendAsync(HttpMethod.Post, "/_api/collection", new JsonObject { ["name"] = "b", ["distributeShardsLike"] = "a" })).Status);

        var problem = Assert.IsType<TestLeftoversException>(Assert.Single(await scope.EndAsync(TestOutcome.Passed, null)));

        Assert.Equal(["collection _system/a", "collection _system/b"], problem.Leftovers);
        Assert.Empty(await (await BeginAsync("later")).EndAsync(TestOutcome.Passed, null));
    }

    [Fact]
    [Slow]
    public async Task The_bundle_of_a_crash_contains_metrics_and_agency_changes()
    {
        var test = new FakeTest("breaks");
        var scope = await _run.BeginAsync(test, typeof(object), [_fixture], []);
        await _fixture.Agency.SetAsync("arango/Testing/broken", "soon");
        await _fixture.Coordinators[0].QueryAsync("RETURN 'lost'");
        await _fixture.DbServers[0].Instance.SignalAsync(ProcessSignal.Kill);
        var crash = await Assert.ThrowsAsync<InstanceCrashedException>(() => _fixture.Topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)));

        Assert.Empty(await scope.EndAsync(TestOutcome.Failed, crash));

        using var bundle = ZipFile.OpenRead(test.Attachments["failure-bundle"]);
        Assert.Contains(AgencyDump.Parse(Read("agency.txt")).Servers, server => server.Id == _fixture.DbServers[1].Id);
        Assert.Contains("coordinator-1\narangodb_", Read("metrics.txt"), StringComparison.Ordinal);
        Assert.Contains("Testing/broken", Read("agency-changes.txt"), StringComparison.Ordinal);
        Assert.Matches(@"(?m)^coordinator-1\n(.+\n)*[0-9:.]{12} POST /_db/_system/_api/cursor", Read("api-calls.txt"));
        Assert.Matches(@"(?m)^coordinator-1\n(.+\n)*[0-9:.]{12} \[_system\] RETURN 'lost'", Read("aql-queries.txt"));

        string Read(string name)
        {
            using var reader = new StreamReader(bundle.GetEntry(name)!.Open());
            return reader.ReadToEnd();
        }
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Emulator)]
    public async Task Without_failure_points_the_error_says_how_to_enable_them()
    {
        var scope = await BeginAsync("asks");
        var points = (IFailurePoints)scope.Resolve(typeof(IFailurePoints));

        Assert.False(await points.AreAvailableAsync());
        var error = await Assert.ThrowsAsync<FailurePointException>(() => points.SetAsync(_fixture.DbServers[0], "Some::where"));

        Assert.Contains($"dbserver-1 runs {Arangod.Emulator()}, a build without its debug interface", error.Message, StringComparison.Ordinal);
        Assert.Contains("emulator.failure-tests=true", error.Message, StringComparison.Ordinal);
        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));
    }

    private Task<TestScope> BeginAsync(string name, Type? testClass = null) => _run.BeginAsync(new FakeTest(name), testClass ?? typeof(object), [_fixture], []);

#pragma warning disable CS9113 // Only the types of the constructor parameters matter.
    private sealed class AsksForDatabase(TestDatabase database);

    private sealed class AsksForDatabaseAndFaults(TestDatabase database, IFaults faults);
#pragma warning restore CS9113

    private sealed class Cluster(string root) : ClusterFixture
    {
        public Task BeginAsync() => ((ITopologyFixture)this).StartAsync();

        public Task EndAsync() => ((ITopologyFixture)this).StopAsync();

        protected override ClusterSpec Configure(ClusterSpec spec) => Lab.Cluster with
        {
            Agents = 1,
            Coordinators = 2,
            ResetData = false,
            Options = Lab.TestedArangod.IsEmulator ? StartupOptions.None.With("emulator.failure-tests", "false") : StartupOptions.None,
        };

        protected override void ConfigureServices(IServiceCollection services) => services.Configure<ArmadilloOptions>(o => o.RootDirectory = root);
    }
}
