using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RequestFailures;
using Hangfire;
using Hangfire.Logging;
using Hangfire.PostgreSql;
using Hangfire.PostgreSql.Factories;
using Npgsql;

namespace Armadillo.Testing.Applications.Tests;

[ObserveConnections]
public sealed class PolledPostgres() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE orders (id int)"));

/// <summary>Hangfire's workers commit a transaction at each poll.</summary>
[Slow]
[Collection(nameof(Hangfire))]
public sealed class PollingWorkerTests(TestDatabase database) : IClassFixture<PolledPostgres>
{
    [Fact]
    public async Task The_chosen_commit_is_hit_in_each_of_many_tries_by_its_table_and_by_its_action()
    {
        // The provider is static, and may belong to the disposed host of another class in this collection.
        LogProvider.SetCurrentLogProvider(null);
        var options = new PostgreSqlStorageOptions { QueuePollInterval = TimeSpan.FromMilliseconds(200) };
        var storage = new PostgreSqlStorage(new NpgsqlConnectionFactory(database.ConnectionString, options), options);
        using var jobs = new BackgroundJobServer(new BackgroundJobServerOptions { WorkerCount = 10 }, storage);
        var points = database.FailurePoints;
        await using (var poll = await points.SetAsync(Requests.Commit, Fail.Pause))
        {
            await poll.WaitForHitAsync();
        }

        for (var attempt = 0; attempt < Matrix.Choose(usual: 20, inMatrix: 100); attempt++)
        {
            await using (await points.SetAsync(Requests.Commit.And(Requests.Writing("orders")), PostgresErrors.SerializationFailure.Once()))
            {
                await Assert.ThrowsAsync<PostgresException>(PlaceOrderAsync);
            }

            await Assert.ThrowsAsync<PostgresException>(
                () => points.SetDuringAsync(Requests.Commit, PostgresErrors.SerializationFailure.Once(), PlaceOrderAsync));
        }

        Assert.Equal(0, await database.ExecuteScalarAsync<long>("SELECT count(*) FROM orders"));
    }

    private async Task PlaceOrderAsync()
    {
        await using var connection = await database.DataSource.OpenConnectionAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        await using var insert = new NpgsqlCommand("INSERT INTO orders SELECT 1 FROM pg_sleep(0.02)", connection);
        await insert.ExecuteNonQueryAsync();
        await transaction.CommitAsync();
    }
}
