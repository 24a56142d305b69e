using System.Net;
using System.Net.Http.Json;
using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;

namespace Shop.Tests;

/// <summary>One web application in the test process for many tests. Its database is reset after each of them.</summary>
public sealed class ShopHost : WebApplicationFactory<Program>, IAsyncLifetime
{
    public PostgresFixture Postgres { get; } =
        new() { InitialSpec = new() { Migrations = [.. SqlMigration.FromDirectory("migrations")] } };

    public Task InitializeAsync() => Postgres.StartAsync();

    async Task IAsyncLifetime.DisposeAsync()
    {
        await DisposeAsync();
        await Postgres.DisposeAsync();
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder) => builder
        .UseSetting("ConnectionStrings:Shop", Postgres.ConnectionString)
        .ConfigureLogging(logging => logging.AddTestOutput(Postgres));
}

public sealed class HostTests(ShopHost host) : IClassFixture<ShopHost>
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
