using Armadillo.Testing.Conformance;
using Armadillo.Testing.Tests.Baselines;
using StackExchange.Redis;
using Xunit.Abstractions;

namespace Armadillo.Testing.Redis.Tests;

public sealed class RedisResetTests(ITestOutputHelper output)
{
    private const string Library = "#!lua name=shop\nredis.register_function('answer', function() return 42 end)";

    /// <summary>Compares the server with <c>DEBUG DIGEST</c> after a change of each data type and of everything else.</summary>
    /// <remarks>A large baseline gets back only the keys that were written.</remarks>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Slow]
    public async Task Every_kind_of_change_is_undone(bool isLarge)
    {
        var suite = new ResetConformance<RedisServer>
        {
            Changes =
            [
                Fast("SET text v#"),
                Fast("SET k# v EX 1000"),
                Fast("APPEND text #"),
                Fast("INCRBY counter #"),
                Fast("SETBIT bits # 1"),
                Fast("BITFIELD field INCRBY u32 0 #"),
                Fast("LPOP list"),
                Fast("HSET hash f# v"),
                Fast("SADD set #"),
                Fast("ZINCRBY ranking # a"),
                Fast("GEOADD places 13.4 52.5 p#"),
                Fast("PFADD visitors # a# b#"),
                Fast("XADD stream * n #"),
                Fast("XGROUP CREATE stream g# 0"),
                Fast("XREADGROUP GROUP workers c# STREAMS stream >"),
                Fast("PERSIST session"),
                Fast("EXPIRE text 1000"),
                Fast("RENAME hash k#"),
                Fast("MOVE text 15"),
                Fast("SWAPDB 0 5"),
                Fast("FLUSHDB"),
                Fast("FLUSHALL"),
                Fast("SET text v#; SAVE"),
                Fast("DEBUG POPULATE 10"),
                Fast("EVAL redis.call('DEL',KEYS[1]) 1 list"),
                Fast("CONFIG SET maxmemory-policy allkeys-lru"),
                Fast("CONFIG SET maxmemory 1"),
                Fast("COPY text k# DB 7"),
                Fast("LMOVE list k# LEFT RIGHT"),
                Fast("SORT list ALPHA STORE k#"),
                Fast("XGROUP CREATE k# workers $ MKSTREAM"),
                Fast("SET text v#; DEBUG RELOAD"),
                Fast("CLIENT KILL TYPE pubsub; SET text v#"),
                Fast("CLIENT KILL TYPE normal; SET text v#"),

                // After it, the server is tracked no more, so the random rounds of the large baseline must not have it.
                .. isLarge ? [] : new[] { Fast("CONFIG RESETSTAT; SET text v#") },
                Fast("ACL SETUSER u# on >secret ~* +@all"),
                Fast("ACL SETUSER reader +@write"),
                Fast("ACL DELUSER reader"),
                Fast("FUNCTION DELETE shop"),
                new("load a function", static (server, _, _) => server.ExecuteAsync("FUNCTION", "LOAD", "REPLACE", Library + " -- new"))
                {
                    IsFast = true,
                },
                new("leave a command waiting", LeaveMoveAsync) { IsFast = true },
                new("become a replica", static (server, _, _) => RunAsync(server, $"REPLICAOF 127.0.0.1 {server.Instance.Access["port"]}")),
            ],
            Rounds = ResetRounds.Or(10),
            CrashDuringReset = true,
            Log = output.WriteLine,
        };

        var result = isLarge ? await suite.RunAsync<Large>() : await suite.RunAsync<Filled>();

        output.WriteLine(result.ToString());
        Assert.Equal(0, result.FreshTopologies);
    }

