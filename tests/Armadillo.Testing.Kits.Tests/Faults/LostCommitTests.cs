using Armadillo.Testing.Postgres;
using Armadillo.Testing.Redis;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;
using StackExchange.Redis;

namespace Armadillo.Testing.Kits.Tests.Faults;

/// <summary>What reaches the data of a server during a fault, and that nothing of it reaches the next test.</summary>
[Needs("postgres", "redis-server")]
[Slow]
public sealed class LostCommitTests(SharedSeries<LostCommitTests.Till> shared) : IClassFixture<SharedSeries<LostCommitTests.Till>>
{
    [Fact]
    public async Task A_commit_succeeds_although_its_client_never_hears_of_it()
    {
        var series = shared.Tests;
        await series.RunAsync(static () => { });
        var till = series.Fixture;
        await using var source = NpgsqlDataSource.Create($"{till["db"].Access["connectionString"]};Command Timeout=2");

        await series.RunAsync(async () =>
        {
            await using (await till.Topology.Faults.DropResponsesAsync(till["db"].Connections.StartingAt("COMMIT")))
            {
                await Assert.ThrowsAsync<NpgsqlException>(SellAsync);
                Assert.Equal(1L, await CountAsync());
            }

            await using (await till.Topology.Faults.ResetConnectionsAsync(till["db"].Connections.StartingAt("COMMIT")))
            {
                await Assert.ThrowsAsync<NpgsqlException>(SellAsync);
                Assert.Equal(1L, await CountAsync());
            }

            // With the client's defaults, which try to cancel the command through a second connection.
            await using (await till.Topology.Faults.DropResponsesAsync(till["db"]))
            {
                await using var insert = source.CreateCommand("INSERT INTO sales VALUES (2)");
                await Assert.ThrowsAsync<NpgsqlException>(() => insert.ExecuteNonQueryAsync());
            }

            Assert.Equal(2L, await CountAsync());
        });
        await series.RunAsync(async () => Assert.Equal(0L, await CountAsync()));

        async Task SellAsync()
        {
            await using var connection = await source.OpenConnectionAsync();
            await using var transaction = await connection.BeginTransactionAsync();
            await using var insert = new NpgsqlCommand("INSERT INTO sales VALUES (1)", connection) { CommandTimeout = 60 };
            await insert.ExecuteNonQueryAsync();
            await transaction.CommitAsync();
        }

        async Task<object?> CountAsync()
        {
            await using var command = source.CreateCommand("SELECT count(*) FROM sales");
            command.CommandTimeout = 60;
            return await command.ExecuteScalarAsync();
        }
    }

    [Fact]
    public async Task The_next_test_finds_no_broken_connection_in_a_pool()
    {
        var series = shared.Tests;
        await series.RunAsync(static () => { });
        var db = series.Fixture["db"];

        // Before the connection returns to its pool, which the cleanup of a parallel test may empty.
        await series.RunAsync(() => QueryAsync(thenAsync: () => series.Fixture.Topology.Faults.ResetConnectionsAsync(db)));

        await series.RunAsync(() => QueryAsync(thenAsync: static () => Task.CompletedTask));

        async Task QueryAsync(Func<Task> thenAsync)
        {
            await using var connection = new NpgsqlConnection($"{db.Access["connectionString"]};Application Name=till");
            await connection.OpenAsync();
            await using var command = new NpgsqlCommand("SELECT count(*) FROM sales", connection);
            Assert.Equal(0L, await command.ExecuteScalarAsync());
            await thenAsync();
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_request_that_a_block_holds_does_not_reach_the_next_test(bool isHealedByTest)
    {
        await using var series = await Series.StartAsync(static () => new LinkedCache());
        var cache = series.Fixture;
        await using var client = await ConnectionMultiplexer.ConnectAsync(cache.GetServer<RedisServer>().ConnectionString);

        await series.RunAsync(async () =>
        {
            var fault = await cache.Topology.Faults.BlockAsync(cache.Topology.Instances[0]);
            for (var number = 0; number < 5000; number++)
            {
                client.GetDatabase().StringSet($"key-{number}", "late", flags: CommandFlags.FireAndForget);
            }

            await cache.Topology.WaitAsync(
                Condition.When("all are held", (_, _) => ValueTask.FromResult((fault.AffectedBytes >= 180_000, $"{fault.AffectedBytes}"))),
                TimeSpan.FromMinutes(1));
            await (isHealedByTest ? fault.DisposeAsync() : default);
        });

        await series.RunAsync(async () => Assert.Equal("0", await cache.GetServer<RedisServer>().ExecuteAsync("DBSIZE")));
    }

    [AllowLinkFaults]
    public sealed class Till() : SystemFixture(
        new PostgresSpec { Name = "db", Migrations = [SqlMigration.FromSql("CREATE TABLE sales (id integer)")] });

    [AllowLinkFaults]
    private sealed class LinkedCache : TopologyFixture<RedisSpec>;
}
