using Armadillo.Testing;
using Armadillo.Testing.Redis;

namespace Examples.Redis.Replicas;

#region docs/servers/redis.md
public sealed class Caches() : SystemFixture(
    new RedisSpec { Name = "primary" },
    new RedisSpec { Name = "replica", ReplicaOf = "primary" });

public sealed class CacheFailoverTests(Caches caches) : IClassFixture<Caches>
{
    [Fact]
    public async Task A_session_survives_a_failover()
    {
        var (primary, replica) = (caches.GetServer<RedisServer>("primary"), caches.GetServer<RedisServer>("replica"));
        await primary.ExecuteAsync("SET", "session", "1");
        await replica.WaitForCatchUpAsync();

        await primary.Instance.KillAsync();
        await replica.PromoteAsync();

        Assert.Equal("2", await replica.ExecuteAsync("INCR", "session"));
    }
}
#endregion
