using Armadillo.Testing.Tests.Baselines;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

public sealed class LinkPortTests
{
    [Fact]
    public async Task Tests_get_the_client_ports_and_the_reset_works()
    {
        await using var series = new TestSeries<LinkedShop>(static () => new LinkedShop());
        var shop = series.Fixture;

        var output = await series.RunAsync(async () =>
        {
            var server = shop.Server;
            var (port, pooledPort) = (server.Instance.Plan.Allocation.ClientPort, server.PgBouncer!.Plan.Allocation.ClientPort);
            Assert.NotEqual(server.Instance.Endpoint!.Port, port);
            Assert.Equal([port, port], [server.Port, GetPort(server.SuperuserConnectionString)]);
            var named = await server.Instances.CreateAsync("blog");
            foreach (var database in new PostgresDatabase[] { await server.CreateDatabaseAsync(), named, server.Queue.MainDatabase })
            {
                Assert.Equal([port, port, port], [database.Port, GetPort(database.ConnectionString), new Uri(database.Url).Port]);
                Assert.Equal([pooledPort, pooledPort], [GetPort(database.PooledConnectionString), new Uri(database.PooledUrl).Port]);
                Assert.Equal(2, await database.ExecuteAsync("UPDATE products SET name = name || '!'"));
            }
        });
        var slowOutput = await series.RunAsync(async () =>
        {
            await AssertBaselineAsync();
            await shop.Server.Queue.MainDatabase.ExecuteAsync("DROP TABLE products CASCADE");
        });
        await series.RunAsync(AssertBaselineAsync);

        Assert.DoesNotContain("slow reset", output, StringComparison.Ordinal);
        Assert.Contains("slow reset", slowOutput, StringComparison.Ordinal);

        async Task AssertBaselineAsync() => Assert.Equal(
            2, await shop.Server.Queue.MainDatabase.ExecuteScalarAsync<long>("SELECT count(*) FROM products WHERE name NOT LIKE '%!'"));
    }

    private static int GetPort(string connectionString) => new NpgsqlConnectionStringBuilder(connectionString).Port;

    [AllowLinkFaults]
    private sealed class LinkedShop() : PostgresFixture(SqlMigration.FromFile("schema.sql"))
    {
        protected override PostgresSpec Configure(PostgresSpec spec) => spec with { PgBouncer = true };
    }
}
