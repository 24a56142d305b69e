using Armadillo.Testing.Postgres;
using Armadillo.Testing.SweptProgram;

namespace Armadillo.Testing.Sweeps.Tests;

[Slow]
[Collection(nameof(BusyShop))]
public sealed class HousekeepingTests(BusyShop shop, TestDatabase database)
{
    [Fact]
    public async Task Heartbeats_polls_and_the_effects_of_other_applications_add_no_points()
    {
        var output = new List<string>();

        var points = await shop.SweepLostResponsesAsync(
            async token =>
            {
                await shop["twin"].HttpClient.PostAsync("/two-inserts", token);
                await shop["web"].HttpClient.PostAsync("/charges", token);
            },
            async _ => Assert.Equal(1, await database.CountAsync("charges")),
            new SweepOptions { Output = output.Add },
            shop["web"]);

        Assert.Equal(["after INSERT charges"], points);
        Assert.Contains("housekeeping, which also happens without the action: UPDATE heartbeats", output[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_race_between_two_instances_is_found_although_a_poller_makes_the_same_query()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => shop.SweepRacesAsync(
            token => shop["web"].HttpClient.PostAsync("/deposit", token),
            token => shop["twin"].HttpClient.PostAsync("/deposit", token),
            async token => Assert.Equal(120, await database.ExecuteScalarAsync<int>(Store.ReadBalance, cancellationToken: token))));

        Assert.Single(failure.BrokenPoints);
        Assert.Contains("with 1 preemption", failure.Message, StringComparison.Ordinal);
    }
}
