using Armadillo.Testing.Postgres;

namespace Examples.Postgres.Recovery;

public sealed class Shop() : PostgresFixture(Migration.FromFile("schema.sql"));

public sealed class RecoveryTests(Shop shop) : IClassFixture<Shop>
{
    [Fact]
    public async Task Nothing_committed_is_lost_when_the_server_is_killed()
    {
        await using var database = await shop.CreateDatabaseAsync();
        await database.ExecuteAsync("INSERT INTO orders VALUES (42)");
        await shop.Server.Instance.KillAsync();
        await shop.Server.Instance.RestartAsync();
        Assert.Equal(42, await database.ExecuteScalarAsync<int>("SELECT id FROM orders"));
    }
}
