using System.Net;
using System.Net.Http.Json;
using Npgsql;

namespace Shop.Tests;

/// <summary>The shop's web application as a process with a database. It keeps running, and each test finds the database as the migrations made it.</summary>
public sealed class ShopApplication() : SystemFixture(
    new PostgresSpec { Name = "db", Migrations = [.. SqlMigration.FromDirectory("migrations")] },
    new ApplicationSpec<Program>("web") { Environment = { ["ConnectionStrings__Shop"] = "{db:connectionString}" } });

public sealed class ApplicationTests(ShopApplication shop) : IClassFixture<ShopApplication>
{
    [Theory]
    [InlineData("tea", 3)]
    [InlineData("tea", 4)]
    [InlineData("coffee", 1)]
    public async Task An_order_is_the_first_one(string product, int quantity)
    {
        var answer = await shop["web"].HttpClient.PostAsJsonAsync("/orders", new { Product = product, Quantity = quantity });

        Assert.Equal(HttpStatusCode.Created, answer.StatusCode);
        Assert.Equal("1", await shop["web"].HttpClient.GetStringAsync("/orders"));
        await using var database = NpgsqlDataSource.Create(shop.GetServer<PostgresServer>().ConnectionString);
        Assert.Equal(quantity, await database.CreateCommand("SELECT quantity FROM orders WHERE id = 1").ExecuteScalarAsync());
    }
}
