using Armadillo.Testing.Redis;
using StackExchange.Redis;

namespace Examples.Redis.FirstTest;

#region docs/servers/redis.md
public sealed class SessionTests(TestRedis redis) : IClassFixture<RedisFixture>
{
    [Fact]
    public async Task A_session_is_stored()
    {
        await using var client = await ConnectionMultiplexer.ConnectAsync(redis.ConnectionString);
        await client.GetDatabase().StringSetAsync("session", "1");

        Assert.Equal("1", await redis.ExecuteAsync("DBSIZE"));
    }
}
#endregion
