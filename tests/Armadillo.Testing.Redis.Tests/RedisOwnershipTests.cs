using Armadillo.Testing.Tests.Baselines;
using StackExchange.Redis;

namespace Armadillo.Testing.Redis.Tests;

/// <summary>A developer's applications use the same server as the tests, as its default user.</summary>
[Slow]
public sealed class RedisOwnershipTests : IAsyncLifetime
{
    private readonly List<ConnectionMultiplexer> _applications = [];
    private KitTopology _foreign = null!;

    private RedisServer Foreign => _foreign.Get<RedisServer>();

    private RedisSpec Spec => new() { ExistingServer = Foreign.Instance.Address };

    public async Task InitializeAsync() =>
        _foreign = await KitTopology.StartAsync(new RedisSpec { Authentication = false, Arguments = ["--databases", "32"] });

    public async Task DisposeAsync()
    {
        _applications.ForEach(application => application.Dispose());
        await _foreign.DisposeAsync();
    }

    [Fact]
    public async Task Overlapping_and_killed_runs_leave_the_keys_and_users_of_others_alone()
    {
        var random = new Random(Environment.GetEnvironmentVariable("TEST_SEED") is { } seed ? int.Parse(seed, null) : 1);
        await Foreign.ExecuteAsync("ACL", "SETUSER", "armadillo-testing-0123456789ab0123456789ab", "on", "nopass", "+ping");
        var usersBefore = await Foreign.ExecuteAsync("ACL", "LIST");
        var (runs, queues) = (new List<RedisFixture>(), new Dictionary<IDatabase, string>());
        string[] steps = ["start", "start", "start", "idle", "idle", "join", "join", "reset", "reset", "kill", "kill", "end"];
        random.Shuffle(steps);
        foreach (var step in steps.Prepend("idle"))
        {
            if (runs.Count == 0 || step == "start")
            {
                runs.Add(await StartAsync());
            }

            var run = runs[random.Next(runs.Count)];
            if (step is "idle" or "join")
            {
                // An application with an empty queue: in the database that the next run would claim, or in one that a run has.
                var number = step == "join" ? GetDatabase(run) : runs.Min(GetDatabase) - 1;
                queues[await ConnectAsync(number)] = $"jobs-{queues.Count}";
                runs.Add(await StartAsync());
                Assert.NotEqual(number, GetDatabase(runs[^1]));
            }

            foreach (var (queue, key) in queues)
            {
                await queue.StringSetAsync(key, "send the invoice");
            }

            var isVisited = queues.Keys.Any(queue => queue.Database == GetDatabase(run));
            if (step == "kill")
            {
                runs.Remove(run);
                await KillAsync(run);
            }
            else if (step == "reset" && !isVisited)
            {
                await run.ResetAsync();
                Assert.Null(await run.Server.ExecuteAsync("GET", "order"));
            }
            else if (step is "reset" or "end")
            {
                var lease = run.Server.Instance.Plan.Lease!;
                runs.Remove(run);
                await run.DisposeAsync();
                Assert.Equal(isVisited, lease.Notes.Any(note => note.Contains("were left alone", StringComparison.Ordinal)));
            }

            await AssertQueuesAsync();
        }

        foreach (var run in runs)
        {
            await run.DisposeAsync();
        }

        await AssertQueuesAsync();
        Assert.Equal(usersBefore, await Foreign.ExecuteAsync("ACL", "LIST"));

        async Task AssertQueuesAsync()
        {
            foreach (var (queue, key) in queues)
            {
                Assert.Equal("send the invoice", await queue.StringGetAsync(key));
            }
        }
    }

    [Fact]
    public async Task An_application_that_joins_the_database_keeps_its_keys_and_the_next_test_gets_another_one()
    {
        await using var tests = await Series.StartAsync(() => new RedisFixture { InitialSpec = Spec });
        await using var client = await ConnectionMultiplexer.ConnectAsync(tests.Fixture.ConnectionString);
        Assert.Equal("", await tests.RunAsync(() => client.GetDatabase().StringSetAsync("order", "1")));
        Assert.Equal("0", await tests.Fixture.Server.ExecuteAsync("DBSIZE"));

        var queue = await ConnectAsync(31);
        var output = await tests.RunAsync(() => queue.ListLeftPushAsync("jobs", "send the invoice"), [tests.Fixture]);
        await tests.RunAsync(() => Assert.Equal(30, GetDatabase(tests.Fixture)));

        Assert.Contains("were left alone, because another client uses it (worker at 127.0.0.1:", output, StringComparison.Ordinal);
        Assert.Equal(1, await queue.ListLengthAsync("jobs"));
    }

