using System.Net.Sockets;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using Armadillo.Testing.Tests.Baselines;
using StackExchange.Redis;

namespace Armadillo.Testing.Redis.Tests;

[ObserveConnections]
public sealed class ManagedCache() : SystemFixture(
    new RedisSpec { Name = "primary", Password = "the same secret" },
    new RedisSpec { Name = "reader", ReplicaOf = "primary" },
    new RedisSpec { Name = "replica", ReplicaOf = "primary", Password = "the same secret" });

[Slow]
public sealed class AddressFailoverTests
{
    [Fact]
    public async Task The_address_leads_to_the_promoted_replica_until_the_test_ends()
    {
        await using var tests = new TestSeries<ManagedCache>(static () => new ManagedCache());
        Topology? first = null;
        var real = "";

        // The real incident: the server swaps the roles by itself.
        await RunAsync(async (server, replica, old) =>
        {
            await replica.WaitForCatchUpAsync();
            await server.ExecuteAsync("FAILOVER", "TO", "127.0.0.1", $"{replica.Instance.Plan.Allocation.PeerPort}");
            real = await ObserveAsync(old, replica.ConnectionString);
            Assert.Matches("^RedisServerException READONLY.*, same connection: True, counter: 2$", real);
        });

        await RunAsync(async (server, replica, old) =>
        {
            var database = new TestRedis(server);

            await server.FailOverBehindAddressAsync(keepConnections: true);

            Assert.Equal(real, await ObserveAsync(old, server.ConnectionString));
            Assert.Equal("2", await replica.ExecuteAsync("GET", "counter"));
            await Assert.ThrowsAsync<InvalidOperationException>(() => server.FailOverBehindAddressAsync());
            Assert.Equal("3", await database.ExecuteAsync("INCR", "counter"));
        });

        await RunAsync(async (server, replica, old) =>
        {
            var broken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            old.Multiplexer.ConnectionFailed += (_, _) => broken.TrySetResult();

            await server.FailOverBehindAddressAsync();

            await broken.Task.WaitAsync(TimeSpan.FromMinutes(1));
            await WaitAsync("the client has reconnected", async () => await old.StringGetAsync("counter") == "1");
            Assert.Equal(2, await old.StringIncrementAsync("counter"));
            var reader = tests.Fixture.GetServer<RedisServer>("reader");
            await WaitAsync("the other replica follows", async () => await reader.ExecuteAsync("GET", "counter") == "2");

            var points = server.Instance.FailurePoints;
            await Assert.ThrowsAsync<NotSupportedException>(() => points.SetAsync(Requests.Any, Fail.Crash));
            await points.SetAsync(Requests.Writing("lock"), RedisErrors.OutOfMemory);
            await old.ScriptEvaluateAsync("return redis.call('del', KEYS[1])", ["lock"]);
            await Assert.ThrowsAsync<RedisServerException>(() => old.StringSetAsync("lock", 1));

            await replica.Instance.KillAsync();
            using var client = new TcpClient();
            await Assert.ThrowsAsync<SocketException>(() => client.ConnectAsync("127.0.0.1", server.Instance.ClientEndpoint!.Port));
        });

        await RunAsync(async (server, replica, _) =>
        {
            await Assert.ThrowsAsync<InvalidOperationException>(() => replica.FailOverBehindAddressAsync());
            await replica.Instance.KillAsync();
            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => server.FailOverBehindAddressAsync());
            Assert.Contains("the same Password", refusal.Message, StringComparison.Ordinal);
        });

        Task WaitAsync(string description, Func<Task<bool>> isMetAsync) =>
            first!.WaitAsync(Condition.When(description, async (_, _) => (await isMetAsync(), "not yet")), TimeSpan.FromMinutes(1));

        Task RunAsync(Func<RedisServer, RedisServer, IDatabase, Task> bodyAsync) => tests.RunAsync(async () =>
        {
            var server = tests.Fixture.GetServer<RedisServer>("primary");
            Assert.Same(first ??= tests.Fixture.Topology, tests.Fixture.Topology);
            await using var old = await ConnectAsync(server.ConnectionString);
            Assert.Equal(1, await old.GetDatabase().StringIncrementAsync("counter"));
            Assert.Equal("1", await server.ExecuteAsync("GET", "counter"));
            await bodyAsync(server, tests.Fixture.GetServer<RedisServer>("replica"), old.GetDatabase());
        });
    }

    [Theory]
    [InlineData(false, "[AllowLinkFaults]")]
    [InlineData(true, "TestsShareData")]
    public async Task A_failover_needs_links_and_the_reset(bool sharesData, string expected)
    {
        await using var cache = new RedisFixture { TestsShareData = sharesData };
        await cache.StartAsync();

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => cache.Server.FailOverBehindAddressAsync());

        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
    }

    private static Task<ConnectionMultiplexer> ConnectAsync(string connectionString) =>
        ConnectionMultiplexer.ConnectAsync(connectionString, static options =>
        {
            (options.AllowAdmin, options.AsyncTimeout) = (true, 60_000);
            options.ReconnectRetryPolicy = new LinearRetry(100);
        });

    private static async Task<string> ObserveAsync(IDatabase old, string primary)
    {
        var id = (long)await old.ExecuteAsync("CLIENT", "ID");
        var error = await Assert.ThrowsAnyAsync<RedisException>(() => old.StringIncrementAsync("counter"));
        var isSame = id == (long)await old.ExecuteAsync("CLIENT", "ID");
        await using var fresh = await ConnectAsync(primary);
        var counter = await fresh.GetDatabase().StringIncrementAsync("counter");
        return $"{error.GetType().Name} {error.Message}, same connection: {isSame}, counter: {counter}";
    }
}
