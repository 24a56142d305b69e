using System.Net;
using System.Runtime.Versioning;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Tests.Migrations;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Events;
using Armadillo.Testing.RequestFailures;
using Armadillo.Testing.Standby;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.ArangoDb.Tests.Fixtures;

/// <summary>What a new user writes first, on fixtures without attributes.</summary>
public sealed class PlainFixtureTests
{
    [Fact]
    public async Task The_own_clients_hit_a_point_although_the_addresses_are_direct()
    {
        await using var tests = new TestSeries<WithPreferredPort>(() => new());

        var output = await tests.RunAsync(async () =>
        {
            var (server, database) = (tests.Fixture.Server, tests.Fixture.MainDatabase);
            await database.FailurePoints.SetAsync(Requests.Any, ArangoErrors.Unavailable.Times(4));

            using var request = new HttpRequestMessage(HttpMethod.Get, "_api/collection");
            Assert.Equal(HttpStatusCode.ServiceUnavailable, (await Task.Run(() => database.HttpClient.Send(request))).StatusCode);
            await Assert.ThrowsAsync<ArangoRequestException>(() => database.QueryAsync("RETURN 1"));
            await Assert.ThrowsAsync<ArangoRequestException>(() => server.QueryAsync("RETURN 1"));
            Assert.Equal(HttpStatusCode.ServiceUnavailable, (await server.HttpClient.GetAsync("/_api/collection")).StatusCode);
            Assert.Equal(server.Endpoint, server.ClientEndpoint);
        });

        Assert.Contains("Only the library's own clients can hit this point", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Work_of_no_test_must_name_its_database_while_a_test_has_one()
    {
        await using var tests = new TestSeries<OneServer>(() => new());

        await tests.RunFailingAsync<TestDatabase>(async _ =>
        {
            var server = tests.Fixture.Server;
            var failure = await Assert.ThrowsAsync<ArgumentException>(() => QueryWithoutContextAsync(server));
            Assert.Contains("belongs to no test", failure.Message, StringComparison.Ordinal);
        });

        await tests.RunAsync(() => QueryWithoutContextAsync(tests.Fixture.Server));

        static Task QueryWithoutContextAsync(ArangoServer server)
        {
            using var separate = ExecutionContext.SuppressFlow();
            return Task.Run(() => server.QueryAsync("RETURN 1"));
        }
    }

    [Fact]
    public async Task Without_an_adapter_the_first_point_warns_that_it_reaches_the_next_test()
    {
        await using var single = new OneServer();

        await single.FailurePoints.SetAsync(Requests.Writing("orders"), ArangoErrors.WriteConflict);
        await single.FailurePoints.SetAsync(Requests.Writing("payments"), ArangoErrors.WriteConflict);

        var warning = Assert.Single(single.Topology.Events.Events.OfType<Note>(), note => note.IsWarning);
        Assert.Matches("reaches the next test.*ArmadilloTestFramework", warning.Text);
    }

    [Fact]
    [Slow]
    public async Task A_driver_hits_a_point_at_a_discovered_endpoint_and_is_recorded_without_an_attribute()
    {
        await using var tests = new TestSeries<Cluster>(() => new());
        var cluster = tests.Fixture;

        await tests.RunAsync(async () =>
        {
            var advertised = (await cluster.Coordinators[0].GetAsync("/_api/cluster/endpoints"))["endpoints"]![0]!["endpoint"];
            var address = new Uri($"{advertised}").Authority;
            await cluster.FailurePoints.SetAsync(Requests.Any, ArangoErrors.Unavailable.Once());
            using var driver = new HttpClient(new SocketsHttpHandler { UseProxy = false });

            Assert.Equal(HttpStatusCode.ServiceUnavailable, (await driver.GetAsync($"http://{address}/_api/collection")).StatusCode);
            var recording = await cluster.RecordRequestsAsync(() => driver.GetAsync($"http://{address}/_api/collection"));
            recording.AssertExactly(1, Requests.Any);
            Assert.Equal(cluster.Coordinators.Select(server => server.ClientEndpoint), cluster.MainDatabase.Endpoints);
            Assert.Contains(address, cluster.MainDatabase.Endpoints.Select(endpoint => endpoint.Authority));
            Assert.All(cluster.Servers, server => Assert.Equal(server.Endpoint, server.Instance.PeerEndpoint));
        });
    }

    [Fact]
    [Slow]
    public async Task The_client_of_an_agency_hits_a_point_and_is_recorded()
    {
        await using var tests = new TestSeries<AgencyFixture>(() => new() { InitialSpec = Lab.Agency });
        AgencyPath owner = "locks/printer";

        await tests.RunAsync(async () =>
        {
            await tests.Fixture.FailurePoints.SetAsync(Requests.Writing("locks/*"), ArangoErrors.WriteConflict.AfterSkipping(1).Once());

            Assert.True(await tests.Fixture.Agency.WriteAsync([owner.Set("ann")], [owner.IsAbsent()]));
            Assert.True(await tests.Fixture.Agency.WriteAsync([owner.Set("bob")]));
            Assert.False(await tests.Fixture.Agency.WriteAsync([owner.Set("eve")], [owner.Is("bob")]));
            var recording = await tests.Fixture.RecordRequestsAsync(() => tests.Fixture.Agency.WriteAsync([owner.Delete()]));
            recording.AssertExactly(1, Requests.Writing("locks/*"));
        });
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Emulator)]
    public async Task A_release_build_can_be_crashed_and_the_wait_after_a_kill_names_the_call()
    {
        var spec = Lab.SingleServer with { Options = StartupOptions.None.With("emulator.failure-tests", "false") };
        await using var lab = new Lab();
        await using var single = await lab.Starter.StartAsync(spec);

        Assert.Equal(ProcessSignal.Kill, (await single.FailurePoints.CrashAsync(single.Server)).Exit.Signal);

        await single.Server.RestartAsync();
        using var expected = single.Topology.CrashReports.Expect(single.Server);
        await single.Server.KillAsync();
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => expected.WaitAsync());
        Assert.Contains("SignalAsync(ProcessSignal.Kill)", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task Collections_that_take_no_keys_are_loaded_and_reset_in_place()
    {
        using var folder = new DataFolder
        {
            ["orders.structure.json"] = """{"numberOfShards":2,"shardKeys":["shop"]}""",
            ["orders.json"] = """[{"_key":"a","shop":"north"},{"shop":"south"}]""",
            ["events.structure.json"] = """{"keyOptions":{"allowUserKeys":false}}""",
            ["events.json"] = """[{},{"_key":"a"}]""",
        };
        var spec = Lab.Cluster with { Agents = 1, FastFailover = false, Migrations = [folder.Migration] };
        await using var tests = new TestSeries<ClusterFixture>(() => new() { InitialSpec = spec });
        Topology? first = null;

        await tests.RunAsync(RemoveAllAsync);
        await tests.RunAsync(RemoveAllAsync);

        async Task RemoveAllAsync()
        {
            Assert.Same(first ??= tests.Fixture.Topology, tests.Fixture.Topology);
            foreach (var name in (string[])["orders", "events"])
            {
                var removed = await tests.Fixture.MainDatabase.QueryAsync($"FOR d IN {name} REMOVE d IN {name} RETURN OLD._key == 'a'");
                Assert.Equal([false, true], removed.Select(hasKey => (bool)hasKey!).Order());
            }
        }
    }

    [Theory]
    [InlineData("test class")]
    [InlineData("property")]
    [InlineData("setting")]
    public async Task Connections_are_observed_on_request_of(string source)
    {
        await using var tests = new TestSeries<OneServer>(() => source switch
        {
            "test class" => new OfObservingClass(),
            "property" => new() { ObserveConnections = true },
            _ => new() { Settings = { ["Lifecycle:ObserveConnections"] = "true" } },
        });

        await tests.RunAsync(() => Assert.True(tests.Fixture.Topology.Plan.Spec is { ObservesConnections: true, AllowLinkFaults: true }));
    }

    [Fact]
    [Slow]
    [Trait(Needs.Trait, Needs.Emulator)]
    [SupportedOSPlatform("linux")]
    public async Task Servers_with_a_link_for_clients_are_reused_by_the_next_run()
    {
        try
        {
            foreach (var isReused in (bool[])[false, true])
            {
                await using var tests = new TestSeries<WarmCluster>(() => new());
                await tests.RunAsync(async () =>
                {
                    var coordinator = tests.Fixture.Coordinators[0];
                    Assert.Equal(isReused, tests.Fixture.Topology.Plan.IsContinued);
                    Assert.NotEqual(coordinator.Endpoint, coordinator.ClientEndpoint);
                    Assert.Single(await coordinator.Database.QueryAsync("RETURN 1"));
                });
            }
        }
        finally
        {
            foreach (var entry in WarmEntry.List().Where(entry => entry.Fixture == typeof(WarmCluster).FullName).ToList())
            {
                entry.End();
                await entry.WaitUntilEndedAsync();
            }
        }
    }

    [Fact]
    public void A_response_may_be_deeper_than_its_deepest_document() =>
        Assert.NotNull(new ArangoResponse(201, new string('[', 70) + new string(']', 70), null).Json);

    [ObserveConnections]
    internal sealed record ObservingClass(OfObservingClass Fixture);

    internal sealed class OfObservingClass : OneServer;

    internal class OneServer : SingleServerFixture
    {
        public Dictionary<string, string?> Settings { get; } = [];

        protected override SingleServerSpec Configure(SingleServerSpec spec) => spec with { Arangod = Lab.TestedArangod };

        protected override void ConfigureServices(IServiceCollection services) =>
            services.AddArmadilloConfiguration(new ConfigurationBuilder().AddInMemoryCollection(Settings).Build(), "the test");
    }

    /// <summary>A port that the user has chosen gets no link.</summary>
    internal sealed class WithPreferredPort : OneServer
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) => base.Configure(spec) with
        {
            Adjust = topology =>
                topology.ReplaceInstances(server => server with { Ports = [server.Ports[0] with { PreferredNumber = 28529 }] }),
        };
    }

    internal sealed class Cluster : ClusterFixture
    {
        protected override ClusterSpec Configure(ClusterSpec spec) =>
            spec with { Arangod = Lab.TestedArangod, Agents = 1, Coordinators = 2 };
    }

    internal sealed class WarmCluster : ClusterFixture
    {
        protected override ClusterSpec Configure(ClusterSpec spec) => spec with { Arangod = Lab.TestedArangod, Agents = 1 };

        protected override void ConfigureServices(IServiceCollection services) => services.Configure<TestOptions>(
            options => (options.KeepWarm, options.IsCi, options.ReservedMemoryPerInstance) = (TimeSpan.FromMinutes(2), false, 1));
    }
}
