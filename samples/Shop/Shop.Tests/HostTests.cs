using System.Net;
using System.Net.Http.Json;

namespace Shop.Tests;

/// <summary>One web application in the test process for many tests. Its database is reset after each of them.</summary>
public sealed class ShopHost() : WebFixture<Program>(
    new PostgresSpec { Name = "Shop", Migrations = [.. SqlMigration.FromDirectory("migrations")] });

public sealed class HostTests(ShopHost host)
{
    [Theory]
    [InlineData("tea")]
    [InlineData("coffee")]
    public async Task An_order_is_the_only_one(string product)
    {
        using var client = host.CreateClient();

        var response = await client.PostAsJsonAsync("/orders", new { Product = product, Quantity = 1 });

        Assert.Equal(HttpStatusCode.Created, response.StatusCode);
        Assert.Equal("1", await client.GetStringAsync("/orders"));
    }
}
