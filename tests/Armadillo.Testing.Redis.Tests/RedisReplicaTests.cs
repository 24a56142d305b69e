using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using StackExchange.Redis;

namespace Armadillo.Testing.Redis.Tests;

public sealed class RedisReplicaTests
{
    private const string Password = "the primary's secret";
    private const string Library = "#!lua name=shop\nredis.register_function('answer', function() return 42 end)";

    private static readonly TimeSpan _shortTimeout = TimeSpan.FromMilliseconds(300);

    /// <summary>After each test, <c>VerifyReset</c> also compares all three servers with their <c>DEBUG DIGEST</c>.</summary>
    [Fact]
    public async Task Every_test_finds_the_same_roles_and_data()
    {
        await using var tests = new TestSeries<Cluster>(static () => new Cluster());
        var cluster = tests.Fixture;
        Topology? first = null;

        Assert.Equal("", await RunAsync(async (primary, replica) =>
        {
            await primary.ExecuteAsync("SET", "key", "changed");
            await primary.ExecuteAsync("FUNCTION", "LOAD", Library);
            await replica.WaitForCatchUpAsync();
            await using var client = await ConnectionMultiplexer.ConnectAsync(replica.ConnectionString);
            Assert.Equal("changed", await client.GetDatabase().StringGetAsync("key"));
            var announced = $"port={replica.Instance.Plan.Allocation.PeerPort},";
            Assert.Contains(announced, await primary.ExecuteAsync("INFO", "replication"), StringComparison.Ordinal);
            Assert.DoesNotContain(cluster.Topology.Instances.SelectMany(instance => instance.Plan.Arguments), text => text == Password);
            await Assert.ThrowsAsync<InvalidOperationException>(() => primary.PromoteAsync());
        }));

        Assert.Equal("", await RunAsync(async (_, replica) =>
        {
            await replica.ExecuteAsync("CONFIG", "SET", "replica-read-only", "no");
            await replica.ExecuteAsync("SET", "key", "local");
            await replica.ExecuteAsync("CONFIG", "SET", "replica-read-only", "yes");
        }));

        Assert.DoesNotContain("slow reset", await RunAsync(async (primary, replica) =>
        {
            await cluster.Topology.Faults.PartitionAsync([primary.Instance], [replica.Instance]);
            await primary.ExecuteAsync("SET", "key", "changed");

            // On a busy machine, a short wait can end before its first query.
            var message = "";
            for (var attempt = 1; attempt <= 8 && !message.Contains("behind", StringComparison.Ordinal); attempt++)
            {
                var timeout = attempt * _shortTimeout;
                message = (await Assert.ThrowsAsync<WaitTimeoutException>(() => replica.WaitForCatchUpAsync(timeout))).Message;
            }

            Assert.Matches("replica is ([0-9]+ bytes behind|behind: it is not connected)", message);
            Assert.Equal("baseline", await replica.ExecuteAsync("GET", "key"));
        }), StringComparison.Ordinal);

        Assert.DoesNotContain("slow reset", await RunAsync(async (primary, replica) =>
        {
            await replica.Instance.KillAsync();
            await primary.ExecuteAsync("DEL", "key");
        }), StringComparison.Ordinal);

        Assert.DoesNotContain("slow reset", await RunAsync(async (primary, replica) =>
        {
            await primary.ExecuteAsync("SET", "key", "changed");
            await primary.Instance.KillAsync();
            await replica.Instance.RestartAsync();
        }), StringComparison.Ordinal);

        Assert.Contains("slow reset of replica: the test made it a primary", await RunAsync(async (_, replica) =>
        {
            await replica.PromoteAsync();
            await replica.ExecuteAsync("SET", "key", "changed");
        }), StringComparison.Ordinal);

        Assert.Contains("slow reset of primary: the test made it a replica of", await RunAsync(async (primary, replica) =>
        {
            await replica.PromoteAsync();
            await replica.ExecuteAsync("SET", "key", "changed");
            await primary.ExecuteAsync("REPLICAOF", "127.0.0.1", $"{replica.Instance.Plan.Allocation.PeerPort}");
            await primary.WaitForCatchUpAsync();
            Assert.Equal("changed", await primary.ExecuteAsync("GET", "key"));
        }), StringComparison.Ordinal);

        await RunAsync(async (primary, replica) =>
        {
            await primary.Instance.KillAsync();
            await replica.PromoteAsync();
            await replica.ExecuteAsync("SET", "key", "changed");
        });

        Assert.Equal("", await RunAsync(static (_, _) => Task.CompletedTask));

        Task<string> RunAsync(Func<RedisServer, RedisServer, Task> bodyAsync) => tests.RunAsync(async () =>
        {
            Assert.Same(first ??= cluster.Topology, cluster.Topology);
            foreach (var (name, role) in new[] { ("primary", "master"), ("replica", "slave"), ("chained", "slave") })
            {
                Assert.StartsWith(role, await cluster.GetServer<RedisServer>(name).ExecuteAsync("ROLE"), StringComparison.Ordinal);
                Assert.Equal("baseline", await cluster.GetServer<RedisServer>(name).ExecuteAsync("GET", "key"));
            }

            await bodyAsync(cluster.GetServer<RedisServer>("primary"), cluster.GetServer<RedisServer>("replica"));
        });
    }

