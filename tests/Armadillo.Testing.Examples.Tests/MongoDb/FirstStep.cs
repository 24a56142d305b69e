using Armadillo.Testing.MongoDb;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Examples.MongoDb.FirstStep;

public sealed class MongoDbContainer : MongoDbFixture
{
    public override bool TestsShareData => true;
}

public sealed class OrderDatabase : IAsyncLifetime
{
    public MongoDbContainer Container { get; } = new();

    public int OrderCount { get; set; }

    public Task InitializeAsync() => Container.StartAsync();

    public async Task DisposeAsync() => await Container.DisposeAsync();
}

public sealed class ContainerTests(OrderDatabase database) : IClassFixture<OrderDatabase>
{
    [Theory]
    [InlineData("tea")]
    [InlineData("coffee")]
    public async Task A_test_finds_the_orders_of_earlier_tests_in_a_database_of_any_name(string product)
    {
        using var client = new MongoClient(database.Container.ConnectionString);
        var orders = client.GetDatabase("chosen-by-the-suite").GetCollection<BsonDocument>("orders");

        await orders.InsertOneAsync(new BsonDocument("product", product));

        Assert.Equal(++database.OrderCount, await orders.CountDocumentsAsync(FilterDefinition<BsonDocument>.Empty));
    }
}
