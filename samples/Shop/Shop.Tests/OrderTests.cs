namespace Shop.Tests;

/// <summary>Each test has a fresh database, so the classes of this file run in parallel on one server.</summary>
public sealed class OrderTests(TestDatabase database) : IClassFixture<ShopDatabase>
{
    private readonly Orders _orders = new(database.DataSource);

    [Fact]
    public async Task An_order_is_stored()
    {
        Assert.True(await _orders.PlaceAsync("tea", 2));

        Assert.Equal(1, await _orders.CountAsync());
    }

    [Fact]
    public async Task An_order_that_exceeds_the_stock_is_rejected()
    {
        Assert.False(await _orders.PlaceAsync("coffee", 2));

        Assert.Equal(0, await _orders.CountAsync());
    }
}

public sealed class StockTests(TestDatabase database) : IClassFixture<ShopDatabase>
{
    private readonly Orders _orders = new(database.DataSource);

    [Fact]
    public async Task The_last_item_is_sold_only_once()
    {
        var sold = await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => _orders.PlaceAsync("coffee", 1)));

        Assert.Single(sold, true);
        Assert.Equal(0, await database.ExecuteScalarAsync<int>("SELECT stock FROM products WHERE name = 'coffee'"));
    }
}
