using System.Net.Http.Json;
using Armadillo.Testing.Etcd;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Redis;
using Armadillo.Testing.RequestFailures;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using StackExchange.Redis;

namespace Armadillo.Testing.Kits.Tests.Faults;

/// <summary>What real clients see of a full disk, and that the kits reset a server whose data is on such a disk.</summary>
[Needs("postgres", "redis-server", "etcd")]
public sealed class FullDiskTests
{
    [Fact]
    public async Task Npgsql_gets_disk_full_as_from_a_failure_point_and_recovers()
    {
        const string Insert = "INSERT INTO sales SELECT generate_series(1, 1000)";
        await using var series = await Series.StartAsync(static () => new Till());
        var (till, db) = (series.Fixture, series.Fixture["db"]);
        await using var source = NpgsqlDataSource.Create($"{db.Access["connectionString"]};Pooling=false");

        await series.RunAsync(async () =>
        {
            PostgresException injected;
            await using (await db.FailurePoints.SetAsync(Requests.Writing("sales"), PostgresErrors.DiskFull))
            {
                injected = await Assert.ThrowsAsync<PostgresException>(() => QueryAsync(Insert));
            }

            await using (await till.Topology.Faults.FillDiskAsync(db))
            {
                var failure = await Assert.ThrowsAsync<PostgresException>(() => QueryAsync(Insert));
                Assert.Equal(PostgresErrorCodes.DiskFull, failure.SqlState);
                Assert.Equal((failure.Severity, failure.SqlState, failure.Hint), (injected.Severity, injected.SqlState, injected.Hint));
                await till.Topology.WaitAsync(Condition.LogLine("No space left on device"), db, TimeSpan.FromMinutes(1));
            }

            await QueryAsync($"SET synchronous_commit = on; {Insert}");
            await (await till.Topology.Faults.KillAsync(db)).HealAsync();
            Assert.Equal(1000L, await QueryAsync("SELECT count(*) FROM sales"));
        });

        // The fault is forgotten, and only the data directory can undo the change.
        var output = await series.RunAsync(async () =>
        {
            Assert.Equal(0L, await QueryAsync("SELECT count(*) FROM sales"));
            await QueryAsync("DROP TABLE sales");
            await till.Topology.Faults.FillDiskAsync(db);
        });

        Assert.Contains("full disk of db, healed", output, StringComparison.Ordinal);
        Assert.Contains("slow reset of db", output, StringComparison.Ordinal);
        await series.RunAsync(() => QueryAsync(Insert));
        Assert.Same(db, till["db"]);

        async Task<object?> QueryAsync(string sql)
        {
            await using var command = source.CreateCommand(sql);
            return await command.ExecuteScalarAsync();
        }
    }

    [Fact]
    public async Task StackExchange_Redis_gets_MISCONF_and_recovers()
    {
        await using var series = await Series.StartAsync(static () => new Cache());
        var (topology, server) = (series.Fixture.Topology, series.Fixture.GetServer<RedisServer>());
        await using var client = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString);

        await series.RunAsync(async () =>
        {
            await using (await topology.Faults.FillDiskAsync(server.Instance))
            {
                await AssertRefusedAsync();
            }

            await topology.WaitForAsync("Redis accepts writes", _ => WriteAsync());
        });

        // Redis notices only a second later that the cleanup has ended the fault.
        await series.RunAsync(async () =>
        {
            await WriteAsync();
            await topology.Faults.FillDiskAsync(server.Instance);
            await AssertRefusedAsync();
        });

        await series.RunAsync(async () =>
        {
            Assert.Equal("0", await server.ExecuteAsync("DBSIZE"));
            await server.ExecuteAsync("SET", "key", "value");
        });
        Assert.Same(topology, series.Fixture.Topology);

        Task<bool> WriteAsync() => client.GetDatabase().StringSetAsync("key", new string('x', 10_000));

        async Task AssertRefusedAsync()
        {
            // Redis responds before it appends to its file.
            var failure = await topology.WaitForAsync("Redis refuses writes", async _ => await Record.ExceptionAsync(WriteAsync));
            Assert.Matches("^MISCONF .*No space left on device", Assert.IsType<RedisServerException>(failure).Message);
        }
    }

    [Fact]
    public async Task A_server_that_crashes_of_it_is_reported_with_the_fault_and_the_next_test_gets_a_fresh_one()
    {
        await using var series = new TestSeries<Registry>(static () => new Registry());
        var registry = series.Fixture;

        var (_, problems) = await series.TryRunAsync(
            async () =>
            {
                await using var fault = await registry.Topology.Faults.FillDiskAsync(registry["etcd"]);
                await Assert.ThrowsAsync<InstanceCrashedException>(() => registry.Topology.WaitForAsync("never", async _ =>
                {
                    await PutAsync();
                    return false;
                }));
            },
            [registry]);

        var report = Assert.IsType<InstanceCrashedException>(Assert.Single(problems)).Report;
        Assert.Contains("fault: full disk of etcd", report.Circumstances);
        Assert.Contains("no space left on device", report.ToText(), StringComparison.Ordinal);
        await series.RunAsync(PutAsync);

        async Task PutAsync()
        {
            var entry = new { key = EtcdServer.Encode("key"), value = EtcdServer.Encode(new string('x', 500_000)) };
            using var response = await registry["etcd"].HttpClient.PostAsJsonAsync("/v3/kv/put", entry);
            response.EnsureSuccessStatusCode();
        }
    }

    [AllowDiskFaults]
    [ObserveConnections]
    private sealed class Till() : SystemFixture(
        new PostgresSpec { Name = "db", Migrations = [SqlMigration.FromSql("CREATE TABLE sales (id integer)")] });

    [AllowDiskFaults]
    private sealed class Cache : TopologyFixture<RedisSpec>
    {
        protected override RedisSpec Configure(RedisSpec spec) => spec with { Arguments = ["--appendonly", "yes", "--appendfsync", "no"] };
    }

    [AllowDiskFaults]
    private sealed class Registry() : SystemFixture(new EtcdSpec())
    {
        protected override void ConfigureServices(IServiceCollection services) => services
            .Configure<ArmadilloOptions>(options => options.Retention = Retention.Delete)
            .Configure<TestOptions>(options => options.FailureBundles = false);
    }
}
