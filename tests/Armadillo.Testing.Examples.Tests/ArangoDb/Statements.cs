using System.Text.Json.Nodes;
using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;

namespace Examples.ArangoDb.Statements;

public sealed class ExampleCluster : ClusterFixture
{
    protected override ClusterSpec Configure(ClusterSpec spec) => spec with { Agents = 3, DbServers = 3, RotatableJwtSecret = true };
}

public sealed class StatementTests(ArangoCluster cluster, IAgency agency) : IClassFixture<ExampleCluster>
{
    [Fact]
    public async Task Waits_end_when_their_conditions_hold()
    {
        await cluster.Coordinators[0].CreateCollectionAsync("orders", new JsonObject { ["numberOfShards"] = 3 });

        #region docs/servers/cluster.md
        ArangoServer server = cluster.DbServers[0];
        Condition joined = server.Instance.NewLogLine("is ready for business");    // from now on
        await server.RestartAsync();
        await cluster.Topology.WaitAsync(joined, server, TimeSpan.FromSeconds(30));

        await agency.WaitForAsync(AgencyPath.Current / "Collections", value => value is not null);

        await cluster.Topology.WaitAsync(
            Condition.When(
                "orders has three shards",
                async (_, token) => ((await cluster.GetShardsAsync("orders", cancellationToken: token)).Count == 3, "counted")),
            TimeSpan.FromSeconds(30));
        #endregion

        Assert.Equal(InstanceState.Running, server.State);
        await DeleteAsync("/_api/collection/orders");
    }

    [Fact]
    public async Task A_user_logs_in_after_the_secret_has_changed()
    {
        var user = new JsonObject { ["user"] = "ada", ["passwd"] = "password" };
        await cluster.Coordinators[0].SendAsync(HttpMethod.Post, "/_api/user", user);

        string old = cluster.Token!;
        await using (await cluster.RotateJwtSecretAsync())      // needs RotatableJwtSecret = true in the spec
        {
            // The servers accept tokens of both secrets; cluster.Token is a new one.
        }

        string token = await cluster.Coordinators[0].LogInAsync("ada", "password");

        Assert.NotEqual(old, cluster.Token);
        Assert.NotEmpty(token);
        await DeleteAsync("/_api/user/ada");
    }

    [Fact]
    public async Task A_reader_cannot_write_and_an_expired_token_is_refused()
    {
        #region docs/servers/cluster.md
        TestDatabase reader = await cluster.CreateUserAsync(ArangoAccess.ReadOnly);      // the database with a new login
        string expired = cluster.CreateToken(reader.User, TimeSpan.FromMinutes(-1));
        #endregion

        await Assert.ThrowsAsync<ArangoRequestException>(() => reader.CreateCollectionAsync("orders"));
        reader.HttpClient.DefaultRequestHeaders.Authorization = new("bearer", expired);
        Assert.Equal(401, (await reader.SendAsync(HttpMethod.Get, "_api/collection")).Status);
    }

    [Fact]
    public async Task The_agency_applies_each_kind_of_transaction()
    {
        #region docs/servers/cluster.md
        var counter = AgencyPath.Root / "arango/Testing/counter";
        var members = AgencyPath.Root / "arango/Testing/members";

        bool applied = await agency.WriteAsync([counter.Increment(), members.Push("a")], [members.Lacks("a")]);
        JsonNode? value = await agency.UpdateAsync(counter, old => (old?.GetValue<int>() ?? 0) * 2);      // compare-and-swap
        JsonNode? heartbeats = await agency.Transient.ReadAsync("arango/Sync/ServerStates");              // the leader's volatile store

        // Writes and reads atomically.
        AgencyTransactionResult both = await agency.TransactAsync([counter.Set(1)], [counter.Is(2)], [counter]);

        // Sends several transactions in one request.
        IReadOnlyList<bool> each = await agency.TransactAsync([new([counter.Set(1)]), new([counter.Set(2)], counter.Is(1))]);
        #endregion

        Assert.True(applied);
        Assert.Equal(2, (int?)value);
        Assert.True(both.IsApplied);
        Assert.Equal([true, true], each);
    }

