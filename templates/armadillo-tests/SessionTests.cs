namespace ServerTests1;

public sealed class Cache : TopologyFixture<RedisSpec>;

/// <summary>Each test has the server to itself, and is followed by a reset.</summary>
#if (isXunit)
public sealed class SessionTests(TestRedis redis) : IClassFixture<Cache>
{
#else
#if (framework != "tunit")
[TopologyTests]
#endif
#if (framework == "mstest")
public sealed partial class SessionTests
#else
public sealed class SessionTests
#endif
{
    private readonly TestRedis redis;

    public SessionTests(Cache cache, TestRedis redis) => this.redis = redis;

#endif
#if (isXunit)
    [Fact]
#endif
#if (framework == "nunit" || framework == "tunit")
    [Test]
#endif
#if (framework == "mstest")
    [TestMethod]
#endif
    public async Task A_session_is_stored()
    {
        await redis.ExecuteAsync("SET", "session", "1");

#if (isXunit)
        Assert.Equal("1", await redis.ExecuteAsync("DBSIZE"));
#endif
#if (framework == "nunit")
        Assert.That(await redis.ExecuteAsync("DBSIZE"), Is.EqualTo("1"));
#endif
#if (framework == "mstest")
        Assert.AreEqual("1", await redis.ExecuteAsync("DBSIZE"));
#endif
#if (framework == "tunit")
        await Assert.That(await redis.ExecuteAsync("DBSIZE")).IsEqualTo("1");
#endif
    }
}
