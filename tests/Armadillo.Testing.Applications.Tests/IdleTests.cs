using Armadillo.Testing.Postgres;
using Armadillo.Testing.Redis;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using static Armadillo.Testing.Applications.Tests.BackgroundLoop;

namespace Armadillo.Testing.Applications.Tests;

public sealed class IdleSystem() : SystemFixture(
    new PostgresSpec { Name = "db", ExcludeFromReset = ["leases"] }, new RedisSpec { Name = "cache", ExcludeFromReset = ["lease"] })
{
    protected override void ConfigureServices(IServiceCollection services) =>
        services.Configure<TestOptions>(options => options.QuietPeriod = BackgroundLoop.QuietPeriod);

    protected override async Task OnStartedAsync(CancellationToken cancellationToken)
    {
        await using var database = NpgsqlDataSource.Create(this["db"].Access["connectionString"]);
        await database.CreateCommand($"""
            CREATE TABLE jobs AS SELECT generate_series(0, {JobSteps - 1}) AS id, false AS done;
            CREATE TABLE states (id int PRIMARY KEY, step int); INSERT INTO states VALUES (1, 0), (2, 0);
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
    public async Task A_wait_outlasts_a_backlog_of_updates_but_not_an_excluded_table_or_an_empty_poll()
    {
        await using var heartbeat = new BackgroundLoop(_ => RunAsync("UPDATE leases SET renewed = now(); DELETE FROM log"));
        await using var worker = new BackgroundLoop(id => RunAsync($"UPDATE jobs SET done = true WHERE id = {id}"), JobSteps);

        await shop.WaitUntilIdleAsync(_patience);

        Assert.Equal(0L, await RunAsync("SELECT count(*) FROM jobs WHERE NOT done"));
    }

    [Fact]
    public async Task A_wait_outlasts_a_list_that_is_drained_but_not_an_excluded_key()
    {
        await _cache.ExecuteAsync(["RPUSH", "jobs", .. Enumerable.Repeat("job", JobSteps)]);
        await using var heartbeat = new BackgroundLoop(beat => _cache.ExecuteAsync("SET", "lease", $"{beat}"));
        await using var worker = new BackgroundLoop(_ => _cache.ExecuteAsync("LPOP", "jobs"));

        await shop.WaitUntilIdleAsync(_patience);

        Assert.Equal("0", await _cache.ExecuteAsync("LLEN", "jobs"));
    }

    [Fact]
    [Slow]
    public async Task No_baseline_is_captured_while_tables_and_keys_grow()
    {
        await using var system = new Impatient();
        await system.StartAsync();
        await using var database = NpgsqlDataSource.Create(system["db"].Access["connectionString"]);
        await database.CreateCommand("CREATE TABLE orders (id int); CREATE TABLE locks (id int PRIMARY KEY)").ExecuteNonQueryAsync();
        await using var seed = new BackgroundLoop(async id =>
        {
            await using var command = database.CreateCommand(
                $"INSERT INTO orders VALUES (1); DELETE FROM locks; INSERT INTO locks VALUES ({id})");
            await Task.WhenAll(command.ExecuteNonQueryAsync(), system.GetServer<RedisServer>().ExecuteAsync("SET", $"cart:{id}", "tea"));
        });

        var failure = await Assert.ThrowsAsync<WaitTimeoutException>(() => system.CaptureBaselineAsync());

        Assert.Matches("""raise Tests:IdleTimeout.*ExcludeFromReset = \[("orders", "cart:\*"|"cart:\*", "orders")]""", failure.Message);
    }

    [Fact]
    public async Task A_heartbeat_from_before_the_baseline_hides_no_work_on_other_rows_and_keys()
    {
        await using var system = new IdleSystem();
        await system.StartAsync();
        await using var database = NpgsqlDataSource.Create(system["db"].Access["connectionString"]);
        var cache = system.GetServer<RedisServer>();
        await Task.WhenAll(SetStepAsync(id: 1, step: 0), cache.ExecuteAsync("SET", "alive", "0"));
        await using var rowHeartbeat = new BackgroundLoop(beat => SetStepAsync(id: 1, beat));
        await using var keyHeartbeat = new BackgroundLoop(beat => cache.ExecuteAsync("SET", "alive", $"{beat}"));
        await system.CaptureBaselineAsync();

        await using var rowJob = new BackgroundLoop(step => SetStepAsync(id: 2, step), JobSteps);
        await system.WaitUntilIdleAsync(_patience);
        Assert.Equal(JobSteps - 1, await database.CreateCommand("SELECT step FROM states WHERE id = 2").ExecuteScalarAsync());

        await using var keyJob = new BackgroundLoop(step => cache.ExecuteAsync("SET", "job", $"{step}"), JobSteps);
        await system.WaitUntilIdleAsync(_patience);
        Assert.Equal($"{JobSteps - 1}", await cache.ExecuteAsync("GET", "job"));

        Task SetStepAsync(int id, int step) =>
            database.CreateCommand($"UPDATE states SET step = {step} WHERE id = {id}").ExecuteNonQueryAsync();
    }

    [Fact]
    public async Task A_leader_election_does_not_block_the_wait()
    {
        await using var leader = await _database.OpenConnectionAsync();
        await using var election = new NpgsqlCommand("BEGIN; SELECT pg_advisory_xact_lock(1) FROM leases FOR UPDATE", leader);
        await election.ExecuteNonQueryAsync();
        var standby = RunAsync("SELECT pg_advisory_xact_lock(1)");

        await shop.WaitUntilIdleAsync(_patience);

        Assert.False(standby.IsCompleted);
        await leader.CloseAsync();
        await standby;
    }

    [Fact]
    public async Task A_worker_that_locks_its_job_is_pending()
    {
        await using var worker = await _database.OpenConnectionAsync();
        await using var claim = new NpgsqlCommand("BEGIN; SELECT FROM states WHERE id = 1 FOR UPDATE", worker);
        await claim.ExecuteNonQueryAsync();

        var error = await Assert.ThrowsAsync<WaitTimeoutException>(() => shop.WaitUntilIdleAsync(TimeSpan.Zero));

        Assert.Contains("""add ExcludeFromReset = ["states"]""", error.Message, StringComparison.Ordinal);
        Assert.Contains("the timeout argument of WaitUntilIdleAsync", error.Message, StringComparison.Ordinal);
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

        Assert.Contains("of public.log in database", error.Message, StringComparison.Ordinal);
        Assert.Matches(@"db: a transaction is open in database \w+ \(UPDATE jobs", error.Message);
        Assert.Contains("cache: stream events has entries that are not acknowledged", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_system_without_a_kit_cannot_be_watched()
    {
        await using var system = await TestSystem.CreateAsync(new ServerSpec("sleep", "1000"));

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => system.WaitUntilIdleAsync());

        Assert.Contains("no kit watches any of its servers", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Excluded_keys_survive_the_reset()
    {
        await using var system = await TestSystem.CreateAsync(new RedisSpec { ExcludeFromReset = ["jobs:*"] }, verifyReset: true);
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

    private sealed class Impatient() : SystemFixture(new PostgresSpec { Name = "db" }, new RedisSpec { Name = "cache" })
    {
        protected override void ConfigureServices(IServiceCollection services) => services.Configure<TestOptions>(options =>
            (options.QuietPeriod, options.IdleTimeout) = (BackgroundLoop.QuietPeriod, TimeSpan.FromSeconds(0.5)));
    }
}
