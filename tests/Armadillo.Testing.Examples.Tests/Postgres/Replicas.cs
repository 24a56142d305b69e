using Armadillo.Testing;
using Armadillo.Testing.Postgres;

namespace Examples.Postgres.Replicas;

#region docs/servers/postgres.md
public sealed class ReplicatedShop() : PostgresFixture(SqlMigration.FromFile("schema.sql"))
{
    protected override PostgresSpec Configure(PostgresSpec spec) => spec with { Replicas = 2 };
}

public sealed class ReportTests(TestDatabase database) : IClassFixture<ReplicatedShop>
{
    [Fact]
    public async Task A_report_reads_from_a_replica()
    {
        await database.ExecuteAsync("INSERT INTO orders VALUES (42)");
        await database.WaitForReplicasAsync();

        Assert.Equal(42, await database.Replicas[0].ExecuteScalarAsync<int>("SELECT id FROM orders"));
    }
}
#endregion

#region docs/servers/postgres.md
public sealed class FailoverTests(PostgresServer server) : IClassFixture<ReplicatedShop>
{
    [Fact]
    public async Task Orders_survive_a_failover()
    {
        await using var database = await server.CreateDatabaseAsync();
        await database.ExecuteAsync("INSERT INTO orders VALUES (42)");
        await server.WaitForReplicasAsync();

        await server.Instance.KillAsync();
        await server.Replicas[0].PromoteAsync();

        Assert.Equal(1, await database.Replicas[0].ExecuteAsync("DELETE FROM orders"));
    }
}
#endregion
