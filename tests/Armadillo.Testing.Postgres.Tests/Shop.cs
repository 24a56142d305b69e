namespace Armadillo.Testing.Postgres.Tests;

public sealed class Shop() : PostgresFixture(SqlMigration.FromFile("schema.sql"));

/// <summary>Two tests: if the first one stopped the injected server, the second one would fail.</summary>
public sealed class InjectedServerTests(PostgresServer server) : IClassFixture<Shop>
{
    [Theory]
    [InlineData("first")]
    [InlineData("second")]
    public async Task A_test_can_ask_for_the_server(string name)
    {
        var instance = await server.Instances.CreateAsync(name);

        Assert.Equal(2, await instance.ExecuteScalarAsync<long>("SELECT count(*) FROM products"));
        await instance.DeleteAsync();
    }
}

public sealed class PooledShop() : PostgresFixture(SqlMigration.FromFile("schema.sql"))
{
    protected override PostgresSpec Configure(PostgresSpec spec) => spec with { PgBouncer = true };
}
