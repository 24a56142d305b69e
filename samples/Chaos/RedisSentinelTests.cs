using Armadillo.Testing.Chaos;
using RedisSentinel;
using StackExchange.Redis;

namespace ChaosRuns;

public sealed class RedisSentinelTests(SentinelCluster redis, ITestOutputHelper output) : IClassFixture<SentinelCluster>
{
    [Fact]
    public async Task Writes_that_a_primary_acknowledges_while_it_is_cut_off_are_lost()
    {
        var chaos =
            Chaos.On(redis.Topology).With(Nemesis.Partition(Target.Leader).UntilFailover()).Run(Workload.Set(AddAsync, ReadAsync), 3);

        // The client of the former primary is refused from then on.
        var options = ShortRun.Options with { EveryClientMustRecover = false };
        var report = await ShortRun.FindViolationAsync(() => chaos.CheckAsync(ShortRun.Duration, options), output);

        Assert.StartsWith("The set has lost", report.Summary, StringComparison.Ordinal);
    }

    private Task AddAsync(ChaosClient client, string set, string value, CancellationToken token) =>
        RunAsync(client, database => database.SetAddAsync(set, value));

    private async Task<IEnumerable<string>> ReadAsync(ChaosClient client, string set, CancellationToken token) =>
        (await RunAsync(client, database => database.SetMembersAsync(set))).Select(value => value.ToString());

    /// <summary>
    /// Each client stays with one server, and is refused while that is a replica. It connects anew each time, because sentinels disconnect
    /// the clients of a server whose role they change.
    /// </summary>
    private async Task<T> RunAsync<T>(ChaosClient client, Func<IDatabase, Task<T>> command)
    {
        await using var connection =
            await ConnectionMultiplexer.ConnectAsync(client.Pick(redis.Topology.GetInstancesByRole("redis")).Address);
        return await command(connection.GetDatabase());
    }
}
