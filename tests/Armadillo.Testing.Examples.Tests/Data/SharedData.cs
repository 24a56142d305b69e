using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;

namespace Examples.Data.SharedData;

#region docs/start/migrating.md
public sealed class ShopHost : WebApplicationFactory<Program>, IAsyncLifetime
{
    private readonly PostgresFixture _postgres = new() { TestsShareData = true };

    public Task InitializeAsync() => _postgres.StartAsync();

    async Task IAsyncLifetime.DisposeAsync()
    {
        await DisposeAsync();
        await _postgres.DisposeAsync();
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder) =>
        builder.UseSetting("ConnectionStrings:Shop", _postgres.ConnectionString);
}
#endregion

public sealed class OrderTests(ShopHost shop) : IClassFixture<ShopHost>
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
