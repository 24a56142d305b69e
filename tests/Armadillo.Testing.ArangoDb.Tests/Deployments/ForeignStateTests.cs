using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Isolation;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Events;

namespace Armadillo.Testing.ArangoDb.Tests.Deployments;

/// <summary>An operator and test runs use one deployment. The runs undo only what they have done themselves.</summary>
[Trait(Needs.Trait, Needs.Emulator)]
public sealed class ForeignStateTests(ForeignStateTests.Deployment shared) : IClassFixture<ForeignStateTests.Deployment>, IAsyncLifetime
{
    private const string Later = "2100-01-01T00:00:00Z";
    private const string Theirs = "removeServer::noRetry";

    private readonly Lab _lab = new();
    private ArangoCluster _run = null!;

    private ArangoCluster Operator => shared.Cluster;

    private ArangoServer Coordinator => Operator.Coordinators[0];

    public async Task InitializeAsync() => _run = await ConnectAsync();

    public async Task DisposeAsync()
    {
        await _run.DisposeAsync();
        await _lab.DisposeAsync();
    }

    [Fact]
    [Slow]
    public async Task Foreign_data_survives_overlapping_and_killed_runs()
    {
        var random = new Random(7);
        var runs = new List<(ArangoCluster Run, TestDatabase Database)>();
        var dumps = new Dictionary<string, string>();
        await using var theirs = await Operator.FailurePoints.SetAsync(Coordinator, Theirs);
        for (var round = 0; round < 3; round++)
        {
            var run = await ConnectAsync();
            runs.Add((run, await TestDatabaseFactory.CreateAsync(run, CancellationToken.None)));
            await run.FailurePoints.SetAsync(ArangoRole.Coordinator, Theirs);

            // It has a similar name, and belongs to the user of the test.
            var name = round == 0 ? $"test_{random.GetHexString(32, lowercase: true)}" : $"{runs[^1].Database.Name}_{random.Next(9)}";
            var users = new JsonArray(new JsonObject { ["username"] = name }, new JsonObject { ["username"] = runs[^1].Database.User });
            await SendAsync(HttpMethod.Post, "/_api/database", new JsonObject { ["name"] = name, ["users"] = users });
            await SendAsync(HttpMethod.Post, $"/_db/{name}/_api/collection", new JsonObject { ["name"] = "notes" });
            dumps[name] = await DumpAsync(name);
        }

        // A killed run never cleans up.
        var killed = runs[random.Next(runs.Count)];
        foreach (var (run, database) in runs.Where(other => other != killed))
        {
            Assert.True((await database.HttpClient.GetAsync(new Uri("_api/collection", UriKind.Relative))).IsSuccessStatusCode);
            await run.TopologyFailurePoints.UndoAsync(CancellationToken.None);
            await TestDatabaseFactory.DeleteAsync(run, database);
            await run.DisposeAsync();
        }

        await (await ConnectAsync()).DisposeAsync();

        var databases = (await Coordinator.GetAsync("/_api/database"))["result"]!.AsArray().Select(name => $"{name}");
        string[] ofRuns = [_run.Coordinators[0].Database.Name, killed.Run.Coordinators[0].Database.Name, killed.Database.Name];
        Assert.Equal(dumps.Keys.Concat(ofRuns).Append("_system").Order(), databases.Order());
        foreach (var (name, dump) in dumps)
        {
            Assert.Equal(dump, await DumpAsync(name));
            await SendAsync(HttpMethod.Delete, $"/_api/database/{name}", null);
        }

        await TestDatabaseFactory.DeleteAsync(killed.Run, killed.Database);
        await killed.Run.DisposeAsync();

        async Task<string> DumpAsync(string name) => $"{await Coordinator.GetAsync($"/_db/{name}/_api/collection/notes/properties")} "
            + $"{await Coordinator.GetAsync($"/_api/user/{name}")} {await Coordinator.GetAsync("/_admin/debug/failat/all")}";
    }

    [Fact]
    public async Task Clearing_all_failure_points_keeps_those_of_others()
    {
        await using var theirs = await Operator.FailurePoints.SetAsync(Coordinator, Theirs);
        var mine = await _run.FailurePoints.SetAsync(ServerSelection.Running, "mine");

        await _run.FailurePoints.ClearAsync();

        Assert.True(mine.IsCleared);
        Assert.Equal([Theirs], await Operator.FailurePoints.ListAsync(Coordinator));
        AssertSaysSo($"failure point {Theirs}");
    }