    [Fact]
    public async Task A_watch_begins_with_the_current_value()
    {
        var output = new EndingOutput();

        var end = await Assert.ThrowsAsync<EndOfStreamException>(async () =>
        {
            await agency.WaitForAsync(AgencyPath.Plan / "DBServers", servers => servers?.AsObject().Count == 3);

            // Yields the value, then each change of it.
            await foreach (AgencyChange change in agency.WatchAsync(AgencyPath.Supervision / "Health"))
            {
                output.WriteLine($"{change.Previous} became {change.Value}");
            }
        });

        Assert.Contains(" became ", end.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_dumps_differ_by_a_new_collection()
    {
        using var output = new StringWriter();

        AgencyDump before = await agency.DumpAsync();
        await cluster.Coordinators[0].CreateCollectionAsync("orders");
        output.WriteLine(before.CompareWith(await agency.DumpAsync()).ToString());

        Assert.Contains("+ orders: {", output.ToString(), StringComparison.Ordinal);
        await DeleteAsync("/_api/collection/orders");
    }

    [Fact]
    public async Task A_resumed_server_reports_its_figures()
    {
        ArangoServer server = cluster.DbServers[0];
        await server.SuspendAsync();
        await server.ResumeAsync();

        IReadOnlyDictionary<string, double> metrics = await server.GetMetricsAsync();
        ProcessUsage? usage = await server.Instance.MeasureAsync();

        Assert.NotEmpty(metrics);
        Assert.True(usage?.MemoryBytes > 0);
    }

    [Fact]
    public async Task An_added_server_joins_and_leaves()
    {
        ArangoServer added = await cluster.AddDbServerAsync();          // otherwise removed after the test
        long rebootId = await cluster.IncrementRebootIdAsync(added);
        await cluster.RemoveServerAsync(added);                         // stops it, and waits until it is FAILED

        Assert.True(rebootId > 1);
        Assert.DoesNotContain(await cluster.GetRegistrationsAsync(), server => server.Id == added.Id);
    }

    [Fact]
    public async Task A_server_in_maintenance_gets_other_options()
    {
        #region docs/servers/cluster.md
        ArangoServer server = cluster.DbServers[0];
        await using var maintenance = await cluster.StartMaintenanceAsync(server);      // the supervision does not replace it
        await using var options = await cluster.RestartWithAsync(server, StartupOptions.None.With("http.keep-alive-timeout", "17"));
        await using var level = await cluster.SetLogLevelAsync("requests", ArangoLogLevel.Debug, server);
        #endregion

        Assert.Contains("--http.keep-alive-timeout=17", server.Instance.Plan.Arguments);
        Assert.Equal("DEBUG", (string?)(await server.GetAsync("/_admin/log/level"))["requests"]);
    }

    [Fact]
    public async Task The_agency_names_its_leader_and_reserves_ids()
    {
        ArangoServer leader = await agency.WaitForLeaderAsync();
        AgentConfig config = await agency.GetConfigAsync(leader);
        long firstId = await agency.ReserveIdsAsync(10);

        await agency.ConfigureAsync(gracePeriod: TimeSpan.FromMinutes(1));      // undone after the test

        Assert.True(config.Term > 0);
        Assert.True(await agency.ReserveIdsAsync() >= firstId + 10);
        Assert.Equal(60, (double?)(await leader.GetAsync("/_api/agency/config"))["configuration"]!["supervision grace period"]);
    }

    private async Task DeleteAsync(string path) => await cluster.Coordinators[0].SendAsync(HttpMethod.Delete, path);

    /// <summary>Ends a loop that is otherwise endless, at its first line.</summary>
    private sealed class EndingOutput : StringWriter
    {
        public override void WriteLine(string? value) => throw new EndOfStreamException(value);
    }
}
