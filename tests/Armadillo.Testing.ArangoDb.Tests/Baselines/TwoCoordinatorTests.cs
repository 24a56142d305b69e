using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.ArangoDb.Tests.Baselines;

[Slow]
public sealed class TwoCoordinatorTests(TwoCoordinatorTests.Servers servers) : IClassFixture<TwoCoordinatorTests.Servers>
{
    private const string Begin = """POST /_db/shop/_api/transaction/begin {"collections":{"exclusive":"tickets"},"lockTimeout":5}""";

    private ClusterFixture Fixture => servers.Tests.Fixture;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Every_coordinator_knows_the_users_and_databases_of_the_baseline_whichever_has_changed_them(int changer)
    {
        await RunInPlaceAsync(async () =>
        {
            await AssertBaselineAsync();
            await SendAsync(changer, """POST /_api/database {"name":"other","users":[{"username":"guest"}]}""");
            await SendAsync(changer, "DELETE /_api/database/shop");
            await SendAsync(changer, "DELETE /_api/user/clerk");
            await SendAsync(1, "POST /_admin/auth/reload");
        });

        await RunInPlaceAsync(AssertBaselineAsync);

        Task AssertBaselineAsync() => Task.WhenAll(Fixture.Coordinators.Select(async coordinator =>
        {
            var databases = (await coordinator.GetAsync("/_api/database"))["result"]!.AsArray();
            Assert.Equal(["_system", "shop"], databases.Select(name => $"{name}").Order(StringComparer.Ordinal));
            Assert.NotEmpty(await coordinator.LogInAsync("clerk", "secret"));
            await Assert.ThrowsAsync<ArangoRequestException>(() => coordinator.LogInAsync("guest", ""));
            await coordinator.GetAsync("/_db/shop/_api/collection/tickets");
        }));
    }

    [Fact]
    public async Task Log_levels_and_query_tracking_return_to_the_baseline_on_each_server()
    {
        const string Tracking = "/_db/shop/_api/query/properties";
        const string Levels = "/_admin/log/level";
        var before = "";
        await RunInPlaceAsync(async () =>
        {
            before = await ReadAsync();
            await SendAsync(1, $$"""PUT {{Tracking}} {"maxSlowQueries":3}""");
            await Shop.SendAsync(Fixture.DbServers[0], $$"""PUT {{Levels}} {"backup":"TRACE"}""");
            Assert.NotEqual(before, await ReadAsync());
        });

        await RunInPlaceAsync(async () => Assert.Equal(before, await ReadAsync()));

        async Task<string> ReadAsync() =>
            $"{await Fixture.Coordinators[1].GetAsync(Tracking)} {await Fixture.DbServers[0].GetAsync(Levels)}";
    }

    [Fact]
    public async Task Each_test_gets_the_first_autoincrement_key()
    {
        await RunInPlaceAsync(TakeTicketAsync);
        await RunInPlaceAsync(TakeTicketAsync);

        async Task TakeTicketAsync() => Assert.Equal("1", $"{(await SendAsync(1, "POST /_db/shop/_api/document/tickets {}"))["_key"]}");
    }

    [Fact]
    public async Task A_transaction_of_the_second_coordinator_delays_the_idle_wait_and_is_aborted_by_the_reset()
    {
        await RunInPlaceAsync(async () =>
        {
            var begun = await SendAsync(1, Begin);

            var error = await Assert.ThrowsAnyAsync<TimeoutException>(() => Fixture.WaitUntilIdleAsync(TimeSpan.FromMilliseconds(1)));

            Assert.Contains($"transaction {begun["result"]!["id"]} is open", error.Message, StringComparison.Ordinal);
        });

        await RunInPlaceAsync(() => SendAsync(0, Begin));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public Task A_coordinator_that_is_down_does_not_block_the_idle_wait(int index, bool isSuspended) => RunInPlaceAsync(async () =>
    {
        await (isSuspended ? Fixture.Coordinators[index].SuspendAsync() : Fixture.Coordinators[index].KillAsync());

        await Fixture.WaitUntilIdleAsync();
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_coordinator_that_the_fixture_has_killed_does_not_block_the_cleanup(bool resetsData)
    {
        await using var tests = new TestSeries<WithKilledCoordinator>(() => new(resetsData));
        Topology? first = null;

        await tests.RunAsync(async () =>
        {
            first = tests.Fixture.Topology;
            await tests.Fixture.Coordinators[1].InsertAsync("orders", new JsonObject());
        });

        await tests.RunAsync(async () =>
        {
            Assert.Same(first, tests.Fixture.Topology);
            Assert.Equal(resetsData ? 0 : 1, (await tests.Fixture.Coordinators[1].QueryAsync("FOR o IN orders RETURN o")).Count);
        });
    }

    private static ClusterSpec WithTwoCoordinators(ClusterSpec spec) =>
        spec with { Arangod = Lab.TestedArangod, Agents = 1, Coordinators = 2 };

    private async Task RunInPlaceAsync(Func<Task> bodyAsync) =>
        Assert.DoesNotContain("slow reset", await servers.Tests.RunAsync(bodyAsync), StringComparison.Ordinal);

    private Task<JsonNode> SendAsync(int coordinator, string request) => Shop.SendAsync(Fixture.Coordinators[coordinator], request);

    public sealed class Servers : IAsyncLifetime
    {
        internal TestSeries<Seeded> Tests { get; } = new(() => new());

        public Task InitializeAsync() => Task.CompletedTask;

        public Task DisposeAsync() => Tests.DisposeAsync().AsTask();
    }

    internal sealed class Seeded : ClusterFixture
    {
        protected override ClusterSpec Configure(ClusterSpec spec) => WithTwoCoordinators(spec);

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => Shop.SendAllAsync(
            Cluster,
            """POST /_api/database {"name":"shop","users":[{"username":"clerk","passwd":"secret"}]}""",
            """POST /_db/shop/_api/collection {"name":"tickets","keyOptions":{"type":"autoincrement"}}""");
    }

    private sealed class WithKilledCoordinator(bool resetsData) : ClusterFixture
    {
        protected override ClusterSpec Configure(ClusterSpec spec) => WithTwoCoordinators(spec) with { ResetData = resetsData };

        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            await Coordinators[1].CreateCollectionAsync("orders", cancellationToken: cancellationToken);
            await Coordinators[0].KillAsync(cancellationToken);
        }
    }
}
