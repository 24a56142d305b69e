using Armadillo.Testing;
using Armadillo.Testing.MongoDb;
using Microsoft.Extensions.DependencyInjection;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Examples.MongoDb.WithoutFramework;

public sealed class StartTests
{
    [Fact]
    public async Task The_connection_string_reaches_the_server()
    {
        await using var services = new ServiceCollection().AddArmadillo().BuildServiceProvider();
        await using var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(new MongoDbSpec());

        using var client = new MongoClient(topology["mongodb"].Access["connectionString"]);
        var hello = await client.GetDatabase("admin").RunCommandAsync<BsonDocument>("{ hello: 1 }");
        Assert.True(hello["isWritablePrimary"].AsBoolean);
    }
}
