using Armadillo.Testing.Redis;

namespace Examples.Redis.Names;

#region docs/servers/redis.md
public sealed class Cache : RedisFixture
{
    protected override RedisSpec Configure(RedisSpec spec) => spec with
    {
        Password = "secret",
        Settings = new Dictionary<string, string> { ["maxmemory"] = "64mb", ["maxmemory-policy"] = "allkeys-lru" },
    };
}
#endregion

public sealed class SettingTests(Cache cache) : IClassFixture<Cache>
{
    [Fact]
    public async Task The_server_has_the_password_and_the_settings()
    {
        var memory = await cache.Server.ExecuteAsync("INFO", "memory");

        Assert.Contains("password=secret", cache.ConnectionString, StringComparison.Ordinal);
        Assert.Contains($"maxmemory:{64 << 20}", memory, StringComparison.Ordinal);
        Assert.Contains("maxmemory_policy:allkeys-lru", memory, StringComparison.Ordinal);
    }
}
