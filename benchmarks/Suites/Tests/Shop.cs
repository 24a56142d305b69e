using Microsoft.AspNetCore.Mvc.Testing;

namespace Armadillo.Benchmarks.Suites;

/// <summary>The steps that the shapes share. Each test expects empty tables and the seed of the migration.</summary>
public static class Shop
{
    public const int SoldProduct = 7;
    public const string ProductCount = "100000";

    /// <summary>Respawn cannot restore a seed. The fastest way around it is a statement that knows what the tests change.</summary>
    public static string RestoreSeed { get; } = $"UPDATE products SET stock = 10 WHERE id = {SoldProduct}";

    public static TheoryData<int> Rounds(int count) => [.. Enumerable.Range(0, count)];

    public static async Task OrderAsync(WebApplicationFactory<Program> factory)
    {
        var response = await factory.CreateClient().PostAsync("/orders", null);

        Assert.Equal("1 order, 2 countries", await response.Content.ReadAsStringAsync());
    }
}
