using Armadillo.Testing.Postgres;
using Armadillo.Testing.Redis;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>The quiet period is long, so that a stalled test machine does not look like a finished worker.</summary>
public sealed class IdleSystem() : SystemFixture(new PostgresSpec { Name = "db" }, new RedisSpec { Name = "cache" })
{
    protected override void ConfigureServices(IServiceCollection services) =>
        services.Configure<TestOptions>(options => options.QuietPeriod = TimeSpan.FromSeconds(1));

    protected override async Task OnStartedAsync(CancellationToken cancellationToken)
    {
        await using var database = NpgsqlDataSource.Create(this["db"].Access["connectionString"]);
        await database.CreateCommand("""
            CREATE TABLE jobs AS SELECT generate_series(0, 149) AS id, false AS done;
            CREATE TABLE leases AS SELECT now() AS renewed; CREATE TABLE log (id int)
            """).ExecuteNonQueryAsync(cancellationToken);
    }
}

public sealed class IdleTests(IdleSystem shop) : IClassFixture<IdleSystem>, IDisposable
{
    private static readonly TimeSpan _patience = TimeSpan.FromMinutes(1);

    private readonly NpgsqlDataSource _database = NpgsqlDataSource.Create(shop["db"].Access["connectionString"]);
    private readonly RedisServer _cache = shop.GetServer<RedisServer>();

    public void Dispose() => _database.Dispose();

    [Fact]
    public async Task A_wait_outlasts_a_backlog_of_updates_but_not_a_heartbeat_or_an_empty_poll()
    {
        await using var heartbeat = new BackgroundLoop(_ => RunAsync("UPDATE leases SET renewed = now(); DELETE FROM log"));
        await using var worker = new BackgroundLoop(id => RunAsync($"UPDATE jobs SET done = true WHERE id = {id}"), count: 150);

        await shop.WaitUntilIdleAsync(_patience);

        Assert.Equal(0L, await RunAsync("SELECT count(*) FROM jobs WHERE NOT done"));
    }

    [Fact]
    public async Task A_wait_outlasts_a_list_that_is_drained_but_not_a_renewed_key()
    {
        await _cache.ExecuteAsync(["RPUSH", "jobs", .. Enumerable.Repeat("job", 150)]);
        await using var heartbeat = new BackgroundLoop(beat => _cache.ExecuteAsync("SET", "lease", $"{beat}"));
        await using var worker = new BackgroundLoop(_ => _cache.ExecuteAsync("LPOP", "jobs"));

        await shop.WaitUntilIdleAsync(_patience);

        Assert.Equal("0", await _cache.ExecuteAsync("LLEN", "jobs"));
    }

    [Fact]
    public async Task A_timeout_names_what_kept_moving()
    {
        await using var writer = new BackgroundLoop(id => RunAsync($"INSERT INTO log VALUES ({id})"));
        await using var connection = await _database.OpenConnectionAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        await using var update = new NpgsqlCommand("UPDATE jobs SET done = true", connection);
        await update.ExecuteNonQueryAsync();
        await _cache.ExecuteAsync("XGROUP", "CREATE", "events", "workers", "0", "MKSTREAM");
        await _cache.ExecuteAsync("XADD", "events", "*", "kind", "order");
        using var consumer = await StackExchange.Redis.ConnectionMultiplexer.ConnectAsync(_cache.ConnectionString);
        await consumer.GetDatabase().StreamReadGroupAsync("events", "workers", "one");

        var error = await Assert.ThrowsAsync<WaitTimeoutException>(() => shop.WaitUntilIdleAsync(TimeSpan.FromSeconds(3)));

        Assert.Contains("db: the rows of public.log in database", error.Message, StringComparison.Ordinal);
        Assert.Matches(@"db: a transaction is open in database \w+ \(UPDATE jobs", error.Message);
        Assert.Contains("cache: stream events has entries that are not acknowledged", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_system_without_a_kit_cannot_be_watched()
    {
        await using var system = new TestSystem(new ServerSpec("sleep", "1000"));

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => system.WaitUntilIdleAsync());

        Assert.Contains("no kit watches any of its servers", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Excluded_keys_survive_the_reset()
    {
        await using var system = new TestSystem(new RedisSpec { ExcludeFromReset = ["jobs:*"] });
        var cache = system.GetServer<RedisServer>();
        await cache.ExecuteAsync("MSET", "jobs:old", "1", "seeded", "1");
        await system.CaptureBaselineAsync();

        await cache.ExecuteAsync("MSET", "jobs:old", "2", "jobs:new", "2", "seeded", "2", "other", "2");
        await system.ResetAsync();

        Assert.Equal("2\n2\n1\n", await cache.ExecuteAsync("MGET", "jobs:old", "jobs:new", "seeded", "other"));
    }

    private async Task<object?> RunAsync(string sql)
    {
        await using var command = _database.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }
}
