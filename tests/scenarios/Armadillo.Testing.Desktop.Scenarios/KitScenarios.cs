using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.MongoDb;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.Redis;
using Armadillo.Testing.RequestFailures;
using MongoDB.Bson;
using MongoDB.Driver;
using MySqlConnector;
using Npgsql;
using RabbitMQ.Client;
using StackExchange.Redis;

namespace Armadillo.Testing.Desktop.Scenarios;

/// <summary>What each kit must offer from an image. Both tests leave an order, so the later one shows the reset.</summary>
public abstract class KitScenarios(Topology topology, Fail error)
{
    [Fact]
    public async Task A_failure_point_fails_one_write()
    {
        await topology.Instances[^1].FailurePoints.SetAsync(Requests.Writing("orders"), error.Once());

        await Assert.ThrowsAnyAsync<Exception>(WriteAsync);
        await WriteAsync();

        Assert.Equal(1, await CountAsync());
    }

    [Fact]
    public async Task A_recording_has_the_write()
    {
        var sent = await topology.RecordRequestsAsync(WriteAsync);

        Assert.Single(sent.Where(Requests.Writing("orders")));
        Assert.Equal(1, await CountAsync());
    }

    protected abstract Task WriteAsync();

    protected abstract Task<long> CountAsync();

    [ObserveConnections]
    public sealed class PostgresShop() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE orders (product text)"));

    public sealed class Postgres(PostgresServer server, Topology topology)
        : KitScenarios(topology, PostgresErrors.Deadlock), IClassFixture<PostgresShop>
    {
        protected override Task WriteAsync() => QueryAsync("INSERT INTO orders VALUES ('tea')");

        protected override async Task<long> CountAsync() => (long)(await QueryAsync("SELECT count(*) FROM orders"))!;

        private async Task<object?> QueryAsync(string sql)
        {
            await using var source = NpgsqlDataSource.Create(server.ConnectionString);
            await using var command = source.CreateCommand(sql);
            return await command.ExecuteScalarAsync();
        }
    }

    [ObserveConnections]
    public sealed class MariaDbShop() : MariaDbFixture(SqlMigration.FromSql("CREATE TABLE orders (product text)"));

    public sealed class MariaDb(MariaDbServer server, Topology topology)
        : KitScenarios(topology, MariaDbErrors.Deadlock), IClassFixture<MariaDbShop>
    {
        protected override Task WriteAsync() => QueryAsync("INSERT INTO orders VALUES ('tea')");

        protected override async Task<long> CountAsync() => (long)(await QueryAsync("SELECT count(*) FROM orders"))!;

        private async Task<object?> QueryAsync(string sql)
        {
            await using var connection = new MySqlConnection(server.ConnectionString);
            await connection.OpenAsync();
            await using var command = new MySqlCommand(sql, connection);
            return await command.ExecuteScalarAsync();
        }
    }

    [ObserveConnections]
    public sealed class MongoDb(MongoDbServer server, Topology topology)
        : KitScenarios(topology, MongoDbErrors.DuplicateKey()), IClassFixture<MongoDbFixture>, IDisposable
    {
        private readonly MongoClient _client = new(server.ConnectionString);

        private IMongoCollection<BsonDocument> Orders => _client.GetDatabase("shop").GetCollection<BsonDocument>("orders");

        public void Dispose() => _client.Dispose();

        protected override Task WriteAsync() => Orders.InsertOneAsync([]);

        protected override Task<long> CountAsync() => Orders.CountDocumentsAsync("{}");
    }

    [ObserveConnections]
    public sealed class Redis(RedisServer server, Topology topology, ICrashReports crashes)
        : KitScenarios(topology, RedisErrors.OutOfMemory), IClassFixture<RedisFixture>
    {
        [Fact]
        public async Task The_report_of_a_killed_container_points_to_the_memory_of_the_engine()
        {
            using var expected = crashes.Expect(server.Instance);

            await server.Instance.SignalAsync(ProcessSignal.Kill);

            Assert.Contains("give the engine more memory", (await expected.WaitAsync()).ToText(), StringComparison.Ordinal);
        }

        protected override async Task WriteAsync()
        {
            await using var client = await ConnectAsync();
            await client.GetDatabase().ListRightPushAsync("orders", "tea");
        }

        protected override async Task<long> CountAsync()
        {
            await using var client = await ConnectAsync();
            return await client.GetDatabase().ListLengthAsync("orders");
        }

        /// <summary>The driver's 5 s are too short while the other scenarios start their containers.</summary>
        private Task<ConnectionMultiplexer> ConnectAsync() =>
            ConnectionMultiplexer.ConnectAsync($"{server.ConnectionString},connectTimeout=60000");
    }

    [ObserveConnections]
    public sealed class RabbitMq(RabbitMqServer server, Topology topology)
        : KitScenarios(topology, RabbitMqErrors.PublishRejected), IClassFixture<RabbitMqFixture>
    {
        protected override Task WriteAsync() => UseQueueAsync(channel => channel.BasicPublishAsync("", "orders", "tea"u8.ToArray()));

        protected override Task<long> CountAsync() => UseQueueAsync(static _ => ValueTask.CompletedTask);

        private async Task<long> UseQueueAsync(Func<IChannel, ValueTask> useAsync)
        {
            await using var connection = await new ConnectionFactory { Uri = new(server.ConnectionString) }.CreateConnectionAsync();
            await using var channel = await connection.CreateChannelAsync(
                new(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true));
            var queue = await channel.QueueDeclareAsync("orders", durable: true, exclusive: false, autoDelete: false);
            await useAsync(channel);
            return queue.MessageCount;
        }
    }

    [ObserveConnections]
    public sealed class ArangoDb(ArangoServer server, Topology topology)
        : KitScenarios(topology, ArangoErrors.WriteConflict), IClassFixture<SingleServerFixture>, IAsyncLifetime
    {
        public Task InitializeAsync() => server.SendAsync(HttpMethod.Post, "/_api/collection", new JsonObject { ["name"] = "orders" });

        public Task DisposeAsync() => Task.CompletedTask;

        protected override async Task WriteAsync() =>
            (await server.HttpClient.PostAsJsonAsync("/_api/document/orders", new JsonObject())).EnsureSuccessStatusCode().Dispose();

        protected override async Task<long> CountAsync() => (long)(await server.GetAsync("/_api/collection/orders/count"))["count"]!;
    }
}
