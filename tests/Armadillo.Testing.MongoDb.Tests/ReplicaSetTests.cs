using Microsoft.Extensions.DependencyInjection;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

[AllowLinkFaults]
public sealed class ThreeMembers : MongoDbFixture
{
    protected override MongoDbSpec Configure(MongoDbSpec spec) => spec with { Members = 3 };

    protected override void ConfigureServices(IServiceCollection services) =>
        services.Configure<TestOptions>(options => options.VerifyReset = true);
}

public sealed class ReplicaSetTests(MongoDbServer mongo, Topology topology, IFaults faults) : IClassFixture<ThreeMembers>
{
    private readonly IMongoCollection<BsonDocument> _orders =
        new MongoClient(mongo.ConnectionString).GetDatabase("test").GetCollection<BsonDocument>("orders");

    [Fact]
    [Needs("mongod")]
    public async Task The_driver_follows_a_primary_that_steps_down()
    {
        var old = await mongo.WaitForPrimaryAsync();
        await _orders.InsertOneAsync([]);

        var primary = await mongo.StepDownAsync();
        await _orders.InsertOneAsync([]);

        Assert.NotSame(old, primary);
        Assert.Equal(2, await _orders.CountDocumentsAsync(new BsonDocument()));
    }

    [Fact]
    [Needs("mongod")]
    public async Task An_isolated_primary_is_replaced_and_misses_the_writes_of_its_successor()
    {
        var old = await mongo.WaitForPrimaryAsync();

        await using (await faults.IsolateAsync(old))
        {
            var primary = await topology.WaitForNewLeaderAsync(old);
            await Connect(primary).InsertOneAsync([]);

            Assert.Equal(0, await Connect(old).CountDocumentsAsync(new BsonDocument()));
        }

        await topology.WaitForAsync(
            "the old primary has the order", token => Connect(old).CountDocumentsAsync(new BsonDocument(), null, token), n => n == 1);

        static IMongoCollection<BsonDocument> Connect(Instance member) =>
            new MongoClient(
                    $"mongodb://root:{member.Access["password"]}@{member.Address}/?directConnection=true&readPreference=primaryPreferred")
                .GetDatabase("test").GetCollection<BsonDocument>("orders");
    }

    [Fact]
    [Needs("mongod")]
    public async Task The_set_survives_the_kill_of_its_primary()
    {
        var old = await mongo.WaitForPrimaryAsync();
        await _orders.InsertOneAsync([]);

        await old.KillAsync();

        Assert.NotSame(old, await mongo.WaitForPrimaryAsync());
        Assert.Equal(1, await _orders.CountDocumentsAsync(new BsonDocument()));
    }
}
