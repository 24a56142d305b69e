using Armadillo.Testing.Tests.Baselines;
using StackExchange.Redis;

namespace Armadillo.Testing.Redis.Tests;

public sealed class Cache : TopologyFixture<RedisSpec>;

public sealed class RedisTests(TestRedis redis) : IClassFixture<RedisServerTests.FilledCache>
{
    [Theory]
    [InlineData("one")]
    [InlineData("two")]
    public async Task Each_test_has_the_keys_of_the_baseline_and_none_of_others_in_any_database(string value)
    {
        await using var client = await ConnectionMultiplexer.ConnectAsync(redis.ConnectionString);
        var database = client.GetDatabase();

        Assert.True(await database.StringSetAsync("key", value, when: When.NotExists));
        Assert.True(await client.GetDatabase(5).StringSetAsync("key", value, when: When.NotExists));

        Assert.Equal((value, redis.Number), ((string?)await database.StringGetAsync("key"), database.Database));
        Assert.Equal("open", await redis.ExecuteAsync("GET", "shop"));
    }

    [Fact]
    public async Task A_fixture_without_a_reset_refuses_a_TestRedis()
    {
        await using var tests = new TestSeries<RedisFixture>(() => new() { TestsShareData = true });

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => tests.TryRunAsync<TestRedis>(_ => Task.CompletedTask));

        Assert.Contains("Remove TestsShareData", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_error_of_the_server_is_an_exception()
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => redis.ExecuteAsync("GIT", "key"));

        Assert.Contains("unknown command 'GIT'", failure.Message, StringComparison.Ordinal);
    }
}

/// <summary>Applications often expect that Redis has a password.</summary>
public sealed class RedisPasswordTests(RedisServer server) : IClassFixture<RedisPasswordTests.ProtectedCache>
{
    [Fact]
    public async Task A_password_among_the_arguments_is_used()
    {
        await using var client = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString);

        Assert.True(await client.GetDatabase().StringSetAsync("key", "value"));
        Assert.Equal("value", await server.ExecuteAsync("GET", "key"));
        Assert.StartsWith("redis://default:top%3Dsecret@", server.Instance.Access["url"]);
    }

    public sealed class ProtectedCache : TopologyFixture<RedisSpec>
    {
        protected override RedisSpec Configure(RedisSpec spec) => spec with { Arguments = ["--requirepass", "top=secret"] };
    }
}

/// <summary>Tests that ask for the server run one after another.</summary>
public sealed class RedisServerTests(RedisServer server) : IClassFixture<RedisServerTests.FilledCache>
{
    [Theory]
    [InlineData("0")]
    [InlineData("5")]
    public async Task Each_test_finds_the_keys_that_the_fixture_has_written(string database)
    {
        await using var client = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString);
        Assert.Equal("open", await client.GetDatabase().StringGetAsync("shop"));
        Assert.Equal(0, await client.GetServers()[0].DatabaseSizeAsync(5));

        await client.GetDatabase(int.Parse(database)).StringSetAsync("shop", "closed");
        await server.Instance.KillAsync();
    }

    [Theory]
    [InlineData("SAVE")]
    [InlineData("BGSAVE")]
    [InlineData("FLUSHALL")]
    [InlineData("PING")]
    public async Task A_kill_loses_the_writes_of_this_test_and_brings_back_none_of_an_earlier_one(string lastCommand)
    {
        await server.ExecuteAsync("SET", "cart", "tea");

        await server.Instance.KillAsync();
        await server.Instance.RestartAsync();

        Assert.Equal("open\n", await server.ExecuteAsync("MGET", "shop", "cart"));
        await server.ExecuteAsync("SET", "shop", "closed");
        await server.ExecuteAsync(lastCommand);
    }

    [Fact]
    public void The_connection_string_allows_no_administrative_commands() =>
        Assert.False(ConfigurationOptions.Parse(server.ConnectionString).AllowAdmin);

    public sealed class FilledCache : TopologyFixture<RedisSpec>
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken) => GetServer<RedisServer>().ExecuteAsync("SET", "shop", "open");
    }
}
