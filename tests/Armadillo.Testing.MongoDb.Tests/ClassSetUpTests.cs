using Armadillo.Testing.Tests.Baselines;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

public sealed class ClassSetUpTests
{
    [Fact]
    [Needs("mongod")]
    public async Task The_documents_of_a_set_up_are_only_for_its_class()
    {
        await using var tests = new TestSeries<MongoDbFixture>(() => new());
        var first = new ClassSeries<MongoDbFixture>(tests, "First");
        var second = new ClassSeries<MongoDbFixture>(tests, "Second");
        await first.SetUpAsync(() => AddAsync("Ada"));
        await second.SetUpAsync(() => AddAsync("Bob"));

        for (var round = 0; round < 2; round++)
        {
            await first.RunAsync(async () => Assert.Equal(["Ada", "Eve"], await AddAsync("Eve")));
            await second.RunAsync(async () => Assert.Equal(["Bob", "Eve"], await AddAsync("Eve")));
            await tests.RunAsync(async () => Assert.Equal(["Eve"], await AddAsync("Eve")));
        }

        async Task<List<string>> AddAsync(string name)
        {
            var customers = new MongoClient(tests.Fixture.ConnectionString).GetDatabase("test").GetCollection<BsonDocument>("customers");
            await customers.InsertOneAsync(new BsonDocument("name", name));
            return [.. (await customers.Find("{}").ToListAsync()).Select(customer => customer["name"].AsString).Order()];
        }
    }
}
