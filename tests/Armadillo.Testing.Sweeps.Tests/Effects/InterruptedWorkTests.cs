using Armadillo.Testing.Postgres;

namespace Armadillo.Testing.Sweeps.Tests.Effects;

[Slow]
public sealed class InterruptedWorkTests(Worker worker, TestDatabase database) : IClassFixture<Worker>
{
    [Fact]
    public async Task A_job_that_runs_again_when_its_lease_has_expired_is_found_although_the_system_was_idle_before()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => worker.SweepAsync(
            worker["web"],
            token => worker["web"].HttpClient.PostAsync("/jobs", token),
            async _ => Assert.Equal(1, await database.CountAsync("orders")),
            new SweepOptions { Only = "after INSERT orders", RecoveryTimeout = TimeSpan.Zero }));

        Assert.Equal(["after INSERT orders"], failure.BrokenPoints);
        Assert.Matches(@"COMMIT \(UPDATE jobs\) +\[ok\]\n.*INSERT orders +\[1 row, response lost\]", failure.Message);
        Assert.Contains("Actual:   2", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_job_that_is_not_resumed_in_time_fails_the_sweep_and_names_the_timeout()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => worker.SweepAsync(
            worker["web"],
            token => worker["web"].HttpClient.PostAsync("/jobs", token),
            token => database.ExecuteAsync("UPDATE jobs SET leased_until = now() + interval '1 hour'", cancellationToken: token),
            new SweepOptions { Only = "after INSERT orders", RecoveryTimeout = TimeSpan.Zero }));

        Assert.Matches("""DELETE jobs did not follow.*raise the option RecoveryTimeout.*\n.*\["missing DELETE jobs"]$""", failure.Message);
    }
}
