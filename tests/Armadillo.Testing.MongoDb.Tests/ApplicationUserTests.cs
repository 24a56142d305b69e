using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.MongoDb.Specs;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;
using Armadillo.Testing.Tests.Baselines;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

[Needs("mongod")]
public sealed class ApplicationUserTests(SharedSeries<ApplicationUserTests.Shop> shared)
    : IClassFixture<SharedSeries<ApplicationUserTests.Shop>>
{
    private const string Order = "{ insert: 'orders', documents: [{ _id: 1 }] }";

    private TestSeries<Shop> Series => shared.Tests;

    [Fact]
    public async Task The_roles_of_the_migrated_user_are_enforced_and_a_denial_names_the_owner()
    {
        var output = await Series.RunThrowingAsync<TestMongoDb>(async database =>
        {
            await RunAsync(database.ConnectionString, Order);
            await RunAsync(database.Owner.ConnectionString, "{ insert: 'audit', documents: [{}] }");
            await RunAsync(database.ConnectionString, "{ delete: 'orders', deletes: [{ q: {}, limit: 0 }] }");
        });

        Assert.Contains("The ApplicationUser app has only its roles", output, StringComparison.Ordinal);
        Assert.Contains("the test has changed 2 rows", output, StringComparison.Ordinal);
    }

    [Theory]
    [Slow]
    [InlineData("{ revokeRolesFromUser: 'app', roles: ['clerk'] }")]
    [InlineData("{ updateRole: 'clerk', privileges: [] }")]
    public async Task The_reset_restores_users_and_roles(string change)
    {
        await Series.RunAsync(async () =>
        {
            await RunAsync(Series.Fixture.Server.OwnerConnectionString, change);
            await Assert.ThrowsAsync<MongoCommandException>(() => RunAsync(Series.Fixture.ConnectionString, Order));
        });

        await Series.RunAsync(() => RunAsync(Series.Fixture.ConnectionString, Order));
    }

    [Fact]
    public async Task Failure_points_and_recordings_need_no_privilege()
    {
        var problems = await Series.TryRunAsync<TestMongoDb>(async database =>
        {
            using var client = new MongoClient(database.ConnectionString);
            var orders = client.GetDatabase(database.Name).GetCollection<BsonDocument>("orders");
            await database.FailurePoints.SetAsync(Requests.Writing("orders"), MongoDbErrors.DuplicateKey("number_1").Once());

            var sent = await database.RecordRequestsAsync(async () =>
            {
                var refusal = await Assert.ThrowsAsync<MongoWriteException>(() => orders.InsertOneAsync(new("number", 7)));
                Assert.Contains("index: number_1 dup key: { number: 7 }", refusal.Message, StringComparison.Ordinal);
            });

            sent.AssertExactly(1);
        });

        Assert.Empty(problems);
    }

    [Fact]
    [Slow]
    public Task A_sweep_needs_no_privilege() => Series.RunAsync(async () =>
    {
        using var client = new MongoClient(Series.Fixture.ConnectionString);
        var orders = client.GetDatabase("shop").GetCollection<BsonDocument>("orders");

        var result = await Series.Fixture.SweepLostResponsesAsync(
            token => orders.InsertOneAsync(new("_id", 1), null, token), options: new SweepOptions { RecoveryTimeout = TimeSpan.Zero });

        Assert.Single(result);
    });

    [Fact]
    [Slow]
    public Task A_user_that_no_migration_creates_may_read_and_write_and_one_without_access_fails_the_start() => Series.RunAsync(async () =>
    {
        var server = Series.Fixture.Server;
        await RunAsync(server.OwnerConnectionString, "{ createUser: 'stranger', pwd: 'x', roles: [{ role: 'read', db: 'other' }] }");

        await new ApplicationLogin("new", "shop").CreateAsync(server.Members, CancellationToken.None);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => new ApplicationLogin("stranger", "shop").CreateAsync(server.Members, CancellationToken.None));

        var url = server.ConnectionString.Replace("//app:", "//new:", StringComparison.Ordinal);
        await RunAsync(url, "{ insert: 'any', documents: [{}] }");
        var denial = await Assert.ThrowsAsync<MongoCommandException>(() => RunAsync(url, "{ collMod: 'any', validator: { a: 1 } }"));
        Assert.Equal("Unauthorized", denial.CodeName);
        Assert.Contains("stranger has no privilege in the database shop", refusal.Message, StringComparison.Ordinal);
    });

    private static async Task RunAsync(string url, string command, string database = "shop")
    {
        using var client = new MongoClient(url);
        await client.GetDatabase(database).RunCommandAsync<BsonDocument>(command);
    }

    [ObserveConnections]
    public sealed class Shop() : MongoDbFixture(MongoMigration.FromCode("users", static async (url, _) =>
    {
        await RunAsync(url, "{ createIndexes: 'orders', indexes: [{ key: { number: 1 }, name: 'number_1', unique: true }] }");
        await RunAsync(url, """
            { createRole: 'clerk', roles: [],
              privileges: [{ resource: { db: 'shop', collection: 'orders' }, actions: ['find', 'insert'] }] }
            """);
        await RunAsync(url, "{ createUser: 'app', pwd: 'of production', roles: [{ role: 'clerk', db: 'shop' }] }", "admin");
    }))
    {
        protected override MongoDbSpec Configure(MongoDbSpec spec) => spec with { Database = "shop", ApplicationUser = "app" };
    }
}
