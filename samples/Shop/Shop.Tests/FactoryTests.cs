using System.Net;
using System.Net.Http.Json;

namespace Shop.Tests;

/// <summary>Beside a web fixture, a <see cref="TestDatabase"/> is the database of its application.</summary>
public sealed class FactoryTests(ShopHost shop, TestDatabase database)
{
    [Theory]
    [InlineData("tea", 3, HttpStatusCode.Created)]
    [InlineData("coffee", 3, HttpStatusCode.Conflict)]
    public async Task Only_what_is_in_stock_can_be_ordered(string product, int quantity, HttpStatusCode expected)
    {
        using var client = shop.CreateClient();

        var answer = await client.PostAsJsonAsync("/orders", new { Product = product, Quantity = quantity });

        Assert.Equal(expected, answer.StatusCode);
        Assert.Equal(expected == HttpStatusCode.Created ? 1 : 0, await database.ExecuteScalarAsync<long>("SELECT count(*) FROM orders"));
    }
}
