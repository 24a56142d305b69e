using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

public sealed class ReplicatedShop() : PostgresFixture(SqlMigration.FromFile("schema.sql"))
{
    protected override PostgresSpec Configure(PostgresSpec spec) => spec with { Replicas = 1 };
}

public sealed class ReplicatedDatabaseTests(TestDatabase database) : IClassFixture<ReplicatedShop>
{
    [Theory]
    [InlineData("cocoa")]
    [InlineData("juice")]
    public async Task A_test_finds_its_database_on_the_replica_and_can_wait_for_its_writes(string name)
    {
        var replica = Assert.Single(database.Replicas);
        Assert.Equal(2, await replica.ExecuteScalarAsync<long>("SELECT count(*) FROM products"));

        await database.ExecuteAsync($"SET synchronous_commit = off; INSERT INTO products (name, price) VALUES ('{name}', 1)");
        await database.WaitForReplicasAsync();

        Assert.Equal(name, await replica.ExecuteScalarAsync<string>("SELECT name FROM products WHERE id = 3"));
        var refusal = await Assert.ThrowsAsync<PostgresException>(() => replica.ExecuteAsync("DELETE FROM products"));
        Assert.Equal(PostgresErrorCodes.ReadOnlySqlTransaction, refusal.SqlState);
    }
}

[Slow]
public sealed class ReplicaTests
{
    private const string Insert = "INSERT INTO products (name, price) VALUES ('cocoa', 1)";
    private const string Count = "SELECT count(*) FROM products";

    private static readonly TimeSpan _shortTimeout = TimeSpan.FromMilliseconds(300);

    /// <summary><c>VerifyReset</c> also compares all three servers with their dumps after the first test and after a promotion.</summary>
    [Fact]
    public async Task Every_test_finds_the_same_roles_and_data()
    {
        await using var tests = new TestSeries<Cluster>(static () => new Cluster());
        var cluster = tests.Fixture;
        Topology? first = null;

        Assert.Equal("", await RunAsync(async (server, main) =>
        {
            await main.ExecuteAsync(Insert);
            await server.WaitForReplicasAsync();
            Assert.Equal(3, await main.Replicas[1].ExecuteScalarAsync<long>(Count));
            Assert.Equal(server.Replicas[0].Instance.Access["connectionString"], server.Replicas[0].ConnectionString);
            Assert.Equal(server.Instance.Access["multiHostConnectionString"], main.MultiHostConnectionString);
        }));

        var options = cluster.Services.GetRequiredService<IOptions<TestOptions>>().Value;
        options.VerifyReset = false;
        Assert.Matches("^[^\n]*replay on postgres-replica-1 resumed$", await RunAsync(async (server, main) =>
        {
            await server.Replicas[0].PauseReplayAsync();
            await main.ExecuteAsync(Insert);
            await server.Replicas[1].WaitForCatchUpAsync();

            // On a busy machine, a short wait can end before its first query.
            var message = "";
            for (var attempt = 1; attempt <= 8 && !message.Contains("bytes of the log", StringComparison.Ordinal); attempt++)
            {
                var timeout = attempt * _shortTimeout;
                message = (await Assert.ThrowsAsync<WaitTimeoutException>(() => server.WaitForReplicasAsync(timeout))).Message;
            }

            Assert.Matches("postgres-replica-1 is [0-9]+ bytes of the log behind: its replay is paused", message);
            Assert.Equal(2, await main.Replicas[0].ExecuteScalarAsync<long>(Count));
        }));

        Assert.DoesNotContain("slow reset", await RunAsync(async (server, main) =>
        {
            await server.Topology.Faults.IsolateAsync(server.Replicas[0].Instance);
            await main.ExecuteAsync(Insert);
            await server.Replicas[1].WaitForCatchUpAsync();
            await Assert.ThrowsAsync<WaitTimeoutException>(() => server.Replicas[0].WaitForCatchUpAsync(_shortTimeout));
            Assert.Equal(2, await main.Replicas[0].ExecuteScalarAsync<long>(Count));
        }), StringComparison.Ordinal);

        Assert.DoesNotContain("slow reset", await RunAsync(async (server, main) =>
        {
            await server.Replicas[1].Instance.KillAsync();
            await main.ExecuteAsync(Insert);
        }), StringComparison.Ordinal);

        NpgsqlConnection? leftOpen = null;
        Assert.Matches("^[^\n]*left open was rolled back$", await RunAsync(async (_, main) =>
        {
            leftOpen = await main.Replicas[0].DataSource.OpenConnectionAsync();
            await new NpgsqlCommand($"BEGIN ISOLATION LEVEL REPEATABLE READ; {Count}", leftOpen).ExecuteNonQueryAsync();
            await main.ExecuteAsync(Insert);
        }));
        await Assert.ThrowsAnyAsync<NpgsqlException>(() => new NpgsqlCommand(Count, leftOpen).ExecuteScalarAsync());
        await leftOpen!.DisposeAsync();

        Assert.Matches("^[^\n]*slow reset of postgres-replica-1: the test promoted it$", await RunAsync(async (server, main) =>
        {
            await server.Replicas[0].PromoteAsync();
            await main.Replicas[0].ExecuteAsync(Insert);
            await server.WaitForReplicasAsync();
            await Assert.ThrowsAsync<InvalidOperationException>(() => server.Replicas[0].PromoteAsync());
        }));

        Assert.Contains("slow reset of postgres-replica-2: the test changed the file of ALTER SYSTEM", await RunAsync(async (server, _) =>
        {
            await QueryAsync(server.Replicas[1].SuperuserConnectionString, "ALTER SYSTEM SET primary_conninfo = ''");
            await QueryAsync(server.Replicas[1].SuperuserConnectionString, "SELECT pg_reload_conf()");
        }), StringComparison.Ordinal);

        options.VerifyReset = true;
        Assert.Contains("slow reset of postgres: the test changed the schema", await RunAsync(async (server, main) =>
        {
            await main.ExecuteAsync("DROP TABLE products CASCADE; CREATE TABLE numbers AS SELECT generate_series(1, 50000)");
            await server.WaitForReplicasAsync();
            await server.Replicas[1].PromoteAsync();
        }), StringComparison.Ordinal);

        options.VerifyReset = false;
        Assert.Contains("slow reset of postgres: the test restarted it", await RunAsync(async (server, main) =>
        {
            await server.Instance.KillAsync();
            await server.Replicas[1].PromoteAsync();
            await QueryAsync($"{main.MultiHostConnectionString};Target Session Attributes=primary", Insert);
            Assert.Equal(3, await main.Replicas[1].ExecuteScalarAsync<long>(Count));
        }), StringComparison.Ordinal);

        Assert.Equal("", await RunAsync(async (server, _) =>
        {
            await using var database = await server.CreateDatabaseAsync();
            Assert.Equal(2, await database.Replicas[0].ExecuteScalarAsync<long>(Count));
            Assert.Equal(2, await (await server.Instances.CreateAsync("blog")).Replicas[1].ExecuteScalarAsync<long>(Count));
            await server.Instances.All[0].DeleteAsync();
        }));

        Task<string> RunAsync(Func<PostgresServer, PostgresDatabase, Task> bodyAsync) => tests.RunAsync(async () =>
        {
            var (server, main) = (cluster.Server, cluster.Server.Queue.MainDatabase);
            Assert.Same(first ??= server.Topology, server.Topology);
            Assert.Equal(2, await main.ExecuteScalarAsync<long>(Count));
            foreach (var replica in main.Replicas)
            {
                Assert.Equal(2, await replica.ExecuteScalarAsync<long>(Count));
                Assert.True(await replica.ExecuteScalarAsync<bool>("SELECT pg_is_in_recovery() AND NOT pg_is_wal_replay_paused()"));
            }

            var primary = $"{main.MultiHostConnectionString};Target Session Attributes=primary";
            Assert.Equal(server.Instance.Endpoint!.Port, await QueryAsync(primary, "SELECT inet_server_port()"));
            await bodyAsync(server, main);
        });
    }

