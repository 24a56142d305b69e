using Armadillo.Testing.Postgres;
using Armadillo.Testing.SweptProgram;
using StackExchange.Redis;

namespace Armadillo.Testing.Sweeps.Tests;

/// <summary>Sweeps actions that use Redis beside a database.</summary>
[Needs("postgres", "redis-server")]
[Collection(nameof(Stores))]
public sealed class CacheSweepTests(Stores stores, TestDatabase database)
{
    private static readonly RaceOptions _races = new() { FreeRuns = 0 };

    [Fact]
    public async Task A_spin_lock_with_few_attempts_raises_no_false_alarm()
    {
        await using var redis = await ConnectionMultiplexer.ConnectAsync(stores["cache"].Access["connectionString"]);
        var cache = redis.GetDatabase();

        // In a free run, such a lock does fail.
        var result = await stores.SweepRacesAsync(
            DepositAsync, DepositAsync, async token => Assert.Equal(120, await ReadBalanceAsync(token)), _races);

        Assert.True(result.Orders.Count > 2, result.ToString());
        Assert.DoesNotContain("has thrown", result.ToString(), StringComparison.Ordinal);

        async Task DepositAsync(CancellationToken token)
        {
            for (var attempt = 1; !await cache.StringSetAsync("lock", Guid.NewGuid().ToString(), when: When.NotExists); attempt++)
            {
                Assert.True(attempt < 3, "The lock is busy.");
            }

            await database.ExecuteAsync("UPDATE accounts SET balance = $1 WHERE id = 1", [await ReadBalanceAsync(token) + 10], token);
            await cache.KeyDeleteAsync("lock");
        }
    }

    [Fact]
    public async Task A_stale_cache_is_found_although_both_actions_share_one_connection_to_Redis()
    {
        await using var redis = await ConnectionMultiplexer.ConnectAsync(stores["cache"].Access["connectionString"]);
        var cache = redis.GetDatabase();

        var failure = await Assert.ThrowsAsync<SweepException>(() => stores.SweepRacesAsync(
            async token => await cache.StringSetAsync("balance", await ReadBalanceAsync(token)),
            async token =>
            {
                await database.ExecuteAsync("UPDATE accounts SET balance = balance + 10 WHERE id = 1", cancellationToken: token);
                await cache.KeyDeleteAsync("balance");
            },
            async _ => Assert.NotEqual(100, (int?)await cache.StringGetAsync("balance"))));

        Assert.Matches(@"(?s)cache: UNLINK balance.*cache: SET balance 100", failure.Message);
    }

    [Fact]
    public async Task A_token_in_Redis_that_works_twice_is_a_wrong_response()
    {
        await using var redis = await ConnectionMultiplexer.ConnectAsync(stores["cache"].Access["connectionString"]);
        var cache = redis.GetDatabase();

        var failure = await Assert.ThrowsAsync<SweepException>(() => stores.SweepRacesAsync(
            async token =>
            {
                var isValid = await cache.HashGetAsync("token:1", "state") == "new";
                await database.CountAsync("orders");
                await cache.HashSetAsync("token:1", "state", "used");
                return isValid;
            },
            _races with { MaxPreemptions = 1, Arrange = _ => cache.HashSetAsync("token:1", "state", "new") }));

        Assert.Equal(SweepFindings.WrongResponse, failure.Findings);
        Assert.Matches(@"expected +the response to B \(status=a result, value=false\)\n.*but found .*value=true", failure.Message);
    }

    [Fact]
    [Slow]
    public async Task An_unsafe_unlock_is_a_finding_and_the_eviction_from_a_cache_is_none()
    {
        await using var first = await ConnectionMultiplexer.ConnectAsync(stores["cache"].Access["connectionString"]);
        await using var second = await ConnectionMultiplexer.ConnectAsync(stores["cache"].Access["connectionString"]);
        var (cache, rival) = (first.GetDatabase(), second.GetDatabase());

        var unlock = await Assert.ThrowsAsync<SweepException>(() => stores.SweepRacesAsync(
            async _ => await cache.StringGetAsync("lease:printer") == "a" && await cache.KeyDeleteAsync("lease:printer"),
            _ => rival.StringSetAsync("lease:printer", "b", TimeSpan.FromHours(1)),
            _races with { Arrange = _ => cache.StringSetAsync("lease:printer", "a") }));
        var eviction = await stores.SweepLostResponsesAsync(
            async token =>
            {
                await cache.KeyDeleteAsync("balance:1");
                await database.ExecuteAsync("UPDATE accounts SET balance = 0 WHERE id = 1", cancellationToken: token);
            },
            new SweepOptions { RecoveryTimeout = TimeSpan.Zero, Arrange = _ => cache.StringSetAsync("balance:1", 100) });

        Assert.Contains("written to lease (key=lease:printer, value=b, expires=*(now + 1 h))", unlock.Message, StringComparison.Ordinal);
        Assert.Equal(SweepTolerances.EvictedKey, eviction.Tolerances);
        Assert.Empty(eviction.WrittenAgain);
    }

    private Task<int> ReadBalanceAsync(CancellationToken token) =>
        database.ExecuteScalarAsync<int>(Store.ReadBalance, cancellationToken: token);
}
