namespace Armadillo.Testing.Sweeps.Tests.Effects;

[Needs("postgres")]
[Slow]
public sealed class LateRepairTests
{
    private const string Advice = "for a repair, and saw no request";

    [Fact]
    public async Task Half_done_work_is_found_and_a_repair_is_awaited_although_the_application_looks_idle_and_was_silent_before()
    {
        await using var shop = new RepairingShop();
        await shop.StartAsync();
        var web = shop["web"];
        var options = new SweepOptions { Only = "after INSERT orders", Arrange = token => web.HttpClient.PostAsync("/forget", token) };

        var failure = await Assert.ThrowsAsync<SweepException>(() => shop.SweepAsync(
            web, token => web.HttpClient.PostAsync("/two-inserts", token), options with { RecoveryTimeout = TimeSpan.FromSeconds(2) }));
        var points = await shop.SweepAsync(web, token => web.HttpClient.PostAsync("/journal", token), options);

        Assert.Matches(@"\AWrites to .* without one transaction: lines lacks 1 row\nWrong data after a crash of web", failure.Message);
        Assert.Contains("Missing from a complete run: lines", failure.Message, StringComparison.Ordinal);
        Assert.Contains(Advice, failure.Message, StringComparison.Ordinal);
        Assert.Equal(["after INSERT orders"], points);
    }

    [Fact]
    public async Task A_wait_in_which_a_repair_was_tried_is_not_called_needless()
    {
        await using var shop = new RepairingShop();
        await shop.StartAsync();
        var web = shop["web"];
        var options = new SweepOptions
        {
            Only = "after INSERT orders",
            Arrange = token => web.HttpClient.PostAsync("/forget", token),
            RecoveryTimeout = TimeSpan.FromSeconds(4),
        };

        // The repair adds the line, but knows nothing of the deposit.
        var failure = await Assert.ThrowsAsync<SweepException>(() => shop.SweepAsync(
            web,
            async token =>
            {
                await web.HttpClient.PostAsync("/journal", token);
                await web.HttpClient.PostAsync("/deposit", token);
            },
            options));

        Assert.Equal(SweepFindings.WrongData, failure.Findings);
        Assert.DoesNotContain(Advice, failure.Message, StringComparison.Ordinal);
    }

    [ObserveConnections]
    private sealed class RepairingShop() : ForegroundSystem(
        Schema.Database,
        Schema.Application("web") with { Environment = new() { ["Db"] = "{db:connectionString}", ["Journal"] = "{data}/journal" } });
}
