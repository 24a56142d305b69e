using Armadillo.Testing;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Hosting;
using Xunit.Abstractions;

namespace Examples.Postgres.Tutorial;

#region docs/sweeps/tutorial.md
public class ShopHost() : WebFixture<Program>(new PostgresSpec { Name = "Shop", Migrations = [SqlMigration.FromFile("vouchers.sql")] });
#endregion

#region docs/sweeps/tutorial.md
public sealed class VoucherTests(ShopHost shop)
{
    private readonly HttpClient _client = shop.CreateClient();

    [Fact]
    public Task A_voucher_is_redeemed_once() => shop.Servers.SweepRacesAsync(token => _client.PostAsync("/vouchers/1/redeem", null, token));
}
#endregion

public sealed class HostWithRace : ShopHost
{
    protected override void ConfigureWebHost(IWebHostBuilder builder) =>
        base.ConfigureWebHost(builder.UseSetting("VouchersHaveRace", "true"));
}

public sealed class BeforeTheFixTests(HostWithRace shop, ITestOutputHelper output) : IClassFixture<HostWithRace>
{
    [Fact]
    public async Task The_sweep_finds_the_second_credit()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(new VoucherTests(shop).A_voucher_is_redeemed_once);

        output.WriteLine(failure.Message);
        Assert.Equal(SweepFindings.WrongData, failure.Findings);
        Assert.Contains("credits", failure.Message, StringComparison.Ordinal);
    }
}
