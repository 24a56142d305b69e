using System.Text.Json.Nodes;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Redis;
using Armadillo.Testing.Tests.Baselines;
using MySqlConnector;

namespace Armadillo.Testing.Kits.Tests;

/// <summary>A failed test shows its rows, whether it has had the servers or an isolated resource.</summary>
public sealed class ChangedRowsTests
{
    [Fact]
    [Needs("mariadbd")]
    public async Task MariaDB_shows_its_rows()
    {
        var schema = SqlMigration.FromSql("CREATE TABLE items (name text, id int PRIMARY KEY); INSERT INTO items VALUES ('tea', 1);");
        await using var series = new TestSeries<MariaDbFixture>(
            () => new() { InitialSpec = new() { Migrations = [schema], LoadTimeZones = false } });

        var exclusive = await FailAsync(series, () => ChangeAsync(series.Fixture.ConnectionString));
        var isolated = await series.RunFailingAsync<TestMariaDb>(database => ChangeAsync(database.ConnectionString));

        string[] rows = ["changed items  id=1, name: … -> rum", "added   items  id=2, name=gin"];
        AssertShows(exclusive, "2 rows of mariadb: items (1 changed, 1 added)", rows);
        AssertShows(isolated, "2 rows of its TestMariaDb: items (1 changed, 1 added)", rows);

        static async Task ChangeAsync(string connectionString)
        {
            await using var connection = new MySqlConnection(connectionString);
            await connection.OpenAsync();
            await using var command = new MySqlCommand("UPDATE items SET name = 'rum'; INSERT INTO items VALUES ('gin', 2)", connection);
            await command.ExecuteNonQueryAsync();
        }
    }

    [Fact]
    [Needs("redis-server")]
    public async Task Redis_shows_its_keys_and_hides_the_value_of_a_secret_one()
    {
        await using var series = new TestSeries<RedisFixture>(() => new RedisFixture());
        await series.Fixture.StartAsync();
        await series.Fixture.GetServer<RedisServer>().ExecuteAsync("SET", "seeded", "with a lifetime", "EX", "5000");
        string[] command = ["MSET", "user:1:name", "ada", "user:1:password", "short"];

        var exclusive = await FailAsync(series, () => series.Fixture.GetServer<RedisServer>().ExecuteAsync(command));
        var isolated = await series.RunFailingAsync<TestRedis>(database => database.ExecuteAsync(command));

        string[] rows = ["added   user  key=user:1:name, value=ada", "added   user  key=user:1:password, value=***"];
        AssertShows(exclusive, "2 rows of redis: user (2 added)", rows);
        AssertShows(isolated, "2 rows of redis: user (2 added)", rows);
    }

    [Fact]
    [Needs("redis-server")]
    public async Task Redis_reads_only_the_written_keys_of_a_large_seed_and_still_resets_them()
    {
        await using var series = new TestSeries<RedisFixture>(() => new RedisFixture());
        await series.Fixture.StartAsync();
        var server = series.Fixture.GetServer<RedisServer>();
        await server.ExecuteAsync("EVAL", "for n = 1, 1000 do redis.call('SADD', 'town:' .. n, n) end redis.call('SET', 'stock', 9)", "0");

        AssertShows(await FailAsync(series, () => server.ExecuteAsync("DECR", "stock")), "1 row of redis", "value: … -> 8");
        AssertShows(await FailAsync(series, () => server.ExecuteAsync("DECR", "stock")), "1 row of redis", "value: … -> 8");

        Assert.DoesNotContain("smembers", await server.ExecuteAsync("INFO", "commandstats"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task ArangoDB_shows_its_documents_but_not_the_keys_that_a_new_database_generates()
    {
        const string Change = "FOR d IN books FILTER d.title == 'Emma' UPDATE d WITH { stock: 0 } IN books";
        var seed = ArangoMigration.FromCode("books", static async (database, token) =>
        {
            await database.CreateCollectionAsync("books", cancellationToken: token);
            var query = "FOR title IN ['Emma', 'Kim'] INSERT { _key: CONCAT(title, @run), title, stock: 1 } INTO books";
            await database.QueryAsync(query, new JsonObject { ["run"] = $"-{Guid.NewGuid()}" }, token);
        });
        await using var series = CreateArango(new SingleServerSpec { Migrations = [seed] });

        var exclusive = await FailAsync(series, () => series.Fixture.Server.QueryAsync(Change));
        var isolated = await series.RunFailingAsync<TestDatabase>(database => database.QueryAsync(Change));

        AssertShows(exclusive, "1 row of single-1: books (1 changed)", "changed books  _id=books/Emma-", "stock: … -> 0");
        AssertShows(isolated, "1 row of its TestDatabase", "stock: … -> 0", "not compared: books._id (the migrations generate");
    }

    [Fact]
    public async Task Without_a_reset_ArangoDB_shows_its_leftovers_and_does_not_claim_that_nothing_else_has_changed()
    {
        await using var series = CreateArango(new SingleServerSpec { ResetData = false });

        var idle = await FailAsync(series, () => Task.CompletedTask);
        var writing = await FailAsync(series, async () =>
        {
            await series.Fixture.Server.CreateCollectionAsync("books");
            await series.Fixture.Server.QueryAsync("INSERT { _key: 'emma' } INTO books");
        });

        Assert.DoesNotContain("the test has changed", idle, StringComparison.Ordinal);
        Assert.Contains("are shown only with ResetData = true", idle, StringComparison.Ordinal);
        AssertShows(writing, "1 row of single-1", "added   books  _id=books/emma", "are shown only with ResetData = true");
    }

    private static TestSeries<SingleServerFixture> CreateArango(SingleServerSpec spec) =>
        new(() => new SingleServerFixture { InitialSpec = spec with { Arangod = Arangod.Emulator() } });

    private static Task<string> FailAsync<TFixture>(TestSeries<TFixture> series, Func<Task> bodyAsync)
        where TFixture : ITopologyFixture => series.RunFailingAsync(async () =>
        {
            await bodyAsync();
            Assert.Fail("on purpose");
        });

    private static void AssertShows(string output, string summary, params string[] rows) => Assert.All(
        [$"the test has changed {summary}", .. rows], text => Assert.True(output.Contains(text, StringComparison.Ordinal), output));
}
