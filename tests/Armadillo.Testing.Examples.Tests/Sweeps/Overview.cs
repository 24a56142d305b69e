using Armadillo.Testing;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres;
using Microsoft.Extensions.DependencyInjection;

namespace Examples.Sweeps.Overview;

[ObserveConnections]
public sealed class Shop() : SystemFixture(
    new PostgresSpec { Name = "db", Migrations = [SqlMigration.FromFile("vouchers.sql")] },
    new ApplicationSpec<Program>("web")
    {
        Environment = { ["ConnectionStrings__Shop"] = "{db:connectionString}", ["HasPayouts"] = "true" },
    })
{
    /// <summary>The classes of this file take turns with one process.</summary>
    protected override void ConfigureServices(IServiceCollection services) =>
        services.Configure<TestOptions>(options => options.Sharing = TopologySharing.EqualSpecs);
}

#region docs/sweeps/sweeps.md
public sealed class VoucherTests(Shop shop) : IClassFixture<Shop>
{
    private readonly HttpClient _client = shop["web"].HttpClient;

    [Fact]
    public Task Twice_at_once() => shop.SweepRacesAsync(RedeemAsync);

    [Fact]
    public Task With_a_lost_response() => shop.SweepLostResponsesAsync(RedeemAsync, application: shop["web"]);

    [Fact]
    public Task With_a_crash() => shop.SweepAsync(shop["web"], RedeemAsync);

    private Task<HttpResponseMessage> RedeemAsync(CancellationToken token) => _client.PostAsync("/vouchers/1/redeem", null, token);
}
#endregion

public sealed class ArrangeTests(Shop shop) : IClassFixture<Shop>
{
    [Fact]
    public async Task A_new_voucher_is_redeemed_once()
    {
        #region docs/sweeps/sweeps.md
        var client = shop["web"].HttpClient;
        await shop.Arrange(async token => (await client.PostAsync("/vouchers", null, token)).Headers.Location)
            .SweepRacesAsync((voucher, token) => client.PostAsync($"{voucher}/redeem", null, token));
        #endregion
    }
}

public sealed class PayoutTests(Shop shop) : IClassFixture<Shop>
{
    [Fact]
    public Task A_payout_happens_once() => shop.Arrange(LogInAsync).SweepRacesAsync(
        (user, token) => user.Client.PostAsync("/payouts", Form(user.Antiforgery, ("amount", "50")), token));

    private async Task<(HttpClient Client, string Antiforgery)> LogInAsync(CancellationToken token)
    {
        var handler = new HttpClientHandler { UseCookies = true, AllowAutoRedirect = false };
        var client = new HttpClient(handler) { BaseAddress = shop["web"].HttpClient.BaseAddress };
        var antiforgery = await ReadAntiforgeryAsync(client, "/login", token);
        await client.PostAsync("/login", Form(antiforgery, ("user", "ann"), ("password", "correct horse")), token);
        return (client, await ReadAntiforgeryAsync(client, "/payouts", token));
    }

    private static async Task<string> ReadAntiforgeryAsync(HttpClient client, string page, CancellationToken token) =>
        System.Text.RegularExpressions.Regex.Match(
            await client.GetStringAsync(page, token), "name=\"__RequestVerificationToken\"[^>]* value=\"([^\"]+)").Groups[1].Value;

    private static FormUrlEncodedContent Form(string antiforgery, params (string Name, string Value)[] fields) =>
        new(fields.Append(("__RequestVerificationToken", antiforgery)).ToDictionary());
}

public sealed class CreditTests(Shop shop) : IClassFixture<Shop>
{
    private readonly HttpClient _client = shop["web"].HttpClient;

    [Fact]
    public Task Every_redeemed_voucher_has_its_credit() => shop.SweepAsync(
        shop["web"],
        action: token => _client.PostAsync("/vouchers/1/redeem", null, token),
        invariant: async token => Assert.Equal("0", await _client.GetStringAsync("/vouchers/uncredited", token)));

    [Fact]
    public Task Exactly_one_of_two_requests_succeeds() => shop.SweepRacesAsync(
        token => _client.PostAsync("/vouchers/1/redeem", null, token),
        token => _client.PostAsync("/vouchers/1/redeem", null, token),
        invariant: (outcomes, _) => Task.FromResult(Assert.Single(outcomes, outcome => outcome.Value?.IsSuccessStatusCode == true)));
}

public sealed class InvariantTests(Shop shop) : IClassFixture<Shop>
{
    [Fact]
    public async Task Every_redeemed_voucher_has_its_credit()
    {
        #region docs/sweeps/sweeps.md
        var client = shop["web"].HttpClient;
        await shop.SweepRacesAsync(
            token => client.PostAsync("/vouchers/1/redeem", null, token),
            new RaceOptions { Invariant = async token => Assert.Equal("0", await client.GetStringAsync("/vouchers/uncredited", token)) });
        #endregion
    }
}
