using Armadillo.Testing.Tests.Baselines;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

public sealed class ClassSetUpTests(SharedSeries<ClassSetUpTests.WithBeats> series) : IClassFixture<SharedSeries<ClassSetUpTests.WithBeats>>
{
    [Fact]
    [Needs("mongod")]
    public async Task The_slow_path_restores_a_baseline_that_was_captured_between_writes()
    {
        var tests = series.Tests;
        await tests.RunAsync(static () => { });
        var first = new ClassSeries<WithBeats>(tests, "First");
        using var isCaptured = new CancellationTokenSource();
        IMongoDatabase database = null!;
        var writing = Task.CompletedTask;
        await first.SetUpAsync(async () =>
        {
            database = new MongoClient(tests.Fixture.ConnectionString).GetDatabase("test");
            await database.GetCollection<BsonDocument>("customers").InsertOneAsync(new BsonDocument("name", "Ada"));
            await BeatAsync();
            writing = Task.Run(async () =>
            {
                while (!isCaptured.IsCancellationRequested)
                {
                    await BeatAsync();
                }
            });
        });
        await isCaptured.CancelAsync();
        await writing;

        var output = await first.RunAsync(() => database.DropCollectionAsync("customers"));
        await first.EndAsync();

        Assert.Contains("slow reset", output, StringComparison.Ordinal);
        Assert.DoesNotContain("fresh topology", output, StringComparison.Ordinal);

        // Without a wait for the journal, a write can be in the oplog and still be missing from a copy of the data directory.
        Task BeatAsync() => database.GetCollection<BsonDocument>("beats").WithWriteConcern(new WriteConcern(w: 1, journal: false))
            .InsertOneAsync([]);
    }

    [Fact]
    [Needs("mongod")]
    public async Task The_documents_of_a_set_up_are_only_for_its_class()
    {
        var tests = series.Tests;
        await tests.RunAsync(static () => { });
        var first = new ClassSeries<WithBeats>(tests, "First");
        var second = new ClassSeries<WithBeats>(tests, "Second");
        await first.SetUpAsync(() => AddAsync("Ada"));
        await second.SetUpAsync(() => AddAsync("Bob"));

        for (var round = 0; round < 2; round++)
        {
            await first.RunAsync(async () => Assert.Equal(["Ada", "Eve"], await AddAsync("Eve")));
            await second.RunAsync(async () => Assert.Equal(["Bob", "Eve"], await AddAsync("Eve")));
            await tests.RunAsync(async () => Assert.Equal(["Eve"], await AddAsync("Eve")));
        }

        await first.EndAsync();
        await second.EndAsync();

        async Task<List<string>> AddAsync(string name)
        {
            var customers = new MongoClient(tests.Fixture.ConnectionString).GetDatabase("test").GetCollection<BsonDocument>("customers");
            await customers.InsertOneAsync(new BsonDocument("name", name));
            return [.. (await customers.Find("{}").ToListAsync()).Select(customer => customer["name"].AsString).Order()];
        }
    }

    public sealed class WithBeats : MongoDbFixture
    {
        protected override MongoDbSpec Configure(MongoDbSpec spec) => spec with { ExcludeFromReset = ["beats"] };
    }
}
