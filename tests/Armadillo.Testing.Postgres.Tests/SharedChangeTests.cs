using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Postgres.Tests;

public sealed class SharedChangeTests
{
    [Fact]
    [Slow]
    public async Task The_pauses_of_a_test_that_shares_its_servers_end_with_it()
    {
        await using var tests = new TestSeries<PostgresFixture>(() => new() { InitialSpec = new() { Replicas = 1, PgBouncer = true } });
        var fixture = tests.Fixture;
        var sharing = typeof(Tuple<PostgresFixture, TestDatabase>);

        await tests.RunAsync(PauseAsync, [fixture], sharing);

        await tests.RunAsync(CheckAsync, [fixture], sharing);

        async Task PauseAsync()
        {
            await fixture.Server.Replicas[0].PauseReplayAsync();
            await fixture.Server.PgBouncerConsole!.PauseAsync(fixture.Server.Queue.MainDatabase.Name);
        }

        async Task CheckAsync()
        {
            var replica = fixture.Server.Queue.MainDatabase.Replicas[0];
            Assert.False(await replica.ExecuteScalarAsync<bool>("SELECT pg_get_wal_replay_pause_state() = 'paused'"));
            Assert.All(await fixture.Server.PgBouncerConsole!.ExecuteAsync("SHOW DATABASES"), row => Assert.Equal("0", row["paused"]));
        }
    }
}
