namespace Armadillo.Testing.Sweeps.Tests.Effects;

[Needs("postgres")]
public sealed class LateRepairTests
{
    private const string Advice = "for a repair, and nothing was sent";

    [Fact]
    public async Task A_repair_is_awaited_although_the_application_looks_idle_and_was_silent_in_an_earlier_sweep()
    {
        await using var shop = new RepairingShop();
        await shop.StartAsync();
        var web = shop["web"];
        var options = new SweepOptions { Only = "after INSERT orders", Arrange = token => web.HttpClient.PostAsync("/forget", token) };

        var failure = await Assert.ThrowsAsync<SweepException>(() => shop.SweepAsync(
            web, token => web.HttpClient.PostAsync("/two-inserts", token), options with { RecoveryTimeout = TimeSpan.FromSeconds(2) }));
        var points = await shop.SweepAsync(web, token => web.HttpClient.PostAsync("/journal", token), options);

        Assert.Contains(Advice, failure.Message, StringComparison.Ordinal);
        Assert.Equal(["after INSERT orders"], points);
    }

    [ObserveConnections]
    private sealed class RepairingShop() : SystemFixture(
        Schema.Database,
        Schema.Application("web") with { Environment = new() { ["Db"] = "{db:connectionString}", ["Journal"] = "{data}/journal" } });
}
