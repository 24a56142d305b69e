using Armadillo.Testing;
using Armadillo.Testing.Postgres;

namespace Examples.Data.Sharing;

[ReuseApplication]
public sealed class ParallelShopHost() : WebFixture<Program>(new PostgresSpec { Name = "Shop" });

public sealed class OrderPageTests(ParallelShopHost shop)
{
    [Fact]
    public async Task There_is_no_order_yet() => Assert.Equal("0", await shop.CreateClient().GetStringAsync("/orders"));
}
