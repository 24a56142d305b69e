using Armadillo.Testing.Redis;
using Npgsql;
using StackExchange.Redis;

namespace Armadillo.Testing.Sweeps.Tests;

/// <summary>Its server has the same name as that of <see cref="Ledger"/>.</summary>
[ObserveConnections]
public sealed class BalanceCache() : ForegroundSystem(new RedisSpec { Name = "db" });

/// <summary>Sweeps actions whose servers are in two fixtures.</summary>
[Collection(nameof(Ledger))]
public sealed class SeveralFixturesTests(Ledger ledger, BalanceCache cache, RedisFixture plain)
    : IClassFixture<BalanceCache>, IClassFixture<RedisFixture>, IDisposable
{
    private readonly NpgsqlDataSource _database = NpgsqlDataSource.Create(ledger["db"].Access["connectionString"]);
    private readonly ConnectionMultiplexer _redis = ConnectionMultiplexer.Connect(cache["db"].Access["connectionString"]);

    private static RaceOptions Alone => new() { MaxPreemptions = 1, FreeRuns = 0 };

    public void Dispose()
    {
        _database.Dispose();
        _redis.Dispose();
    }

    [Fact]
    public async Task A_race_between_the_servers_of_two_fixtures_is_found_although_the_test_names_only_one()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => ledger.SweepRacesAsync(_ => SetAsync(3), _ => SetAsync(8), Alone));

        Assert.Equal(SweepFindings.WrongData, failure.Findings);
        Assert.Matches("(?s)UPDATE accounts.*SET balance", failure.Message);
    }

    [Fact]
    public async Task A_correct_action_passes_and_the_data_of_both_is_compared()
    {
        var result = await ledger.SweepRacesAsync(CountAsync, Alone);

        Assert.Equal(["accounts", "visits"], result.Summary.Compared);
        Assert.Empty(result.Summary.NotCovered);
    }

    [Fact]
    public async Task A_lost_response_of_one_fixture_is_judged_with_the_data_of_the_other()
    {
        var options = new SweepOptions { OtherFixtures = [cache], RecoveryTimeout = TimeSpan.Zero, StopAtFirstFailure = true };

        var failure = await Assert.ThrowsAsync<SweepException>(() => ledger.SweepLostResponsesAsync(_ => SetAsync(3), options));

        Assert.Equal(SweepFindings.WrongData, failure.Findings);
        Assert.Contains("loses its connection to Ledger.db", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_added_fixture_whose_reset_removes_what_the_action_needs_fails_the_sweep()
    {
        await _redis.GetDatabase().StringSetAsync("balance", 0);

        var failure = await Assert.ThrowsAsync<SweepException>(() => ledger.SweepRacesAsync(
            async _ =>
            {
                await ExecuteAsync("UPDATE accounts SET balance = balance + 1");
                if (await _redis.GetDatabase().KeyExistsAsync("balance"))
                {
                    await _redis.GetDatabase().StringIncrementAsync("balance");
                }
            },
            Alone));

        Assert.Matches("the writes to BalanceCache, .* Create its data in Arrange", failure.Message);
    }

    [Fact]
    public async Task Writes_to_a_fixture_that_is_not_observed_fail_the_sweep_until_they_are_accepted()
    {
        Task CountElsewhereAsync(CancellationToken token) =>
            Task.WhenAll(ExecuteAsync("UPDATE accounts SET balance = balance + 1"), plain.Server.ExecuteAsync("INCR", "visits"));

        var failure = await Assert.ThrowsAsync<SweepException>(() => ledger.SweepRacesAsync(CountElsewhereAsync, Alone));
        await ledger.SweepRacesAsync(CountElsewhereAsync, Alone with { Ignore = ["writes to RedisFixture"] });

        Assert.Matches("""Put \[ObserveConnections] on RedisFixture.*\n.*Ignore = \["writes to RedisFixture"]$""", failure.Message);
    }

    [Fact]
    public async Task A_fixture_that_only_the_arrangement_writes_to_is_no_gap()
    {
        var options = Alone with { Arrange = _ => _redis.GetDatabase().StringIncrementAsync("runs") };

        var result = await ledger.SweepRacesAsync(_ => ExecuteAsync("UPDATE accounts SET balance = balance + 1"), options);

        Assert.Empty(result.Summary.NotCovered);
    }

    private async Task SetAsync(int balance)
    {
        await ExecuteAsync($"UPDATE accounts SET balance = {balance} WHERE id = 1");
        await _redis.GetDatabase().StringSetAsync("balance", balance);
    }

    private async Task CountAsync(CancellationToken cancellationToken)
    {
        await ExecuteAsync("UPDATE accounts SET balance = balance + 1");
        await _redis.GetDatabase().StringIncrementAsync("visits");
    }

    private async Task ExecuteAsync(string sql)
    {
        await using var command = _database.CreateCommand(sql);
        await command.ExecuteNonQueryAsync();
    }
}