    [Fact]
    public async Task Disposing_a_cleared_failure_point_keeps_one_of_its_name_that_others_have_set_since()
    {
        var mine = await _run.FailurePoints.SetAsync(ArangoRole.Coordinator, Theirs);
        await _run.FailurePoints.ClearAsync();
        await using var theirs = await Operator.FailurePoints.SetAsync(Coordinator, Theirs);

        await mine.DisposeAsync();

        Assert.Equal([Theirs], await Operator.FailurePoints.ListAsync(Coordinator));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task Maintenance_that_others_have_started_continues(bool isOfCluster, bool isEarlier)
    {
        var server = _run.DbServers[0];
        var path = isOfCluster ? AgencyPath.Supervision / "Maintenance" : AgencyPath.Target / "MaintenanceDBServers" / server.Id!;
        JsonNode theirs = isOfCluster ? JsonValue.Create(Later) : new JsonObject { ["Mode"] = "maintenance", ["Until"] = Later };
        await (await StartAsync()).UndoAsync();
        Assert.Null(await Operator.Agency.ReadAsync(path));
        if (isEarlier)
        {
            await Operator.Agency.SetAsync(path, theirs);
        }

        var change = await StartAsync();
        if (!isEarlier)
        {
            await Operator.Agency.SetAsync(path, theirs);
        }

        await change.UndoAsync();

        var value = await Operator.Agency.ReadAsync(path);
        await Operator.Agency.DeleteAsync(path);
        Assert.True(JsonNode.DeepEquals(theirs, value), $"{value}");
        AssertSaysSo("maintenance mode");

        Task<TemporaryChange> StartAsync() => isOfCluster ? _run.StartMaintenanceAsync() : _run.StartMaintenanceAsync(server);
    }

    [Fact]
    public async Task A_server_that_others_have_cleaned_out_is_not_touched()
    {
        var (server, cleaned) = (_run.DbServers[2], AgencyPath.Target / "CleanedServers");
        await Operator.Agency.WriteAsync([cleaned.Push(server.Id)]);

        var error = await Record.ExceptionAsync(() => _run.CleanOutAsync(server));
        await _run.Changes.UndoAsync(CancellationToken.None);

        Assert.True(await Operator.Agency.WriteAsync([cleaned.Erase(server.Id)], [cleaned.Contains(server.Id)]));
        Assert.IsType<TestSkippedException>(error);
    }

    [Fact]
    public async Task Settings_that_others_have_changed_meanwhile_are_not_put_back()
    {
        var level = await _run.SetLogLevelAsync("agency", ArangoLogLevel.Error, ArangoRole.Coordinator);
        var timing = await _run.Agency.ConfigureAsync(gracePeriod: TimeSpan.FromSeconds(70));
        await Operator.SetLogLevelAsync("agency", ArangoLogLevel.Warning, ArangoRole.Coordinator);
        await Operator.Agency.ConfigureAsync(gracePeriod: TimeSpan.FromSeconds(80));

        await level.UndoAsync();
        await timing.UndoAsync();
        await (await _run.SetLogLevelAsync("agency", ArangoLogLevel.Fatal, ArangoRole.Coordinator)).UndoAsync();
        await (await _run.Agency.ConfigureAsync(gracePeriod: TimeSpan.FromSeconds(90))).UndoAsync();

        Assert.Equal("WARNING", $"{(await Coordinator.GetAsync("/_admin/log/level"))["agency"]}");
        Assert.Equal(80, (double)(await Operator.Agents[0].GetAsync("/_api/agency/config"))["configuration"]!["supervision grace period"]!);
        AssertSaysSo("log level");
    }

    [Fact]
    public async Task What_cannot_be_undone_skips_the_test()
    {
        var address = Coordinator.GetAddressWithLogin();
        await using var withoutAgency = await _lab.Starter.StartAsync(new ClusterSpec { Arangod = Arangod.FromAddress(address) });

        await Assert.ThrowsAsync<TestSkippedException>(() => _run.Agency.ConfigureAsync(delayAddFollower: TimeSpan.FromSeconds(1)));
        await Assert.ThrowsAsync<TestSkippedException>(() => withoutAgency.StartMaintenanceAsync());
        await Assert.ThrowsAsync<InstanceStateException>(() => _run.FailurePoints.CrashAsync(_run.DbServers[0]));
        await Assert.ThrowsAsync<TestSkippedException>(() => _run.RemoveServerAsync(_run.DbServers[0]));
        await Assert.ThrowsAsync<TestSkippedException>(() => _run.RestartOneByOneAsync(ArangoRole.DbServer));

        Assert.Empty(_run.Changes.Describe());
        Assert.Null(await Operator.Agency.ReadAsync(AgencyPath.Supervision / "Maintenance"));
    }

    private void AssertSaysSo(string subject) => Assert.Contains(
        _run.Events.Events.OfType<Note>(),
        note => note.Text.Contains(subject, StringComparison.Ordinal) && note.Text.Contains("left alone", StringComparison.Ordinal));

    private async Task SendAsync(HttpMethod method, string path, JsonNode? body)
    {
        var response = await Coordinator.SendAsync(method, path, body);
        Assert.True(response.IsSuccess, $"{path}: {response}");
    }

    private Task<ArangoCluster> ConnectAsync() => _lab.Starter.StartAsync(new ClusterSpec
    {
        Arangod = Arangod.FromAddress(Coordinator.Endpoint),
        JwtSecretFile = Path.Combine(Operator.Topology.Workspace.Directory, "jwt-secret"),
    });

    public sealed class Deployment : IAsyncLifetime
    {
        private readonly Lab _lab = new();

        public ArangoCluster Cluster { get; private set; } = null!;

        public async Task InitializeAsync()
        {
            var options = StartupOptions.None.With("emulator.failure-tests", "true");
            Cluster = await _lab.Starter.StartAsync(Lab.Cluster with { Agents = 1, DbServers = 3, Options = options });

            // A busy machine delays heartbeats, and only a server that is GOOD can enter maintenance.
            await Cluster.Agency.ConfigureAsync(okThreshold: TimeSpan.FromSeconds(50), gracePeriod: TimeSpan.FromMinutes(1));
            await Cluster.WaitUntilHealthyAsync();
        }

        public async Task DisposeAsync()
        {
            await Cluster.DisposeAsync();
            await _lab.DisposeAsync();
        }
    }
}