    [Fact]
    public async Task A_user_that_may_only_list_clients_avoids_their_databases()
    {
        await Foreign.ExecuteAsync("ACL", "SETUSER", "default", "-acl");
        var queue = await ConnectAsync(31);
        await using var run = await StartAsync();
        await using var client = await ConnectionMultiplexer.ConnectAsync(run.ConnectionString);
        await client.GetDatabase().StringSetAsync("order", "1");
        await queue.ListLeftPushAsync("jobs", "send the invoice");

        await run.ResetAsync();

        Assert.Equal((30, "0", 1), (GetDatabase(run), await run.Server.ExecuteAsync("DBSIZE"), await queue.ListLengthAsync("jobs")));
    }

    [Fact]
    public async Task A_test_reaches_neither_another_database_nor_the_whole_server()
    {
        await Foreign.ExecuteAsync("SET", "draft", "kept");
        await using var run = await StartAsync();
        await using var client = await ConnectionMultiplexer.ConnectAsync($"{run.ConnectionString},allowAdmin=true");
        await using var unselected = await ConnectionMultiplexer.ConnectAsync($"{run.ConnectionString},allowAdmin=true,defaultDatabase=0");
        var (own, digest) = (client.GetDatabase(), await Foreign.ExecuteAsync("DEBUG", "DIGEST"));
        Func<Task>[] attempts =
        [
            () => client.GetServers()[0].FlushAllDatabasesAsync(),
            () => client.GetServers()[0].ConfigSetAsync("maxmemory", "1"),
            () => client.GetDatabase(1).StringSetAsync("draft", "lost"),
            () => unselected.GetDatabase().StringSetAsync("draft", "lost"),
            () => unselected.GetServers()[0].FlushDatabaseAsync(),
            () => own.KeyCopyAsync("order", "draft", destinationDatabase: 0, replace: true),
            () => own.ScriptEvaluateAsync("redis.call('SELECT', 0) redis.call('DEL', 'draft')"),
            () => run.Server.ExecuteAsync("SWAPDB", "0", "31"),
        ];

        foreach (var attempt in attempts)
        {
            Assert.Contains("refused: ", (await Assert.ThrowsAnyAsync<Exception>(attempt)).Message, StringComparison.Ordinal);
        }

        Assert.Equal(digest, await Foreign.ExecuteAsync("DEBUG", "DIGEST"));
        var (transaction, large) = (own.CreateTransaction(), new string('x', 1 << 20));
        _ = transaction.StringSetAsync("large", large);
        Assert.True(await transaction.ExecuteAsync());
        await own.ScriptEvaluateAsync("redis.call('SET', 'made' .. 'up', 1)");
        Assert.Equal(large, await own.StringGetAsync("large"));
        await run.ResetAsync();
        Assert.Equal("0", await run.Server.ExecuteAsync("DBSIZE"));
    }

    [Fact]
    public async Task The_key_of_a_client_that_has_written_and_left_stays()
    {
        await using (var run = await StartAsync())
        {
            await Foreign.ExecuteAsync("EVAL", "redis.call('SELECT', 31) redis.call('SET', 'jobs', 'send the invoice')", "0");
            await run.Server.ExecuteAsync("GET", "jobs");
        }

        Assert.Equal("jobs", await Foreign.ExecuteAsync(31, ["KEYS", "*"], CancellationToken.None));
    }

    [Fact]
    public async Task A_server_that_hides_its_other_clients_is_refused()
    {
        await ConnectAsync(31);
        await Foreign.ExecuteAsync("ACL", "SETUSER", "default", "-client|list");

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => KitTopology.StartAsync(Spec));

        Assert.Contains("does not say which databases they use", failure.Message, StringComparison.Ordinal);
    }

    private static int GetDatabase(RedisFixture run) => ConfigurationOptions.Parse(run.ConnectionString).DefaultDatabase!.Value;

    private async Task<RedisFixture> StartAsync()
    {
        var run = new RedisFixture { InitialSpec = Spec };
        await run.StartAsync();
        await run.ResetAsync();
        await run.Server.ExecuteAsync("SET", "order", "1");
        return run;
    }

    /// <summary>Closes all connections of a run, which is what the server sees of a killed process, and starts the next run.</summary>
    private async Task KillAsync(RedisFixture run)
    {
        var user = run.Server.Instance.Access["user"];
        await Foreign.ExecuteAsync("CLIENT", "KILL", "USER", user);

        await using var next = await StartAsync();

        Assert.DoesNotContain(user, await Foreign.ExecuteAsync("ACL", "USERS"), StringComparison.Ordinal);
        await Assert.ThrowsAsync<TopologyStopException>(() => run.DisposeAsync().AsTask());
    }

    /// <summary>Connects an application that polls an empty queue.</summary>
    private async Task<IDatabase> ConnectAsync(int database)
    {
        _applications.Add(await ConnectionMultiplexer.ConnectAsync($"{Foreign.Instance.Address},defaultDatabase={database},name=worker"));
        var queue = _applications[^1].GetDatabase();
        await queue.ListRightPopAsync("jobs");
        return queue;
    }
}