    [Fact]
    public async Task Another_server_of_a_system_gets_the_replica_and_a_synchronous_one_confirms_commits()
    {
        await using var system = new WithReader();
        await system.StartAsync();
        var server = system.GetServer<PostgresServer>();
        var (primary, replica) = (server.Instance.Plan.Allocation, server.Replicas[0].Instance.Plan.Allocation);
        var variables = system["reader"].Plan.Environment;

        Assert.Equal(replica.PeerPort, new NpgsqlConnectionStringBuilder(variables["READ"]).Port);
        Assert.Equal(
            $"127.0.0.1:{primary.PeerPort},127.0.0.1:{replica.PeerPort}", new NpgsqlConnectionStringBuilder(variables["ALL"]).Host);
        await QueryAsync(server.Instance.Access["connectionString"], $"SET synchronous_commit = remote_apply; {Insert}");
        Assert.Equal(3L, await QueryAsync(server.Replicas[0].ConnectionString, Count));
        Assert.Equal("sync", await QueryAsync(server.SuperuserConnectionString, "SELECT sync_state FROM pg_stat_replication"));

        await server.Replicas[0].PromoteAsync();
        Assert.Equal(1, await QueryAsync(server.Replicas[0].ConnectionString, "DELETE FROM products WHERE id = 1 RETURNING id"));
    }

    [Fact]
    public void A_spec_that_rules_out_replicas_is_refused()
    {
        var spec = new PostgresSpec { Replicas = 6, Settings = new Dictionary<string, string> { ["wal_level"] = "minimal" } };

        var problem = Assert.Throws<SpecException>(spec.ToTopologySpec);

        Assert.Contains("Replicas is 6; it must be 0 to 5", problem.Message, StringComparison.Ordinal);
        Assert.Contains("'wal_level'", problem.Message, StringComparison.Ordinal);
    }

    private static async Task<object?> QueryAsync(string connectionString, string sql)
    {
        await using var connection = new NpgsqlConnection(connectionString);
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync();
    }

    [AllowLinkFaults]
    private sealed class Cluster() : PostgresFixture(SqlMigration.FromFile("schema.sql"))
    {
        protected override PostgresSpec Configure(PostgresSpec spec) => spec with { Replicas = 2 };

        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(static options => options.VerifyReset = true);
    }

    [AllowLinkFaults]
    private sealed class WithReader() : SystemFixture(
        new ServerSpec("sleep", "600")
        {
            Name = "reader",
            Environment = new Dictionary<string, string>
            {
                ["READ"] = "{db-replica-1:connectionString}",
                ["ALL"] = "{db:multiHostConnectionString}",
            },
        },
        new PostgresSpec
        {
            Name = "db",
            Replicas = 1,
            PgBouncer = true,
            Migrations = [SqlMigration.FromFile("schema.sql")],
            CacheMigrations = false,
            Settings = new Dictionary<string, string> { ["synchronous_standby_names"] = "\"db-replica-1\"" },
        });
}
