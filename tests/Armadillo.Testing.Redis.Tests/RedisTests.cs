using System.Text.RegularExpressions;
using StackExchange.Redis;

namespace Armadillo.Testing.Redis.Tests;

public sealed class Cache : TopologyFixture<RedisSpec>;

/// <summary>Tests that ask only for a database of their own run in parallel.</summary>
public sealed class RedisTests(TestRedis redis) : IClassFixture<Cache>
{
    [Theory]
    [InlineData("one")]
    [InlineData("two")]
    public async Task Each_test_has_an_empty_database_of_its_own(string value)
    {
        await using var client = await ConnectionMultiplexer.ConnectAsync(redis.ConnectionString);
        var database = client.GetDatabase();

        Assert.True(await database.StringSetAsync("key", value, when: When.NotExists));

        Assert.Equal((value, redis.Number), ((string?)await database.StringGetAsync("key"), database.Database));
        Assert.Equal("1", await redis.ExecuteAsync("DBSIZE"));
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

    [Fact]
    public async Task The_server_looks_for_expired_keys_in_every_database_about_as_often_as_by_default()
    {
        var info = await server.ExecuteAsync("INFO", "server");
        var skipsEmptyDatabases = Version.Parse(Regex.Match(info!, @"redis_version:(\d+\.\d+)").Groups[1].Value) >= new Version(7, 4);

        Assert.Equal(skipsEmptyDatabases ? "hz\n10" : "hz\n500", await server.ExecuteAsync("CONFIG", "GET", "hz"));
    }

    [Fact]
    public async Task A_FLUSHALL_that_hits_the_databases_of_two_tests_is_reported()
    {
        var alone = await server.TakeDatabaseAsync(CancellationToken.None);
        await alone.ExecuteAsync("FLUSHALL");
        await server.ReturnDatabaseAsync(alone);
        var victim = await server.TakeDatabaseAsync(CancellationToken.None);
        var culprit = await server.TakeDatabaseAsync(CancellationToken.None);
        await culprit.ExecuteAsync("FLUSHALL");
        await server.ReturnDatabaseAsync(culprit);
        Assert.Empty(ListWarnings());

        await server.ReturnDatabaseAsync(victim);

        Assert.Contains("[ExclusiveAccess]", Assert.Single(ListWarnings()).Text, StringComparison.Ordinal);

        IEnumerable<Note> ListWarnings() =>
            server.Topology.Events.Events.OfType<Note>().Where(note => note.Text.Contains("FLUSHALL", StringComparison.Ordinal));
    }

    public sealed class FilledCache : TopologyFixture<RedisSpec>
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken) => GetServer<RedisServer>().ExecuteAsync("SET", "shop", "open");
    }
}