    [Fact]
    public async Task A_large_baseline_gets_back_only_the_written_keys_unless_a_write_may_be_hidden()
    {
        await using var tests = await Series.StartAsync(() => new Large());
        var server = tests.Fixture.GetServer<RedisServer>();

        await tests.RunAsync(() => RunAsync(server, "SET seed:1 other; SET added 1"));
        await tests.RunAsync(() => RunAsync(server, "DEL seed:2"));

        // Each reset has also restored the stream and the key that expires.
        Assert.Contains("cmdstat_restore:calls=6,", await RunAsync(server, "INFO commandstats"), StringComparison.Ordinal);
        Assert.Equal("value:1\nvalue:2\n", await RunAsync(server, "MGET seed:1 seed:2 added"));

        await tests.RunAsync(() => RunAsync(server, "BITFIELD seed:3 OVERFLOW FAIL INCRBY u2 800 9"));
        Assert.Equal("value:3", await RunAsync(server, "GET seed:3"));

        await tests.RunAsync(() => RunAsync(server, "SWAPDB 5 6; CONFIG RESETSTAT"));
        await tests.RunAsync(() => RunAsync(server, "SWAPDB 5 7; CONFIG RESETSTAT"));

        Assert.Contains("db5:keys=1,", await RunAsync(server, "INFO keyspace"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_test_sees_no_subscription_of_the_reset()
    {
        await using var tests = await Series.StartAsync(() => new Large());
        var server = tests.Fixture.GetServer<RedisServer>();

        await tests.RunAsync(async () =>
        {
            Assert.Equal("", await RunAsync(server, "PUBSUB CHANNELS"));
            Assert.Equal("", await RunAsync(server, "CLIENT LIST TYPE pubsub"));
            Assert.DoesNotMatch(@"\npubsub\w+:[1-9]", await RunAsync(server, "INFO"));
        });
    }

    [Theory]
    [InlineData("CONFIG SET requirepass other", "slow reset of redis: the fast reset failed: Redis: WRONGPASS")]
    [InlineData("ACL SETUSER default -@all", "slow reset of redis: the fast reset failed: Redis: NOPERM")]
    [InlineData("SET text other; CLIENT PAUSE 1000000 WRITE", "^$")]
    public async Task A_test_cannot_lock_the_reset_out(string commands, string expected)
    {
        await using var tests = await Series.StartAsync(() => new Filled());
        var server = tests.Fixture.GetServer<RedisServer>();

        Assert.Matches(expected, await tests.RunAsync(() => RunAsync(server, commands)));

        Assert.Equal("hello", await server.ExecuteAsync("GETDEL", "text"));
        Assert.Equal("42", await server.ExecuteAsync("FCALL", "answer", "0"));
        Assert.Contains("reader", await server.ExecuteAsync("ACL", "USERS"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_blocked_consumer_goes_on_waiting_and_binary_keys_stay_as_they_are(bool isLarge)
    {
        await using var tests = await Series.StartAsync<Filled>(() => isLarge ? new Large() : new Filled());
        var server = tests.Fixture.GetServer<RedisServer>();
        await using var client = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString);
        byte[] bytes = [0xff, 0, 0xfe, (byte)'\r', (byte)'\n'];
        await client.GetDatabase().StringSetAsync(bytes, bytes);
        await RunAsync(server, "XGROUP CREATE jobs workers $ MKSTREAM");
        var consumer = RunAsync(server, "XREADGROUP GROUP workers one BLOCK 0 STREAMS jobs >");
        while (!consumer.IsCompleted && !(await server.ExecuteAsync("INFO"))!.Contains("\nblocked_clients:1", StringComparison.Ordinal))
        {
            await Task.Yield();
        }

        await tests.RunAsync(() => client.GetDatabase().KeyDeleteAsync(bytes));

        Assert.Equal(bytes, (byte[]?)await client.GetDatabase().StringGetAsync(bytes));
        await RunAsync(server, "XADD jobs * job first");
        Assert.EndsWith("job\nfirst", await consumer, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Reading_a_pending_entry_again_is_undone(bool isLarge)
    {
        await using var tests = await Series.StartAsync<Filled>(() => isLarge ? new Large() : new Filled());
        var server = tests.Fixture.GetServer<RedisServer>();
        await RunAsync(server, "XREADGROUP GROUP workers one STREAMS stream >");
        await tests.RunAsync(static () => { });

        await tests.RunAsync(() => RunAsync(server, "XREADGROUP GROUP workers one STREAMS stream 0"));

        Assert.EndsWith("\n1", await RunAsync(server, "XPENDING stream workers - + 1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_without_dangerous_commands_takes_the_fast_path()
    {
        await using var tests = await Series.StartAsync(() => new Hardened());
        var server = tests.Fixture.GetServer<RedisServer>();

        Assert.Equal("", await tests.RunAsync(() => RunAsync(server, "SET text hello")));

        Assert.Null(await server.ExecuteAsync("GET", "text"));
    }

    /// <summary>In the commands, <c>#</c> stands for a random number.</summary>
    private static StateChange<RedisServer> Fast(string commands) =>
        new(commands, (server, random, _) => RunAsync(server, commands.Replace("#", $"{random.Next(100, 100_000)}"))) { IsFast = true };

    /// <summary>The command would take an item of the list as soon as the reset has put that back.</summary>
    private static async Task LeaveMoveAsync(RedisServer server, Random random, CancellationToken cancellationToken)
    {
        await RunAsync(server, "DEL list");
        var move = Record.ExceptionAsync(() => RunAsync(server, "BLMOVE list taken LEFT LEFT 0"));
        while (!move.IsCompleted && (await server.ExecuteAsync("INFO"))!.Contains("\nblocked_clients:0", StringComparison.Ordinal))
        {
            await Task.Yield();
        }
    }

    /// <summary>Fields can expire since Redis 7.4 and Valkey 9. On an older server, this covers an ordinary hash.</summary>
    [Fact]
    public async Task A_field_of_a_hash_gets_its_time_to_live_again()
    {
        await using var tests = new TestSeries<Session>(() => new Session());
        await tests.RunAsync(async () => await RunAsync(tests.Fixture.Server, "HSET session user other"));

        await tests.RunAsync(async () =>
        {
            var server = tests.Fixture.Server;
            Assert.Equal(("ann", "1"), (await RunAsync(server, "HGET session user"), await RunAsync(server, "HGET session token")));
            if (tests.Fixture.FirstExpiry is { } first)
            {
                Assert.True(await ReadExpiryAsync(server, "token") > first);
                Assert.Equal(-1, await ReadExpiryAsync(server, "user"));
            }
        });
    }

    private static async Task<long> ReadExpiryAsync(RedisServer server, string field) => long.Parse(
        (await server.ExecuteAsync("EVAL", "return redis.call('HPEXPIRETIME', 'session', 'FIELDS', 1, ARGV[1])[1]", "0", field))!,
        System.Globalization.CultureInfo.InvariantCulture);

    private static async Task<string?> RunAsync(RedisServer server, string commands)
    {
        string? reply = null;
        foreach (var command in commands.Split(';', StringSplitOptions.TrimEntries))
        {
            reply = await server.ExecuteAsync(command.Split(' '));
        }

        return reply;
    }

    private sealed class Session : RedisFixture
    {
        public long? FirstExpiry { get; private set; }

        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            await RunAsync(Server, "HSET session user ann token 1");
            var script = "return type(redis.pcall('HEXPIRE', 'session', 100000, 'FIELDS', 1, 'token')[1])";
            FirstExpiry = await Server.ExecuteAsync("EVAL", script, "0") == "number" ? await ReadExpiryAsync(Server, "token") : null;
        }
    }

    private sealed class Hardened()
        : SystemFixture(new RedisSpec
        {
            Arguments = ["--rename-command", "FLUSHALL", "", "--rename-command", "FLUSHDB", "", "--rename-command", "CONFIG", ""],
        });

    private sealed class Large : Filled
    {
        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            await base.OnStartedAsync(cancellationToken);
            await RunAsync(GetServer<RedisServer>(), "DEBUG POPULATE 1000 seed");
        }
    }

    private class Filled() : SystemFixture(new RedisSpec())
    {
        private const string Commands = """
            SET elsewhere 1; MOVE elsewhere 5; SET text hello; SET session 1 EX 100000; SET counter 1; RPUSH list a b; HSET hash f v;
            SADD set a; ZADD ranking 1 a; PFADD visitors a; XADD stream 1-1 n 1; XGROUP CREATE stream workers 0;
            ACL SETUSER reader on >secret ~shop:* +@read; CONFIG SET maxmemory-samples 7
            """;

        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            await RunAsync(GetServer<RedisServer>(), Commands);
            await GetServer<RedisServer>().ExecuteAsync("FUNCTION", "LOAD", Library);
        }
    }
}
