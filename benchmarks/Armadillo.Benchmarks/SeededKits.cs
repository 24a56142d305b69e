using System.Diagnostics;
using System.Text.Json.Nodes;
using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.MongoDb;
using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.Redis;
using MongoDB.Bson;
using MongoDB.Driver;
using RabbitMQ.Client;

namespace Armadillo.Benchmarks;

/// <summary>The reset of the kits without SQL after one write, with a large and a small seed.</summary>
internal static class SeededKits
{
    private const int Rounds = 7;
    private const int Small = 100;
    private const int Large = 100_000;

    /// <summary>Queues hold work, not data, so their seeds are smaller.</summary>
    private const int ManyMessages = 10_000;

    public static async Task RunAsync()
    {
        Series.Print(await MeasureRedisAsync(Large), await MeasureRedisAsync(Small));
        Series.Print(await MeasureMongoDbAsync(Large), await MeasureMongoDbAsync(Small));
        var (large, small) = (await MeasureArangoDbAsync(Large), await MeasureArangoDbAsync(Small));
        Series.Print(large.Beside, small.Beside);
        Series.Print(large.Within, small.Within);
        Series.Print(await MeasureRabbitMqAsync(ManyMessages), await MeasureRabbitMqAsync(Small));
    }

    private static async Task<Series> MeasureRedisAsync(int count)
    {
        await using var fixture = new RedisFixture();
        await fixture.StartAsync();
        await fixture.Server.ExecuteAsync("EVAL", $"for id = 1, {count} do redis.call('HSET', 'product:' .. id, 'stock', 1) end", "0");
        await fixture.CaptureBaselineAsync();
        return await MeasureAsync(
            $"Redis, {count} keys", () => fixture.Server.ExecuteAsync("HSET", "product:1", "stock", "0"), fixture.ResetAsync);
    }

    private static async Task<Series> MeasureMongoDbAsync(int count)
    {
        await using var fixture = new MongoDbFixture();
        await fixture.StartAsync();
        using var client = new MongoClient(fixture.ConnectionString);
        var products = client.GetDatabase("test").GetCollection<BsonDocument>("products");
        await products.InsertManyAsync(Enumerable.Range(0, count).Select(id => new BsonDocument { { "_id", id }, { "stock", 1 } }));
        await fixture.CaptureBaselineAsync();
        return await MeasureAsync(
            $"MongoDB, {count} documents",
            () => products.UpdateOneAsync(new BsonDocument("_id", 1), new BsonDocument("$set", new BsonDocument("stock", 0))),
            fixture.ResetAsync);
    }

    /// <returns>The times after a write to another collection, and to the seeded one.</returns>
    private static async Task<(Series Beside, Series Within)> MeasureArangoDbAsync(int count)
    {
        await using var fixture = new SingleServerFixture { InitialSpec = new() { Arangod = Arangod.Emulator(), ResetData = true } };
        await fixture.StartAsync();
        var server = fixture.Server;
        await server.SendAsync(HttpMethod.Post, "/_api/collection", new JsonObject { ["name"] = "products" });
        await server.SendAsync(HttpMethod.Post, "/_api/collection", new JsonObject { ["name"] = "orders" });
        await server.QueryAsync($"FOR id IN 1..{count} INSERT {{ _key: TO_STRING(id), stock: 1 }} INTO products");
        await fixture.CaptureBaselineAsync();
        return (
            await MeasureAsync($"ArangoDB, beside {count}", () => server.QueryAsync("INSERT {} INTO orders"), fixture.ResetAsync),
            await MeasureAsync(
                $"ArangoDB, within {count}", () => server.QueryAsync("UPDATE '1' WITH { stock: 0 } IN products"), fixture.ResetAsync));
    }

    private static async Task<Series> MeasureRabbitMqAsync(int count)
    {
        await using var fixture = new RabbitMqFixture();
        await fixture.StartAsync();
        await using var connection = await new ConnectionFactory { Uri = new Uri(fixture.ConnectionString) }.CreateConnectionAsync();
        await using var channel = await connection.CreateChannelAsync();
        await channel.QueueDeclareAsync("jobs", durable: true, exclusive: false, autoDelete: false);
        for (var number = 0; number < count; number++)
        {
            await channel.BasicPublishAsync("", "jobs", "job"u8.ToArray());
        }

        await fixture.Topology.WaitForAsync("the seed has arrived", token => channel.MessageCountAsync("jobs", token), n => n == count);
        await fixture.CaptureBaselineAsync();
        return await MeasureAsync($"RabbitMQ, {count} messages", () => channel.BasicGetAsync("jobs", autoAck: true), fixture.ResetAsync);
    }

    private static async Task<Series> MeasureAsync(string name, Func<Task> writeAsync, Func<CancellationToken, Task> resetAsync)
    {
        var series = new Series(name);
        for (var round = 0; round < Rounds; round++)
        {
            await writeAsync();
            var begin = Stopwatch.GetTimestamp();
            await resetAsync(CancellationToken.None);
            series.Add(Stopwatch.GetElapsedTime(begin));
        }

        return series;
    }
}
