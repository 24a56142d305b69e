using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using ExampleShop;

namespace Examples.Readme.DatabasePerTest;

#region README.md
public sealed class ShopDatabase() : PostgresFixture(SqlMigration.FromFile("schema.sql"));

public sealed class OrderTests(TestDatabase database) : IClassFixture<ShopDatabase>
{
    [Fact]
    public async Task An_order_is_stored() => Assert.True(await new Orders(database.DataSource).PlaceAsync("tea", 2));
}
#endregion
