using Armadillo.Testing.Tests.Protocols;
using Npgsql;
using StackExchange.Redis;

namespace Armadillo.Testing.Sweeps.Tests.Readers;

[Collection(nameof(Stores))]
public sealed class StoreReaderTests(Stores stores)
{
    [Fact]
    public async Task The_PostgreSQL_reader_finds_the_effects_in_any_slicing()
    {
        using var transcript = new Transcript(stores["db"]);
        await using var connection = new NpgsqlConnection($"{transcript.ConnectionString};Pooling=false;SSL Mode=Prefer");
        await connection.OpenAsync();
        await RunAsync("SELECT 'first' FROM accounts");
        await RunAsync("UPDATE accounts SET balance = 1 WHERE id = 9");
        await RunAsync("INSERT INTO orders DEFAULT VALUES; INSERT INTO public.\"lines\" DEFAULT VALUES");
        await RunAsync("SELECT add_line()");
        await RunAsync("WITH gone AS (DELETE FROM lines RETURNING id) SELECT count(*) FROM gone");
        await RunAsync($"UPDATE accounts SET balance = length('{new string('x', 100_000)}')");
        await Assert.ThrowsAsync<PostgresException>(
            () => RunAsync("INSERT INTO orders DEFAULT VALUES; INSERT INTO accounts VALUES (1, 1)"));
        await using (var prepared = new NpgsqlCommand("DELETE FROM orders", connection))
        {
            await prepared.PrepareAsync();
            await prepared.ExecuteNonQueryAsync();
        }

        await InTransactionAsync("INSERT INTO orders DEFAULT VALUES", commits: true);
        await InTransactionAsync("INSERT INTO orders DEFAULT VALUES", commits: false);
        await InTransactionAsync("DELETE FROM charges", commits: true);
        await using (var writer = await connection.BeginTextImportAsync("COPY charges FROM STDIN"))
        {
            await writer.WriteAsync("a\nb\n");
        }

        Assert.Equal(
            [
                "SELECT accounts: 2 rows",
                "UPDATE accounts: 0 rows",
                "! INSERT orders, INSERT lines: 2 rows",
                "! SELECT add_line(): 1 row",
                "! DELETE lines: 1 row",
                "! UPDATE accounts, a long statement: 2 rows",
                "INSERT orders, INSERT accounts: error 23505",
                "! DELETE orders: 1 row",
                "INSERT orders: 1 row",
                "! COMMIT (INSERT orders): ok",
                "INSERT orders: 1 row",
                "ROLLBACK: ok",
                "DELETE charges: 0 rows",
                "COMMIT (DELETE charges): ok",
                "COPY charges: ready for the data",
                "! COPY charges: 2 rows",
            ],
            transcript.Read().SkipWhile(line => !line.StartsWith("SELECT accounts", StringComparison.Ordinal)));

        async Task RunAsync(string sql)
        {
            await using var command = new NpgsqlCommand(sql, connection);
            await command.ExecuteNonQueryAsync();
        }

        async Task InTransactionAsync(string sql, bool commits)
        {
            await using var transaction = await connection.BeginTransactionAsync();
            await RunAsync(sql);
            await (commits ? transaction.CommitAsync() : transaction.RollbackAsync());
        }
    }

    [Fact]
    public async Task A_statement_of_PostgreSQL_has_the_values_of_all_its_parameters()
    {
        using var transcript = new Transcript(stores["db"]);
        await using var source = NpgsqlDataSource.Create(transcript.ConnectionString);
        object[] values =
            [-7, 1.50m, true, $"it's {new string('x', 3000)}", DateTime.UnixEpoch, .. Enumerable.Range(0, 150).Cast<object>()];
        var placeholders = string.Join(", ", values.Select((_, index) => $"${index + 1}"));
        await using var command = source.CreateCommand($"SELECT {placeholders} FROM accounts");
        command.Parameters.AddRange(Array.ConvertAll(values, value => new NpgsqlParameter { Value = value }));

        await command.ExecuteNonQueryAsync();

        var statement = transcript.ListRequests().Single(request => request.Name == "SELECT accounts").Statements.Single();
        Assert.Equal(
            ["-7", "1.5", "true", $"{values[3]}", null, .. values[5..].Select(value => $"{value}")],
            statement.Values.Select(value => value.Text));
    }

    [Fact]
    public async Task A_command_of_Redis_has_its_keys_and_EXEC_has_those_of_its_transaction()
    {
        using var transcript = new Transcript(stores["cache"]);
        await using var redis = await ConnectionMultiplexer.ConnectAsync(transcript.ConnectionString);
        var cache = redis.GetDatabase();
        var transaction = cache.CreateTransaction();
        _ = transaction.StringIncrementAsync("count");

        await cache.StringSetAsync("price:green tea", "2");
        await cache.StringGetAsync(["price:1", "price:2"]);
        await transaction.ExecuteAsync();

        var requests = transcript.ListRequests().Where(request => request.Kind != Protocols.RequestKind.Session).ToList();
        Assert.Equal(
            [
                "Overwrite price [key=price:green tea] value=2",
                "Read price [key=price:1] | Read price [key=price:2]",
                "OtherWrite count [key=count] value",
            ],
            requests.Select(request => StatementText.OfTables(request.Statements)));
        Assert.Equal(Protocols.StatementOperation.Commit, requests[^1].Statements[^1].Operation);
    }

    [Theory]
    [InlineData("resp2")]
    [InlineData("resp3")]
    public async Task The_Redis_reader_finds_the_effects_in_any_slicing(string protocol)
    {
        using var transcript = new Transcript(stores["cache"]);
        await using var redis = await ConnectionMultiplexer.ConnectAsync($"{transcript.ConnectionString},protocol={protocol}");
        var cache = redis.GetDatabase();
        await redis.GetSubscriber().SubscribeAsync(RedisChannel.Literal("news"), static (_, _) => { });
        await cache.StringSetAsync("price:17", new byte[100_000]);
        await cache.StringSetAsync("price:17", "2", TimeSpan.FromHours(1), When.NotExists);
        await cache.PublishAsync(RedisChannel.Literal("news"), "hello");
        await cache.HashSetAsync($"cart:{Guid.NewGuid()}", "apples", 3);
        await cache.KeyDeleteAsync("missing");
        await cache.StringGetAsync("missing");
        var transaction = cache.CreateTransaction();
        _ = transaction.StringIncrementAsync("count");
        _ = transaction.ListLeftPushAsync("jobs", "one");
        await transaction.ExecuteAsync();
        await cache.ScriptEvaluateAsync("return redis.call('GET', KEYS[1])", ["count"]);
        await Assert.ThrowsAsync<RedisServerException>(() => cache.StringIncrementAsync("jobs"));

        Assert.Equal(
            [
                "! SET price:*: OK",
                "SET price:*: nil",
                "! PUBLISH news: 1",
                "! HSET cart:*: 1",
                "UNLINK missing: 0",
                "GET missing: nil",
                "! EXEC (INCR count, LPUSH jobs): 2 values",
                "! EVAL count: 1",
                "INCR jobs: error WRONGTYPE",
            ],
            transcript.Read().SkipWhile(line => !line.Contains("price", StringComparison.Ordinal))
                .Where(line => !line.StartsWith("EXISTS", StringComparison.Ordinal)));
    }
}
