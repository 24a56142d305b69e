using System.Net;
using System.Net.Http.Json;

namespace Shop.Tests;

/// <summary>The shop with everything that it needs in production. Each server finds the others by their names.</summary>
public sealed class ShopSystem() : SystemFixture(
    new PostgresSpec { Name = "db", Migrations = [.. SqlMigration.FromDirectory("migrations")] },
    new RedisSpec { Name = "cache" },
    new ApplicationSpec<Program>("web")
    {
        Environment = { ["ConnectionStrings__Shop"] = "{db:connectionString}", ["Cache"] = "{cache:connectionString}" },
    });

public sealed class SystemTests(ShopSystem shop) : IClassFixture<ShopSystem>
{
    private readonly HttpClient _http = shop["web"].HttpClient;

    [Theory]
    [InlineData("tea")]
    [InlineData("coffee")]
    public async Task An_ordered_product_is_the_only_recent_one(string product)
    {
        Assert.Equal(HttpStatusCode.Created, (await OrderAsync(product)).StatusCode);

        Assert.Equal([product], await _http.GetFromJsonAsync<string[]>("/recent") ?? []);
        Assert.Equal("1", await _http.GetStringAsync("/orders"));
    }

    [Fact]
    public async Task The_shop_takes_orders_while_the_cache_is_down()
    {
        await shop["cache"].KillAsync();

        Assert.Equal(HttpStatusCode.Created, (await OrderAsync("tea")).StatusCode);
    }

    private Task<HttpResponseMessage> OrderAsync(string product) => _http.PostAsJsonAsync("/orders", new { Product = product, Quantity = 1 });
}
