using Armadillo.Testing.Postgres;
using Npgsql;

namespace Examples.Postgres.Names;

#region docs/servers/postgres.md
public sealed class Shop : PostgresFixture
{
    protected override PostgresSpec Configure(PostgresSpec spec) =>
        spec with { Database = "shop", User = "clerk", Password = "secret", Superuser = true };
}
#endregion

public sealed class NameTests(Shop shop) : IClassFixture<Shop>
{
    [Fact]
    public async Task The_chosen_user_is_a_superuser_in_the_chosen_database()
    {
        await using var source = NpgsqlDataSource.Create(
            $"Host=127.0.0.1;Port={shop.Server.Port};Database=shop;Username=clerk;Password=secret");
        await using var command = source.CreateCommand("SHOW is_superuser");

        Assert.Equal("on", await command.ExecuteScalarAsync());
    }
}
