using System.Diagnostics;
using Armadillo.Testing;
using Armadillo.Testing.MongoDb;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Benchmarks;

/// <summary>The reset after one changed document, with a small and a large baseline, and a wait for an idle system.</summary>
internal static class MongoReset
{
    private const int Rounds = 20;

    public static async Task RunAsync()
    {
        var idle = new Series("a wait for an idle system");
        Series.Print(await MeasureAsync(1_000, idle), await MeasureAsync(150_000, idle));
        Series.Print(idle);
    }

    private static async Task<Series> MeasureAsync(int count, Series idle)
    {
        await using var fixture = new MongoDbFixture();
        await fixture.StartAsync();
        using var client = new MongoClient(fixture.ConnectionString);
        var products = client.GetDatabase("test").GetCollection<BsonDocument>("products");
        await products.InsertManyAsync(Enumerable.Range(0, count).Select(id => new BsonDocument { { "_id", id }, { "stock", 1 } }));
        await fixture.CaptureBaselineAsync();
        var resets = new Series($"{count} documents");
        for (var round = 0; round < Rounds; round++)
        {
            await products.UpdateOneAsync(new BsonDocument("_id", round), new BsonDocument("$set", new BsonDocument("stock", 0)));
            resets.Add(await TimeAsync(() => fixture.ResetAsync()));
            idle.Add(await TimeAsync(() => fixture.WaitUntilIdleAsync()));
        }

        return resets;
    }

    private static async Task<TimeSpan> TimeAsync(Func<Task> workAsync)
    {
        var begin = Stopwatch.GetTimestamp();
        await workAsync();
        return Stopwatch.GetElapsedTime(begin);
    }
}
