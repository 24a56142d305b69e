using Armadillo.Testing.RequestFailures;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using StackExchange.Redis;

namespace Armadillo.Testing.Redis.Tests;

/// <summary>The server has keys of others in the databases 0 and 4. Its user may do nothing that affects the whole server.</summary>
[Slow]
public sealed class ExistingRedisTests : IAsyncLifetime
{
    private KitTopology _foreign = null!;
    private string? _digest;

    private RedisServer Foreign => _foreign.Get<RedisServer>();

    private RedisSpec Spec => new() { ExistingServer = $"redis://ci:p%40ss%3Aword@{Foreign.Instance.Address}", Image = "not-used" };

    public async Task InitializeAsync()
    {
        _foreign = await KitTopology.StartAsync(new RedisSpec { Password = "admin-secret", Arguments = ["--databases", "5"] });
        await Foreign.ExecuteAsync("ACL", "SETUSER", "ci", "on", ">p@ss:word", "~*", "&*", "+@all", "-@dangerous", "+restore", "+info");
        await Foreign.ExecuteAsync("MSET", "foreign-0", "1", "foreign-4", "1");
        await Foreign.ExecuteAsync("MOVE", "foreign-4", "4");
        _digest = await Foreign.ExecuteAsync("DEBUG", "DIGEST");
    }

    public async Task DisposeAsync()
    {
        await using (_foreign)
        {
            Assert.Equal(_digest, await Foreign.ExecuteAsync("DEBUG", "DIGEST"));
            Assert.Equal("", await Foreign.ExecuteAsync("PUBSUB", "CHANNELS", "armadillo*"));
        }
    }

    [Fact]
    public async Task The_reset_restores_the_claimed_database_and_faults_skip_the_test()
    {
        await using var tests = await Series.StartAsync<RedisFixture>(() => new Seeded(Spec));
        var server = tests.Fixture.Server;

        Assert.Equal("", await tests.RunAsync(async () =>
        {
            await using var client = await ConnectionMultiplexer.ConnectAsync(tests.Fixture.ConnectionString);
            Assert.Equal(3, client.GetDatabase().Database);
            await client.GetDatabase().HashSetAsync("shop", "state", "closed");
            await client.GetDatabase().StringSetAsync("new", "1");
            await Assert.ThrowsAsync<TestSkippedException>(() => server.Instance.KillAsync());
        }));

        Assert.Equal(("1", "open"), (await server.ExecuteAsync("DBSIZE"), await server.ExecuteAsync("HGET", "shop", "state")));
    }

    [Fact]
    public async Task A_database_of_a_test_gets_injected_errors()
    {
        await using var tests = new TestSeries<RedisFixture>(() => new Observed(Spec));

        await tests.RunAsync(async () =>
        {
            var database = new TestRedis(tests.Fixture.Server);
            await using (var client = await ConnectionMultiplexer.ConnectAsync(database.ConnectionString))
            {
                await database.FailurePoints.SetAsync(Requests.Writing("cart"), RedisErrors.ReadOnly.Once());
                await Assert.ThrowsAsync<RedisServerException>(() => client.GetDatabase().StringSetAsync("cart", "1"));
            }
        });
    }

    [Fact]
    public async Task Runs_at_the_same_time_get_different_databases_and_wait_for_a_free_one()
    {
        var asOptions = new RedisSpec { ExistingServer = $"{Foreign.Instance.Address},user=ci,password=p@ss:word,abortConnect=false" };
        var runs = await Task.WhenAll(KitTopology.StartAsync(Spec), KitTopology.StartAsync(asOptions));
        await using var one = runs[0];
        await using var other = runs[1];
        var first = await one.TakeAsync<TestRedis>();
        await first.ExecuteAsync("SET", "mine", "1");
        Assert.NotEqual(first.Number, (await other.TakeAsync<TestRedis>()).Number);
        Assert.Contains(",abortConnect=false", other.Instance.Access["connectionString"], StringComparison.Ordinal);
        Assert.Matches(@"^redis: database \d: keys=1\s+redis: string mine [^\n]*$", await one.DescribeAsync("Redis keys"));
        Assert.Equal("", await other.DescribeAsync("Redis keys"));

        var last = await KitTopology.StartAsync(Spec);
        var number = last.Get<RedisServer>().MainDatabase;
        await last.Get<RedisServer>().ExecuteAsync("SET", "key", "1");
        var waiting = KitTopology.StartAsync(Spec);
        await last.DisposeAsync();
        await using var next = await waiting;

        var second = await next.TakeAsync<TestRedis>();
        Assert.Equal((number, "0"), (second.Number, await second.ExecuteAsync("DBSIZE")));
    }

    [Fact]
    public async Task Keys_are_left_alone_once_the_claim_is_lost_and_a_full_server_says_so()
    {
        var run = await KitTopology.StartAsync(Spec);
        await run.Get<RedisServer>().ExecuteAsync("SET", "key", "1");
        await Foreign.ExecuteAsync(1, ["SET", "foreign", "1"], CancellationToken.None);
        await Foreign.ExecuteAsync(2, ["SET", "foreign", "1"], CancellationToken.None);
        _digest = await Foreign.ExecuteAsync("DEBUG", "DIGEST");
        await Foreign.ExecuteAsync("CLIENT", "KILL", "TYPE", "pubsub");

        var database = run.Get<RedisServer>().Lease!.Database;
        var lost = await Assert.ThrowsAsync<InvalidOperationException>(
            () => database.TryReplaceKeysAsync([], _ => false, CancellationToken.None));
        await run.DisposeAsync();
        var full = await Assert.ThrowsAnyAsync<Exception>(() => KitTopology.StartAsync(Spec));

        Assert.Contains("claimed database 3", lost.Message, StringComparison.Ordinal);
        Assert.Contains("claimed by tests: none; not empty: 1, 2, 3, 4", full.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wrong_password_is_reported_but_not_shown()
    {
        var spec = new RedisSpec { ExistingServer = $"redis://ci:hidden@{Foreign.Instance.Address}" };

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => KitTopology.StartAsync(spec));

        Assert.Contains("WRONGPASS", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", failure.ToString(), StringComparison.Ordinal);
    }

    [ObserveConnections]
    private sealed class Observed(RedisSpec wanted) : RedisFixture
    {
        protected override RedisSpec Configure(RedisSpec spec) => wanted;
    }

    private sealed class Seeded(RedisSpec wanted) : RedisFixture
    {
        protected override RedisSpec Configure(RedisSpec spec) => wanted;

        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(static options => options.VerifyReset = true);

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => Server.ExecuteAsync("HSET", "shop", "state", "open");
    }
}
