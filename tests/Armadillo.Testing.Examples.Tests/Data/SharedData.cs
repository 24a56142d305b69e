using Armadillo.Testing;
using Armadillo.Testing.Postgres;

namespace Examples.Data.SharedData;

public sealed class SharedShopHost() : WebFixture<Program>(new PostgresSpec { Name = "Shop" })
{
    public override bool TestsShareData => true;
}

public sealed class OrderTests(SharedShopHost shop) : IClassFixture<SharedShopHost>
{
    private static int _orderCount;

    [Fact]
    public Task One_test_finds_the_orders_of_earlier_tests() => PlaceOrderAsync();

    [Fact]
    public Task Another_test_finds_the_orders_of_earlier_tests() => PlaceOrderAsync();

    private async Task PlaceOrderAsync()
    {
        using var client = shop.CreateClient();

        await client.PostAsync("/orders", null);

        Assert.Equal($"{Interlocked.Increment(ref _orderCount)}", await client.GetStringAsync("/orders"));
    }
}
