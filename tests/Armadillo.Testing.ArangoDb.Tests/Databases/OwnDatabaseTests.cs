using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Isolation;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.ArangoDb.Tests.Databases;

/// <summary>What a test reaches with its own database, and with the users that it creates.</summary>
public sealed class OwnDatabaseTests(OwnDatabaseTests.Servers servers) : IClassFixture<OwnDatabaseTests.Servers>
{
    private const string Orders = "FOR o IN orders RETURN o";

    private ClusterFixture Fixture => servers.Tests.Fixture;

    private ArangoServer Coordinator => Fixture.Coordinators[0];

    [Fact]
    public async Task An_omitted_database_is_that_of_the_test_and_otherwise_that_of_the_fixture()
    {
        await RunAsync(async database =>
        {
            await Coordinator.InsertAsync("orders", new JsonObject());

            Assert.Single(await database.QueryAsync(Orders));
            Assert.Single(await Coordinator.QueryAsync(Orders));
            Assert.Equal(1, (int)(await Coordinator.GetAsync("/_api/collection/orders/count"))["count"]!);
            Assert.Equal(database.Name, Assert.Single(await Fixture.GetShardsAsync("orders")).Database);
            Assert.Empty(await Fixture.MainDatabase.QueryAsync(Orders));
        });

        await servers.Tests.RunAsync(async () =>
            Assert.Equal(Fixture.MainDatabase.Name, Assert.Single(await Fixture.GetShardsAsync("orders")).Database));
    }

    [Fact]
    public Task The_user_of_a_test_lists_the_databases_and_reads_only_its_own() => RunAsync(async earlier =>
    {
        var later = await TestDatabaseFactory.CreateAsync(Fixture.Cluster, CancellationToken.None);

        foreach (var (own, other) in new[] { (earlier, later), (later, earlier) })
        {
            foreach (var endpoint in own.Endpoints)
            {
                Assert.Contains(own.Name, await own.HttpClient.GetStringAsync(new Uri(endpoint, "/_api/database")));
                Assert.Equal(HttpStatusCode.Created, await ReadAsync(own, endpoint, own));
                Assert.Equal(HttpStatusCode.Unauthorized, await ReadAsync(own, endpoint, other));
                Assert.Equal(HttpStatusCode.Forbidden, await ReadAsync(own, endpoint, Fixture.MainDatabase));
            }
        }

        await TestDatabaseFactory.DeleteAsync(Fixture.Cluster, later);
    });

    [Fact]
    public async Task A_created_user_has_its_rights_on_every_coordinator_until_the_test_ends()
    {
        await RunAsync(async database =>
        {
            await database.CreateCollectionAsync("notes");
            var rights = new Dictionary<string, ArangoAccess> { ["notes"] = ArangoAccess.ReadWrite };

            var clerk = await Fixture.CreateUserAsync(ArangoAccess.ReadOnly, rights, name: "clerk");

            Assert.Equal(HttpStatusCode.Created, await ReadAsync(clerk, clerk.Endpoints[1], database));
            await clerk.InsertAsync("notes", new JsonObject());
            var refusal = await Assert.ThrowsAsync<ArangoRequestException>(() => clerk.InsertAsync("orders", new JsonObject()));
            Assert.Equal(403, refusal.Response?.Status);
        });

        await servers.Tests.RunAsync(() => Fixture.CreateUserAsync(ArangoAccess.None, name: "clerk"));

        Assert.Equal(404, (await Coordinator.SendAsync(HttpMethod.Get, "/_api/user/clerk")).Status);
    }

    [Theory]
    [InlineData(60, HttpStatusCode.OK)]
    [InlineData(0, HttpStatusCode.Unauthorized)]
    public Task A_created_token_works_for_its_lifetime(int minutes, HttpStatusCode expected) => servers.Tests.RunAsync(async () =>
    {
        var database = Fixture.MainDatabase;
        using var request = new HttpRequestMessage(HttpMethod.Get, "_api/collection");
        request.Headers.Authorization = new("bearer", Fixture.CreateToken(database.User, TimeSpan.FromMinutes(minutes)));

        Assert.Equal(expected, (await database.HttpClient.SendAsync(request)).StatusCode);
    });

    private static async Task<HttpStatusCode> ReadAsync(TestDatabase login, Uri endpoint, TestDatabase target)
    {
        var address = new Uri(endpoint, $"/_db/{target.Name}/_api/cursor");
        using var response = await login.HttpClient.PostAsJsonAsync(address, new { query = Orders });
        return response.StatusCode;
    }

    private async Task RunAsync(Func<TestDatabase, Task> bodyAsync)
    {
        var scope = await servers.Tests.Run.BeginAsync(new FakeTest("own"), typeof(WithDatabase), [Fixture], []);
        scope.Enter();
        try
        {
            await bodyAsync((TestDatabase)scope.Resolve(typeof(TestDatabase)));
        }
        finally
        {
            Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));
        }
    }

    public sealed class Servers : IAsyncLifetime, IAsyncDisposable
    {
        internal TestSeries<TwoCoordinators> Tests { get; } = new(() => new());

        public Task InitializeAsync() => Task.CompletedTask;

        public async Task DisposeAsync() => await Tests.DisposeAsync();

        ValueTask IAsyncDisposable.DisposeAsync() => new(DisposeAsync());
    }

    internal sealed class TwoCoordinators()
        : ClusterFixture(ArangoMigration.FromCode("orders", (database, token) => database.CreateCollectionAsync("orders", null, token)))
    {
        protected override ClusterSpec Configure(ClusterSpec spec) =>
            spec with { Arangod = Lab.TestedArangod, Agents = 1, DbServers = 1, Coordinators = 2 };
    }

    private sealed record WithDatabase(TestDatabase Database, ArangoCluster Cluster);
}
