using System.Diagnostics;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

[Slow]
public sealed class AddressFailoverTests(SharedSeries<AddressFailoverTests.Cluster> series)
    : IClassFixture<SharedSeries<AddressFailoverTests.Cluster>>
{
    private const string Insert = "INSERT INTO orders VALUES (1)";
    private const string Count = "SELECT count(*) FROM orders";
    private const string Port = "SELECT inet_server_port()";

    [Fact]
    public async Task The_address_leads_to_the_promoted_replica_until_the_test_ends()
    {
        var tests = series.Tests;
        Topology? first = null;
        var (onStandby, afterCrash) = ("", "");

        // The real incidents: a write on a standby, and one after the primary has died.
        await RunAsync(async (server, _, old) =>
        {
            await server.WaitForReplicasAsync();
            await using var standby = await OpenAsync(server.Replicas[0].ConnectionString);
            onStandby = await ObserveAsync(standby, server.ConnectionString);

            // The session dies first, because it would otherwise report the death of its parent at times.
            using var session = Process.GetProcessById(old.ProcessID);
            await server.Instance.SuspendAsync();
            session.Kill();
            await server.Instance.KillAsync();

            await server.FailOverBehindAddressAsync();
            afterCrash = await ObserveAsync(old, server.Replicas[0].ConnectionString);
            Assert.Equal("PostgresException 25006, Open, 1 order", onStandby);
            Assert.Equal("NpgsqlException , Closed, 1 order", afterCrash);
        });

        await RunAsync(async (server, pooled, old) =>
        {
            await server.FailOverBehindAddressAsync();

            Assert.Equal(afterCrash, await ObserveAsync(old, server.ConnectionString));
            await QueryAsync(server.ConnectionString, Insert);
            await QueryAsync(pooled, Insert);
            Assert.Equal(3L, await QueryAsync(server.Replicas[0].ConnectionString, Count));
            await Assert.ThrowsAsync<InvalidOperationException>(() => server.FailOverBehindAddressAsync());
        });

        await RunAsync(async (server, pooled, old) =>
        {
            await using var database = await server.CreateDatabaseAsync();
            await using var inTransaction = await OpenAsync(server.ConnectionString);
            await QueryAsync(inTransaction, $"BEGIN; {Insert}");

            await server.FailOverBehindAddressAsync(keepConnections: true);

            await Assert.ThrowsAnyAsync<NpgsqlException>(() => QueryAsync(inTransaction, "COMMIT"));
            Assert.Equal(onStandby, await ObserveAsync(old, server.ConnectionString));
            Assert.Equal(server.Instance.Endpoint!.Port, await QueryAsync(old, Port));
            Assert.Equal("25006", (await Assert.ThrowsAsync<PostgresException>(() => QueryAsync(pooled, Insert))).SqlState);
            await QueryAsync(server.ConnectionString, Insert);
            await database.ExecuteAsync(Insert);
            Assert.Equal(2L, await QueryAsync(server.Replicas[0].ConnectionString, Count));
        });

        await RunAsync(async (server, _, old) =>
        {
            await server.WaitForReplicasAsync();
            await server.Topology.Faults.IsolateAsync(server.Replicas[0].Instance);
            await QueryAsync(old, Insert);
            await server.Topology.Faults.DropAsync(server.Instance.Connections.Open().FromTests());

            await server.FailOverBehindAddressAsync();

            // The last order is lost, and the old connection stays silent.
            Assert.Equal(1L, await QueryAsync(server.ConnectionString, Count));
            await using var count = new NpgsqlCommand(Count, old) { CommandTimeout = 1 };
            Assert.IsType<TimeoutException>((await Assert.ThrowsAsync<NpgsqlException>(count.ExecuteScalarAsync)).InnerException);
        });

        Task RunAsync(Func<PostgresServer, string, NpgsqlConnection, Task> bodyAsync) => tests.RunAsync(async () =>
        {
            var server = tests.Fixture.Server;
            var pooled = server.Queue.MainDatabase.PooledConnectionString;
            Assert.Same(first ??= server.Topology, server.Topology);
            await using var old = await OpenAsync(server.ConnectionString);
            Assert.Equal(server.Instance.Endpoint!.Port, await QueryAsync(old, Port));
            Assert.Equal(server.Instance.Endpoint.Port, await QueryAsync(pooled, Port));
            Assert.Equal(0L, await QueryAsync(old, Count));
            await QueryAsync(old, Insert);
            await bodyAsync(server, pooled, old);
        });
    }

    [Fact]
    public async Task A_test_that_shares_its_servers_can_neither_pause_nor_promote()
    {
        var tests = series.Tests;
        var fixture = tests.Fixture;
        var sharing = typeof(Tuple<Cluster, TestDatabase>);

        await tests.RunAsync(ChangeAsync, [fixture], sharing);

        static async Task AssertRefusedAsync(Func<Task> changeAsync) => Assert.Contains(
            "[ExclusiveAccess]", (await Assert.ThrowsAsync<InvalidOperationException>(changeAsync)).Message, StringComparison.Ordinal);

        async Task ChangeAsync()
        {
            await AssertRefusedAsync(() => fixture.Server.Replicas[0].PauseReplayAsync());
            await AssertRefusedAsync(() => fixture.Server.Replicas[0].PromoteAsync());
            await AssertRefusedAsync(() => fixture.Server.PgBouncerConsole!.PauseAsync(fixture.Server.Queue.MainDatabase.Name));

            var replica = fixture.Server.Queue.MainDatabase.Replicas[0];
            Assert.False(await replica.ExecuteScalarAsync<bool>("SELECT pg_get_wal_replay_pause_state() = 'paused'"));
            Assert.All(await fixture.Server.PgBouncerConsole!.ExecuteAsync("SHOW DATABASES"), row => Assert.Equal("0", row["paused"]));
        }
    }

    private static async Task<string> ObserveAsync(NpgsqlConnection connection, string primary)
    {
        var error = await Assert.ThrowsAnyAsync<NpgsqlException>(() => QueryAsync(connection, Insert));
        return $"{error.GetType().Name} {error.SqlState}, {connection.State}, {await QueryAsync(primary, Count)} order";
    }

    private static async Task<NpgsqlConnection> OpenAsync(string connectionString)
    {
        var connection = new NpgsqlConnection(connectionString);
        await connection.OpenAsync();
        return connection;
    }

    private static async Task<object?> QueryAsync(string connectionString, string sql)
    {
        await using var connection = await OpenAsync(connectionString);
        return await QueryAsync(connection, sql);
    }

    private static async Task<object?> QueryAsync(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync();
    }

    [AllowLinkFaults]
    public sealed class Cluster() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE orders (id int)"))
    {
        protected override PostgresSpec Configure(PostgresSpec spec) =>
            spec with { Replicas = 1, PgBouncer = true, CacheMigrations = false };
    }
}
