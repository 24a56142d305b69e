using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using ExampleShop;

namespace Examples.Data.Sharing;

#region docs/data/sharing.md
public sealed class ShopDatabase() : PostgresFixture(SqlMigration.FromDirectory("migrations"));

public sealed class CheckoutTests(TestDatabase database) : IClassFixture<ShopDatabase>
{
    [Fact]
    public async Task An_order_is_stored() => Assert.True(await new Orders(database.DataSource).PlaceAsync("tea", 2));
}

public sealed class ReportTests(TestDatabase database) : IClassFixture<ShopDatabase>
{
    [Fact]
    public async Task There_is_no_order_yet() => Assert.Equal(0, await new Orders(database.DataSource).CountAsync());
}
#endregion

#region docs/servers/applications.md
[ReuseApplication]
public sealed class ParallelShopHost() : WebFixture<Program>(new PostgresSpec { Name = "Shop" });

public sealed class OrderPageTests(ParallelShopHost shop)
{
    [Fact]
    public async Task There_is_no_order_yet() => Assert.Equal("0", await shop.CreateClient().GetStringAsync("/orders"));
}
#endregion
