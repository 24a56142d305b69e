using StackExchange.Redis;

namespace RedisSentinel;

/// <summary>Each test ends with another primary, so the next one gets a fresh topology.</summary>
public sealed class LostWriteTests(SentinelCluster redis, Topology topology, IFaults faults) : IClassFixture<SentinelCluster>
{
    [Fact]
    public async Task A_write_that_an_isolated_primary_has_acknowledged_is_lost()
    {
        var old = await redis.WaitForLeaderAsync();
        await ReplicateAsync(old, "balance", "100", replicas: 2);

        await using (await faults.IsolateAsync(old))
        {
            Assert.True(await RunAsync(old, db => db.StringSetAsync("balance", "250")));

            var promoted = await redis.WaitForNewLeaderAsync(old);
            Assert.Equal("100", await GetAsync(promoted, "balance"));
            Assert.Equal("250", await GetAsync(old, "balance"));
        }

        var balance = await topology.WaitForAsync(
            "the old primary has the data of the new one", _ => GetAsync(old, "balance"), value => value is not ("250" or null));
        Assert.Equal("100", balance);
        Assert.NotSame(old, await redis.WaitForLeaderAsync());
    }

    [Fact]
    public async Task A_promoted_replica_can_be_isolated_too()
    {
        var first = await redis.WaitForLeaderAsync();
        await ReplicateAsync(first, "balance", "100", replicas: 2);
        await faults.IsolateAsync(first);
        var second = await redis.WaitForNewLeaderAsync(first);
        await ReplicateAsync(second, "balance", "200", replicas: 1);

        await faults.IsolateAsync(second);
        Assert.True(await RunAsync(second, db => db.StringSetAsync("balance", "300")));

        var third = await redis.WaitForLeaderAsync(among: topology.GetInstancesByRole("redis").Except([first, second]));
        Assert.Equal("200", await GetAsync(third, "balance"));
    }

    private static async Task<string?> GetAsync(Instance server, string key) => await RunAsync(server, db => db.StringGetAsync(key));

    /// <summary>Connects anew each time, because sentinels disconnect the clients of a server whose role they change.</summary>
    private static async Task<T> RunAsync<T>(Instance server, Func<IDatabase, Task<T>> command)
    {
        await using var connection = await ConnectionMultiplexer.ConnectAsync(server.Address);
        return await command(connection.GetDatabase());
    }

    private Task<int> ReplicateAsync(Instance primary, string key, string value, int replicas) => topology.WaitForAsync(
        $"{replicas} replicas have confirmed the write",
        _ => RunAsync(primary, async db =>
        {
            await db.StringSetAsync(key, value);
            return (int)await db.ExecuteAsync("WAIT", replicas, 500);
        }),
        confirmations => confirmations == replicas);
}
