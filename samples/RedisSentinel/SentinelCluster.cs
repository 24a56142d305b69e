using StackExchange.Redis;
using Condition = Armadillo.Testing.Condition;

namespace RedisSentinel;

/// <summary>A primary, two replicas and three sentinels.</summary>
[AllowLinkFaults]
public sealed class SentinelCluster() : SystemFixture(
    Redis with { Name = "primary" },
    Redis with { Name = "replica", Count = 2, Arguments = [.. Redis.Arguments, "--replicaof", "{primary:host}", "{primary:port}"] },
    new ServerSpec("redis-server", "sentinel.conf", "--sentinel")
    {
        Name = "sentinel",
        Count = 3,
        Files = new Dictionary<string, string>
        {
            ["sentinel.conf"] = """
                bind 127.0.0.1
                port {port}
                sentinel announce-port {self:port}
                sentinel monitor main {primary:host} {primary:port} 2
                sentinel down-after-milliseconds main 2000
                sentinel failover-timeout main 3000
                """,
        },
    })
{
    /// <summary>
    /// Sentinels learn the address of a replica from the primary. A server that did not announce <c>{self:port}</c> would be reached
    /// directly, and a partition after its promotion would have no effect.
    /// </summary>
    private static ServerSpec Redis => new(
        "redis-server", "--bind", "127.0.0.1", "--port", "{port}", "--replica-announce-port", "{self:port}",
        "--dir", "{data}", "--save", "", "--repl-diskless-sync-delay", "0")
    {
        Role = "redis",
        Leader = Condition.Command("redis-cli", ["-p", "{port}", "role"], new("^master")),

        // The reset would also restart the sentinels, which keep the settings of OnStartedAsync only in memory.
        ResetDataDirectory = false,

        // On SIGTERM a primary waits up to 10 s for replicas that are behind.
        Stop = new() { Signal = ProcessSignal.Kill },
    };

    protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(Topology.GetInstancesByRole("sentinel").Select(sentinel => PrepareAsync(sentinel, cancellationToken)));

    private async Task PrepareAsync(Instance instance, CancellationToken cancellationToken)
    {
        await using var connection = await ConnectionMultiplexer.SentinelConnectAsync(instance.Address);
        var sentinel = connection.GetServers()[0];

        // With the defaults, sentinels need up to 10 s to find a replica, and 8 s to demote a primary that has returned.
        await sentinel.ExecuteAsync("SENTINEL", "DEBUG", "info-period", 250, "publish-period", 250, "tilt-period", 1000);
        await Topology.WaitForAsync(
            $"{instance.Name} knows the replicas and the other sentinels",
            async _ => (await sentinel.SentinelMasterAsync("main")).ToDictionary(),
            main => main["num-slaves"] == "2" && main["num-other-sentinels"] == "2",
            cancellationToken: cancellationToken);
    }
}
