using System.Globalization;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

public sealed class PgBouncerTests : ServerTestBase
{
    [Fact]
    public async Task Clients_of_a_paused_database_only_notice_a_delay()
    {
        await using var server = await StartAsync(new PostgresSpec { PgBouncer = true, PgBouncerSettings = new Dictionary<string, string> { ["query_wait_timeout"] = "1" } });
        await using var database = await server.CreateDatabaseAsync();
        await using var pooled = NpgsqlDataSource.Create(database.PooledConnectionString);
        await QueryAsync();

        await server.PgBouncerConsole!.PauseAsync(database.Name);
        var query = QueryAsync();
        while (!query.IsCompleted && await GetSecondsOfWaitingAsync() < 3)
        {
            await Task.Delay(100);
        }

        Assert.False(query.IsCompleted);
        await server.PgBouncerConsole.ResumeAsync(database.Name);

        Assert.Equal(1, await query);
        Assert.Equal("1", (await server.PgBouncerConsole.ExecuteAsync("SHOW CONFIG")).Single(row => row["key"] == "query_wait_timeout")["value"]);

        async Task<int> GetSecondsOfWaitingAsync() => (await server.PgBouncerConsole.ExecuteAsync("SHOW POOLS"))
            .Where(row => row["database"] == database.Name).Max(row => int.Parse(row["maxwait"]!, CultureInfo.InvariantCulture));

        async Task<object?> QueryAsync()
        {
            await using var command = pooled.CreateCommand("SELECT 1");
            return await command.ExecuteScalarAsync();
        }
    }

    [Fact]
    public async Task Its_mode_and_pool_size_can_be_set_and_its_crash_is_reported()
    {
        await using var server = await StartAsync(new PostgresSpec
        {
            PgBouncer = true,

            // The start must not depend on a line of the log.
            Settings = new Dictionary<string, string> { ["log_min_messages"] = "panic" },
            PgBouncerSettings = new Dictionary<string, string> { ["pool_mode"] = "session", ["default_pool_size"] = "3" },
        });

        var configuration = (await server.PgBouncerConsole!.ExecuteAsync("SHOW CONFIG")).ToDictionary(row => row["key"]!, row => row["value"]);

        Assert.Equal(("session", "3"), (configuration["pool_mode"], configuration["default_pool_size"]));

        await server.PgBouncer!.SignalAsync(ProcessSignal.Kill);

        var crash = await Assert.ThrowsAsync<InstanceCrashedException>(
            () => server.Topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)));
        Assert.Equal(("pgbouncer", ProcessSignal.Kill), (crash.Report.Instance, crash.Report.Exit.Signal));
    }

    [Fact]
    public async Task Databases_work_through_PgBouncer_and_its_console_shows_them()
    {
        await using var server = await StartAsync(
            new PostgresSpec { PgBouncer = true, Migrations = [SqlMigration.FromSql("CREATE TABLE t (id integer)")] });
        await using var database = await server.CreateDatabaseAsync();
        await using var pooled = NpgsqlDataSource.Create(database.PooledConnectionString);
        await using var withOptions = new NpgsqlConnection($"{database.PooledConnectionString};Options=-c statement_timeout=7s");

        Assert.Matches("startup parameter", (await Assert.ThrowsAsync<PostgresException>(withOptions.OpenAsync)).MessageText);
        await Task.WhenAll(Enumerable.Range(0, 40).Select(async number =>
        {
            await using var connection = await pooled.OpenConnectionAsync();
            await using var transaction = await connection.BeginTransactionAsync();
            await using var command = new NpgsqlCommand("INSERT INTO t VALUES ($1)", connection) { Parameters = { new NpgsqlParameter { Value = number } } };
            await command.ExecuteNonQueryAsync();
            await transaction.CommitAsync();
        }));

        Assert.Equal(40, await database.ExecuteScalarAsync<long>("SELECT count(*) FROM t"));
        var pool = Assert.Single(await server.PgBouncerConsole!.ExecuteAsync("SHOW POOLS"), row => (row["database"], row["user"]) == (database.Name, database.User));
        Assert.Equal("transaction", pool["pool_mode"]);
        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => server.PgBouncerConsole.ExecuteAsync("SHOW NOTHING"));
        Assert.StartsWith("PgBouncer: ", refused.Message, StringComparison.Ordinal);
        var stop = await server.Topology.StopAsync();
        Assert.True(stop.IsClean, string.Join("; ", stop.Instances));
    }
}

[Needs("pgbouncer")]
public sealed class PgBouncerFaultTests(PgBouncerFaultTests.Pooled fixture, IFaults faults) : IClassFixture<PgBouncerFaultTests.Pooled>
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_login_that_a_fault_has_failed_does_not_refuse_the_next_test(int round)
    {
        var pooled = fixture.Server.PgBouncer!.Access["connectionString"];
        Assert.Equal(round, await ChosenNamesTests.QueryAsync(pooled, $"SELECT {round}"));

        await fixture.Server.PgBouncerConsole!.ExecuteAsync("RECONNECT");
        await faults.ResetConnectionsAsync(fixture.Server.Instance.Connections.Requests());

        await Assert.ThrowsAnyAsync<NpgsqlException>(() => ChosenNamesTests.QueryAsync(pooled, "SELECT 1"));
    }

    public sealed class Pooled : PostgresFixture
    {
        protected override PostgresSpec Configure(PostgresSpec spec) =>
            spec with { PgBouncer = true, PgBouncerSettings = new Dictionary<string, string> { ["query_wait_timeout"] = "1" } };
    }
}