    [Fact]
    public async Task With_Sentinel_a_test_that_may_cause_a_failover_is_followed_by_a_fresh_topology()
    {
        await using var tests = new TestSeries<Watched>(static () => new Watched());
        var system = tests.Fixture;

        var quiet = await tests.RunAsync(() => system.GetServer<RedisServer>("primary").ExecuteAsync("SET", "key", "1"));
        var disturbed = await tests.RunAsync(async () =>
        {
            Assert.Null(await system.GetServer<RedisServer>("replica").ExecuteAsync("GET", "key"));

            // Sentinel finds the replica only if it can log in to the primary.
            await system.Topology.WaitAsync(Condition.LogLine(@"\+slave slave "), system["sentinel"], TimeSpan.FromMinutes(1));
            await system["primary"].KillAsync();
        });

        Assert.Equal("", quiet);
        Assert.Matches("fresh topology.*Sentinel may have decided on other roles", disturbed);
    }

    [Theory]
    [InlineData("cache-1", "no server")]
    [InlineData("cache", "no server")]
    [InlineData("redis", "must be the name of another server")]
    public async Task A_primary_that_does_not_exist_is_refused(string name, string expected)
    {
        await using var services = new ServiceCollection().AddArmadillo().BuildServiceProvider();

        var problem = await Assert.ThrowsAsync<SpecException>(
            () => services.GetRequiredService<ITopologyStarter>().StartAsync(new RedisSpec { ReplicaOf = name }));

        Assert.Contains(expected, problem.Message, StringComparison.Ordinal);
    }

    [AllowLinkFaults]
    private sealed class Cluster() : SystemFixture(
        new RedisSpec { Name = "chained", Arguments = ["--replicaof", "{replica:host}", "{replica:port}"] },
        new RedisSpec { Name = "replica", ReplicaOf = "primary", Arguments = ["--requirepass", Password] },
        new RedisSpec { Name = "primary", Arguments = ["--requirepass", Password] })
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            GetServer<RedisServer>("primary").ExecuteAsync("SET", "key", "baseline");

        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(static options => options.VerifyReset = true);
    }

    private sealed class Watched() : SystemFixture(
        new RedisSpec { Name = "primary" },
        new RedisSpec { Name = "replica", ReplicaOf = "primary" },
        new ServerSpec("redis-server", "{directory}/sentinel.conf", "--sentinel")
        {
            Name = "sentinel",
            Files = new Dictionary<string, string>
            {
                ["sentinel.conf"] = "bind 127.0.0.1\nport {port}\nsentinel monitor main {primary:host} {primary:port} 1\n"
                    + "sentinel auth-pass main {primary:password}\n",
            },
        });
}
