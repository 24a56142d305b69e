using System.Net;
using System.Net.Http.Json;

namespace Shop.Tests;

/// <summary>End-to-end tests through the running programs. They ask for the fixture and not for a TestDatabase, so each has the servers to itself.</summary>
public sealed class RunningShopTests(RunningShop shop) : IClassFixture<RunningShop>
{
    private static readonly HttpClient _http = new();

    [Fact]
    public async Task An_order_arrives_in_the_database()
    {
        var answer = await PlaceOrderAsync();

        Assert.Equal(HttpStatusCode.Created, answer.StatusCode);
        Assert.True(await shop.Web.Database.ExecuteScalarAsync<bool>("SELECT EXISTS (SELECT FROM orders WHERE quantity = 3)"));
    }

    [Fact]
    public async Task The_shop_recovers_after_PostgreSQL_is_killed()
    {
        await shop.Server.Instance.KillAsync();
        Assert.Equal(HttpStatusCode.InternalServerError, (await PlaceOrderAsync()).StatusCode);

        await shop.Server.Instance.RestartAsync();
        await shop.Topology.WaitAsync(Condition.Http("/health"), shop.Web.Instance, TimeSpan.FromSeconds(30));

        Assert.Equal(HttpStatusCode.Created, (await PlaceOrderAsync()).StatusCode);
    }

    [Fact]
    public async Task Programs_in_other_languages_can_be_tested()
    {
        var reports = await shop.Server.StartApplicationAsync(new ApplicationSpec("reports", "node", "server.js")
        {
            SourceDirectory = "reports",
            BuildCommands = [["npm", "install", "--ignore-scripts", "--no-package-lock", "--no-audit", "--no-fund"]],
        });

        Assert.Equal("{\"value\":354.2}", await _http.GetStringAsync(reports.Address));
    }

    private Task<HttpResponseMessage> PlaceOrderAsync() => _http.PostAsJsonAsync(new Uri(shop.Web.Address, "orders"), new { Product = "tea", Quantity = 3 });
}
