using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Redis;

namespace Examples.Readme.WebApplication;

#region README.md
public sealed class ShopHost() : WebFixture<Program>(new PostgresSpec { Name = "Shop" }, new RedisSpec { Name = "Cache" });

public sealed class OrderPageTests(ShopHost shop)
{
    [Fact]
    public async Task There_is_no_order_yet() => Assert.Equal("0", await shop.CreateClient().GetStringAsync("/orders"));
}
#endregion
