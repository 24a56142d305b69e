using System.Net;
using System.Net.Http.Json;
using Armadillo.Testing;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Redis;

namespace Examples.Readme.SeveralServers;

public sealed class Shop() : SystemFixture(
    new PostgresSpec { Name = "db", Migrations = [.. SqlMigration.FromDirectory("migrations")] },
    new RedisSpec { Name = "cache" },
    new ApplicationSpec<Program>("web")                                          // your project
    {
        Environment = { ["ConnectionStrings__Shop"] = "{db:connectionString}", ["Cache"] = "{cache:connectionString}" },
    });

public sealed class OrderTests(Shop shop) : IClassFixture<Shop>
{
    [Fact]
    public async Task The_shop_takes_orders_while_the_cache_is_down()
    {
        await shop["cache"].KillAsync();

        var response = await shop["web"].HttpClient.PostAsJsonAsync("/orders", new { Product = "tea", Quantity = 1 });

        Assert.Equal(HttpStatusCode.Created, response.StatusCode);
    }
}

#region docs/faults/failure-points.md
public sealed class CrashTests(Shop shop) : IClassFixture<Shop>
{
    [Fact]
    public async Task The_order_survives_a_crash_after_its_commit()
    {
        await using var point = await shop["web"].FailurePoints.SetAsync("order-committed", Fail.Crash.Once());
        await Assert.ThrowsAsync<HttpRequestException>(() => shop["web"].HttpClient.PostAsync("/orders", null));
        await shop["web"].RestartAsync();

        Assert.Equal("1", await shop["web"].HttpClient.GetStringAsync("/orders"));
    }
}
#endregion
