using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Baselines;
using Armadillo.Testing.ArangoDb.Idle;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Idle;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.ArangoDb.Tests.Baselines;

public sealed class ResetTests
{
    private const string Orders = "/_db/shop/_api/document/orders";

    [Fact]
    [Slow]
    public async Task Edited_documents_and_a_killed_single_server_leave_nothing_for_the_next_test()
    {
        await using var tests = new TestSeries<Shop.OnSingleServer>(() => new());
        var fixture = tests.Fixture;

        var output = await tests.RunAsync(async () =>
        {
            await EditOrdersAsync(fixture.Running);
            await fixture.Server.KillAsync();
        });

        Assert.DoesNotContain("slow reset", output, StringComparison.Ordinal);
        await tests.RunAsync(() => AssertSeededOrdersAsync(fixture.Server));
    }

    [Fact]
    [Slow]
    public async Task Edited_documents_and_a_killed_database_server_leave_nothing_for_the_next_test()
    {
        await using var tests = new TestSeries<ClusterWithExclusion>(() => new());
        var fixture = tests.Fixture;
        Topology? first = null;

        await tests.RunAsync(async () =>
        {
            first = fixture.Topology;
            await EditOrdersAsync(fixture.Cluster);
            await fixture.DbServers[0].KillAsync();
        });

        await tests.RunAsync(async () =>
        {
            Assert.Same(first, fixture.Topology);
            Assert.All(await fixture.Cluster.GetAllShardsAsync(default), shard => Assert.True(shard.IsInSync, shard.ToString()));
            await AssertSeededOrdersAsync(fixture.Coordinators[0]);
            await Shop.SendAsync(fixture.Cluster, "DELETE /_api/database/shop");
        });

        await tests.RunAsync(async () =>
        {
            Assert.NotSame(first, fixture.Topology);
            await AssertSeededOrdersAsync(fixture.Coordinators[0]);
        });
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Emulator)]
    public async Task A_server_that_refuses_to_restore_a_user_takes_the_slow_path()
    {
        await using var tests = new TestSeries<Shop.Small>(() => new());

        var output = await tests.RunAsync(async () =>
        {
            await Shop.SendAsync(tests.Fixture.Running, """PATCH /_api/user/clerk {"passwd":"other"}""");
            await Shop.SendAsync(tests.Fixture.Running, """PUT /_admin/server/mode {"mode":"readonly"}""");
        });

        Assert.Contains("slow reset of single-1: the server refused to reset user clerk: status 403", output, StringComparison.Ordinal);
        Assert.NotEmpty(await tests.Fixture.Server.LogInAsync("clerk", ""));
    }

    [Fact]
    [Slow]
    public async Task Without_the_reset_a_follower_that_missed_a_write_is_in_sync_before_the_next_test()
    {
        await using var tests = new TestSeries<ClusterWithoutReset>(() => new());
        var fixture = tests.Fixture;

        await tests.RunAsync(async () =>
        {
            await fixture.Cluster.WaitUntilInSyncAsync("locks", "shop");
            await (await fixture.Cluster.GetShardsAsync("locks", "shop"))[0].Followers[0].KillAsync();
            await Shop.SendAsync(fixture.Cluster, "POST /_db/shop/_api/document/locks {}");
            Assert.False((await fixture.Cluster.GetShardsAsync("locks", "shop"))[0].IsInSync);
        });

        Assert.True((await fixture.Cluster.GetShardsAsync("locks", "shop"))[0].IsInSync);
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Emulator)]
    [Slow]
    public async Task A_test_that_changes_nothing_costs_no_request_about_a_collection_and_a_filled_one_is_truncated()
    {
        await using var tests = new TestSeries<Unverified>(() => new());
        var fixture = tests.Fixture;
        await tests.RunAsync(() => EditOrdersAsync(fixture.Running));

        // That reset has read the definitions only before its own writes, so the next one reads them again.
        await tests.RunAsync(static () => { });
        var before = await ListRequestsAsync();

        await tests.RunAsync(static () => { });

        var after = await ListRequestsAsync();
        Assert.Equal(before.Count(IsAboutCollection), after.Count(IsAboutCollection));
        Assert.InRange(after.Count - before.Count, 2, 21);

        const string Fill = """POST /_db/shop/_api/cursor {"query":"FOR n IN 1..150 INSERT {} INTO locks"}""";
        await tests.RunAsync(() => Shop.SendAsync(fixture.Running, Fill));

        var requests = await ListRequestsAsync();
        Assert.Single(requests, path => path.Contains("/locks/truncate", StringComparison.Ordinal));
        Assert.Equal(after.Count(IsChecksumOfLocks), requests.Count(IsChecksumOfLocks));

        static bool IsChecksumOfLocks(string path) => path.Contains("/locks/checksum", StringComparison.Ordinal);

        static bool IsAboutCollection(string path) => path.Contains("_api/collection", StringComparison.Ordinal);

        async Task<List<string>> ListRequestsAsync()
        {
            var response = await fixture.Server.GetAsync("/_admin/server/api-calls");
            var paths = response["result"]!["calls"]!.AsArray().Select(call => $"{call!["path"]}");

            // The health checks come from a timer.
            return [.. paths.Where(path => path is not ("/_api/version" or "/_admin/server/role"))];
        }
    }

    [Fact]
    [Slow]
    public async Task Without_the_reset_documents_stay()
    {
        await using var tests = new TestSeries<WithoutReset>(() => new());

        await tests.RunAsync(() => Shop.SendAsync(tests.Fixture.Running, $$"""POST {{Orders}} {"_key":"stays"}"""));

        await tests.RunAsync(() => Shop.SendAsync(tests.Fixture.Running, $"GET {Orders}/stays"));
    }

    [Fact]
    public async Task Excluded_collections_keep_their_documents_even_if_they_come_later()
    {
        await using var tests = new TestSeries<WithExclusions>(() => new());
        var fixture = tests.Fixture;

        var output = await tests.RunAsync(async () =>
        {
            await EditOrdersAsync(fixture.Running);
            await Shop.SendAsync(fixture.Running, """POST /_db/shop/_api/document/locks {"_key":"held"}""");
            await Shop.SendAsync(fixture.Running, """POST /_api/database {"name":"jobs"}""");
            await Shop.SendAsync(fixture.Running, """POST /_db/jobs/_api/collection {"name":"queue"}""");
            await Shop.SendAsync(fixture.Running, """POST /_db/jobs/_api/document/queue {"_key":"due"}""");
        });

        Assert.DoesNotContain("ExcludeFromReset has", output, StringComparison.Ordinal);
        await AssertSeededOrdersAsync(fixture.Server);
        await Shop.SendAsync(fixture.Running, "GET /_db/shop/_api/document/locks/held");
        await Shop.SendAsync(fixture.Running, "GET /_db/jobs/_api/document/queue/due");

        output = await tests.RunAsync(() => Shop.SendAsync(fixture.Running, "DELETE /_api/database/shop"));

        Assert.Contains("the test dropped database shop, whose collection locks is excluded", output, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task Excluded_keys_of_an_agency_stay()
    {
        await using var tests = new TestSeries<AgencyWithExclusions>(() => new());

        await tests.RunAsync(() => tests.Fixture.Agency.SetAsync("service", JsonNode.Parse("""{"locks":{"a":1},"other":2}""")));

        Assert.Equal("""{"locks":{"a":1}}""", (await tests.Fixture.Agency.ReadAsync("service"))!.ToJsonString());
    }

    [Fact]
    public async Task What_is_created_while_an_application_runs_is_emptied_and_kept()
    {
        await using var tests = new TestSeries<WithApplication>(() => new());
        const string Index = """POST /_db/late/_api/index?collection=events {"type":"persistent","fields":["at"],"name":"at"}""";

        var output = await tests.RunAsync(async () =>
        {
            await Shop.SendAsync(tests.Fixture.Running, """POST /_api/database {"name":"late"}""");
            await Shop.SendAsync(tests.Fixture.Running, """PUT /_api/user/root/database/late {"grant":"rw"}""");
            await Shop.SendAsync(tests.Fixture.Running, """PATCH /_api/user/root {"extra":{"restored":"as a whole"}}""");
            await Shop.SendAsync(tests.Fixture.Running, """POST /_db/late/_api/collection {"name":"events"}""");
            await Shop.SendAsync(tests.Fixture.Running, """POST /_db/late/_api/document/events {"at":1}""");
        });
        await tests.RunAsync(() => Shop.SendAsync(tests.Fixture.Running, Index));

        Assert.Contains("emptied and kept for the application: database late, collection late.events", output, StringComparison.Ordinal);
        Assert.Equal(0, (int)(await Shop.SendAsync(tests.Fixture.Running, "GET /_db/late/_api/collection/events/count"))["count"]!);
        Assert.False((bool)(await Shop.SendAsync(tests.Fixture.Running, Index))["isNewlyCreated"]!);
        var grant = await Shop.SendAsync(tests.Fixture.Running, "GET /_api/user/root/database/late?configured=true");
        Assert.Equal("rw", $"{grant["result"]}");
    }

    [Fact]
    public async Task An_open_transaction_keeps_the_system_from_being_idle_and_ends_with_its_test_as_a_running_query_does()
    {
        await using var tests = new TestSeries<Unverified>(() => new());
        var fixture = tests.Fixture;

        var output = await tests.RunAsync(async () =>
        {
            var begun = await Shop.SendAsync(
                fixture.Running, """POST /_db/shop/_api/transaction/begin {"collections":{"write":"orders"}}""");

            var error = await Assert.ThrowsAnyAsync<TimeoutException>(() => fixture.WaitUntilIdleAsync(TimeSpan.FromMilliseconds(1)));

            Assert.Contains($"transaction {begun["result"]!["id"]} is open", error.Message, StringComparison.Ordinal);
            await Shop.LeaveQueryAsync(fixture.Running, number: 1);
        });

        Assert.Contains("open transactions aborted on single-1: 1", output, StringComparison.Ordinal);
        Assert.Contains("running queries killed on single-1: 1", output, StringComparison.Ordinal);
        await tests.RunAsync(() => fixture.WaitUntilIdleAsync());
    }

    [Fact]
    [Slow]
    public async Task The_transaction_of_a_killed_application_does_not_block_the_wait()
    {
        await using var system = new WithWorker();
        await system.StartAsync();
        var arango = system.GetServer<ArangoTopology>();
        await Shop.SeedBasicsAsync(arango);
        await Shop.SendAsync(arango, """POST /_db/shop/_api/transaction/begin {"collections":{"write":"orders"}}""");
        await Assert.ThrowsAsync<WaitTimeoutException>(() => system.WaitUntilIdleAsync(TimeSpan.Zero));

        await system["web"].KillAsync();

        await system.WaitUntilIdleAsync();
    }

    [Fact]
    public async Task The_probe_tells_new_documents_from_writes_to_the_same_one()
    {
        await using var lab = new Lab();
        await using var arango = await lab.Starter.StartAsync(Lab.SingleServer with { ExcludeFromReset = ["locks"] });
        await Shop.SeedBasicsAsync(arango);
        await using var probe = new DataProbe(arango);
        const string Renewal = $$"""PATCH {{Orders}}/1 {"seen":true}""";
        await ReadAfterAsync(Renewal);
        await ReadAfterAsync(Renewal);
        var first = await ReadAfterAsync(Renewal);

        var renewed = await ReadAfterAsync(Renewal);
        var excluded = await ReadAfterAsync("POST /_db/shop/_api/document/locks {}");
        var inserted = await ReadAfterAsync($"POST {Orders} {{}}");

        Assert.Equal(first, renewed);
        Assert.Equal("orders", Assert.Single(renewed, mark => mark.Kind == ActivityMarkKind.Recurring).Exclusion);
        Assert.Empty(excluded.Except(renewed));
        Assert.Contains(inserted.Except(excluded), mark => mark.Kind == ActivityMarkKind.Progress);

        async Task<IReadOnlyList<ActivityMark>> ReadAfterAsync(string request)
        {
            await Shop.SendAsync(arango, request);
            var sample = new ActivitySample();
            await probe.ReadAsync(sample, CancellationToken.None);
            return sample.Marks;
        }
    }

    [Fact]
    public async Task On_an_existing_deployment_what_the_tests_create_is_reset_and_removed_and_the_rest_cannot_be_changed()
    {
        await using var lab = new Lab();
        await using var existing = await lab.Starter.StartAsync(Lab.SingleServer with { Database = "theirs" });
        await existing.Server.CreateCollectionAsync("notes");
        var before = await new DataDump(existing.Server, new KeyCounters(existing), new([])).ReadAsync(CancellationToken.None);
        await using (var tests = new TestSeries<OnDeployment>(() => new(existing.Server.GetAddressWithLogin())))
        {
            for (var round = 0; round < 2; round++)
            {
                Assert.Equal("", await tests.RunAsync(async () =>
                {
                    var server = tests.Fixture.Server;
                    await server.CreateCollectionAsync("notes");
                    Assert.Equal(202, await SendAsync(HttpMethod.Post, "/_api/document/notes", "{}"));
                    Assert.Single(await server.Database.QueryAsync("FOR n IN notes RETURN n"));
                    const string WithUser = """{"name":"mine","users":[{"username":"ann"}]}""";
                    Assert.Equal(201, await SendAsync(HttpMethod.Post, "/_api/database", WithUser));
                    Assert.Equal(201, await SendAsync(HttpMethod.Post, "/_api/user", """{"user":"bob"}"""));

                    Assert.Equal(403, await SendAsync(HttpMethod.Post, "/_db/theirs/_api/collection", """{"name":"notes"}"""));
                    Assert.Equal(403, await SendAsync(HttpMethod.Delete, "/_api/database/theirs", "{}"));
                    Assert.Equal(403, await SendAsync(HttpMethod.Patch, "/_api/user/root", """{"active":false}"""));
                    using var application = new HttpClient { BaseAddress = server.ClientEndpoint };
                    application.DefaultRequestHeaders.Authorization = server.Database.HttpClient.DefaultRequestHeaders.Authorization;
                    Assert.Equal(401, (int)(await application.GetAsync(new Uri("/_api/collection", UriKind.Relative))).StatusCode);

                    async Task<int> SendAsync(HttpMethod method, string path, string body) =>
                        (await server.SendAsync(method, path, JsonNode.Parse(body))).Status;
                }));
            }
        }

        Assert.Equal(before, await new DataDump(existing.Server, new KeyCounters(existing), new([])).ReadAsync(CancellationToken.None));
    }

    private static async Task EditOrdersAsync(ArangoTopology arango)
    {
        await Shop.SendAsync(arango, $$"""PATCH {{Orders}} [{"_key":"1","paid":true},{"_key":"2","paid":true}]""");
        await Shop.SendAsync(arango, $"DELETE {Orders}/3");
        await Shop.SendAsync(arango, $$"""POST {{Orders}} {"_key":"5"}""");
    }

    private static async Task AssertSeededOrdersAsync(ArangoServer server)
    {
        var orders = await server.QueryAsync("FOR o IN orders SORT o._key RETURN [o._key, o.paid]", database: "shop");
        Assert.Equal("""[["1",null],["2",null],["3",null],["4",null]]""", orders.ToJsonString());
    }

    private sealed class WithWorker() : SystemFixture(Lab.SingleServer, new ServerSpec("sleep", "1000") { Name = "web" });

    private sealed class Unverified : Shop.OnSingleServer
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(o => o.VerifyReset = false);
    }

    private sealed class WithoutReset : Shop.BasicsOnSingleServer
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) => Lab.SingleServer with { ResetData = false };
    }

    private sealed class ClusterWithoutReset : Shop.BasicsOnCluster
    {
        protected override ClusterSpec Configure(ClusterSpec spec) => base.Configure(spec) with { ResetData = false };
    }

    private sealed class ClusterWithExclusion : Shop.OnCluster
    {
        protected override ClusterSpec Configure(ClusterSpec spec) => base.Configure(spec) with { ExcludeFromReset = ["locks"] };
    }

    private sealed class WithExclusions : Shop.BasicsOnSingleServer
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) =>
            base.Configure(spec) with { ExcludeFromReset = ["LOCK*", "jobs.*"] };
    }

    private sealed class AgencyWithExclusions : AgencyFixture
    {
        protected override AgencySpec Configure(AgencySpec spec) =>
            spec with { Arangod = Lab.TestedArangod, Agents = 1, ExcludeFromReset = ["service/locks"] };
    }

    private sealed class OnDeployment(Uri address) : SingleServerFixture
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) =>
            new() { Arangod = Arangod.FromAddress(address), ResetData = true };
    }

    private sealed class WithApplication() : SystemFixture(
        Lab.SingleServer with { Name = "db", ResetData = true },
        new ServerSpec("sh", "-c", "exec sleep infinity", "{db:url}") { Name = "web", Readiness = Condition.Launched })
    {
        public ArangoTopology Running => GetServer<ArangoTopology>("db");

        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(o => o.VerifyReset = true);
    }
}
