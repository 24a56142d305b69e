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
}

[Needs("postgres")]
[Slow]
public sealed class UnresumedWorkTests
{
    [Fact]
    public async Task A_job_that_is_not_resumed_in_time_fails_the_sweep_and_names_the_timeout()
    {
        await using var slow = new SlowWorker();
        await slow.StartAsync();

        var failure = await Assert.ThrowsAsync<SweepException>(() => slow.SweepAsync(
            slow["web"],
            token => slow["web"].HttpClient.PostAsync("/jobs", token),
            _ => Task.CompletedTask,
            new SweepOptions { Only = "after INSERT orders", RecoveryTimeout = TimeSpan.Zero }));

        Assert.Matches("""DELETE jobs did not follow.*raise the option RecoveryTimeout.*\n.*\["missing DELETE jobs"]$""", failure.Message);
    }

    [ObserveConnections]
    private sealed class SlowWorker() : SystemFixture(
        Schema.Database with { Migrations = [.. Schema.Database.Migrations, SqlMigration.FromSql(LongLease)] },
        Schema.Application("web") with { Environment = new() { ["Db"] = "{db:connectionString}", ["Jobs"] = "on" } })
    {
        private const string LongLease = """
            CREATE FUNCTION extend() RETURNS trigger AS 'BEGIN NEW.leased_until = ''infinity''; RETURN NEW; END' LANGUAGE plpgsql;
            CREATE TRIGGER extend BEFORE UPDATE ON jobs FOR EACH ROW EXECUTE FUNCTION extend();
            """;
    }
}
