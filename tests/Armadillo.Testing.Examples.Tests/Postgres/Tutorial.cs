using Armadillo.Testing;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Xunit.Abstractions;

namespace Examples.Postgres.Tutorial;

#region docs/sweeps/tutorial.md
[ObserveConnections]
public sealed class ShopServers() : SystemFixture(new PostgresSpec { Name = "db", Migrations = [SqlMigration.FromFile("vouchers.sql")] });

public class ShopHost : WebApplicationFactory<Program>, IAsyncLifetime
{
    public ShopServers Servers { get; } = new();

    public Task InitializeAsync() => Servers.StartAsync();

    async Task IAsyncLifetime.DisposeAsync()
    {
        await DisposeAsync();
        await Servers.DisposeAsync();
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder) =>
        builder.UseSetting("ConnectionStrings:Shop", Servers["db"].Access["connectionString"]);
}
#endregion

#region docs/sweeps/tutorial.md
public sealed class VoucherTests(ShopHost shop) : IClassFixture<ShopHost>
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
