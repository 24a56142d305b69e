using System.Net.Sockets;

namespace Armadillo.Testing.RealServers.Tests;

public sealed class RedisTests : ServerTest
{
    [Fact]
    [Needs("redis-server")]
    public async Task It_becomes_ready_by_its_log_line_and_stops_cleanly_on_SIGTERM()
    {
        await using var topology = await Starter.StartAsync(Redis.Topology(Redis.Server()));

        Assert.Equal("+PONG", await Redis.SendCommandAsync(topology["redis"], "PING"));
        var stop = await topology.StopAsync();

        Assert.True(stop.IsClean, Describe(stop));
        Assert.Equal(0, stop.Instances[0].Exit!.ExitCode);
        Assert.Null(stop.KeptDirectory);
    }

    [Fact]
    [Needs("redis-server")]
    public async Task A_killed_server_restarts_with_the_same_port_and_data()
    {
        await using var topology = await Starter.StartAsync(Redis.Topology(Redis.Server(appendOnly: true)));
        var redis = topology["redis"];
        var endpoint = redis.Endpoint;
        Assert.Equal("+OK", await Redis.SendCommandAsync(redis, "SET animal armadillo"));

        await redis.KillAsync();
        Assert.Equal(InstanceState.Stopped, redis.State);
        await Assert.ThrowsAsync<SocketException>(() => Redis.SendCommandAsync(redis, "PING"));
        await redis.RestartAsync();

        Assert.Equal(endpoint, redis.Endpoint);
        Assert.StartsWith("$9", await Redis.SendCommandAsync(redis, "GET animal"), StringComparison.Ordinal);
        Assert.Empty(topology.CrashReports.All);
    }

    [Fact]
    [Needs("redis-server")]
    public async Task An_isolated_replica_misses_writes_until_the_partition_ends()
    {
        await using var topology = await Starter.StartAsync(Redis.Topology(Redis.Server(), Redis.Replica()) with { AllowLinkFaults = true });
        var (primary, replica) = (topology["redis"], topology["replica"]);
        await WriteAsync("before");
        await UntilReplicaHasAsync("before");

        await using (await topology.Faults.PartitionAsync([primary], [replica]))
        {
            await WriteAsync("during");

            // A connected replica reports every second. The primary counts the seconds since the last report.
            await UntilAsync(async () => await Redis.GetFieldAsync(primary, "replication", "slave0") is { } seen && LagOf(seen) >= 3, "3 s of silence");
            Assert.Equal("before", await Redis.GetAsync(replica, "word"));
        }

        await UntilReplicaHasAsync("during");

        static int LagOf(string replica) => int.Parse(replica[(replica.LastIndexOf('=') + 1)..], System.Globalization.CultureInfo.InvariantCulture);

        async Task WriteAsync(string word) => Assert.Equal("+OK", await Redis.SendCommandAsync(primary, $"SET word {word}"));

        Task UntilReplicaHasAsync(string word) => UntilAsync(async () => await Redis.GetAsync(replica, "word") == word, $"the replica has '{word}'");

        Task UntilAsync(Func<Task<bool>> condition, string what) => topology.WaitAsync(
            Condition.When(what, async (_, _) => (await condition(), await Redis.GetAsync(replica, "word"))), TimeSpan.FromMinutes(1));
    }

    [Fact]
    [Needs("redis-server")]
    public async Task A_crash_is_reported_with_the_last_log_lines()
    {
        await using var topology = await Starter.StartAsync(Redis.Topology(Redis.Server()));
        var wait = topology.WaitAsync(Condition.When("never", static (_, _) => ValueTask.FromResult((false, "no"))), TimeSpan.FromMinutes(1));

        await topology["redis"].SignalAsync(ProcessSignal.SegmentationFault);
        var crash = await Assert.ThrowsAsync<InstanceCrashedException>(() => wait);

        Assert.Equal("redis", crash.Report.Instance);
        Assert.Contains(crash.Report.LastLines, line => line.Text.Contains("REDIS BUG REPORT END", StringComparison.Ordinal)
            || line.Text.Contains("crashed by signal", StringComparison.Ordinal));
        topology.CrashReports.Accept();
    }

    [Fact]
    [Needs("redis-server")]
    public async Task A_fixed_port_in_use_is_rejected_before_the_start()
    {
        using var taken = new TcpListener(System.Net.IPAddress.Loopback, 0);
        taken.Start();
        var port = ((System.Net.IPEndPoint)taken.LocalEndpoint).Port;

        var failure = await Assert.ThrowsAsync<SpecException>(() => Starter.StartAsync(Redis.Topology(Redis.Server() with { Ports = [new PortSpec("main", port)] })));

        Assert.Contains($"Port {port} is taken by another process", failure.Message, StringComparison.Ordinal);
        Assert.Contains("'redis'", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("redis-server")]
    public async Task A_port_conflict_is_reported_with_the_servers_message()
    {
        using var taken = new TcpListener(System.Net.IPAddress.Loopback, 0);
        taken.Start();
        var port = ((System.Net.IPEndPoint)taken.LocalEndpoint).Port;

        // The server uses a port that was not leased.
        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => Starter.StartAsync(Redis.Topology(Redis.Server() with
        {
            Arguments = _ => ["--port", $"{port}", "--bind", "127.0.0.1", "--save", ""],
        })));

        Assert.Contains("redis", failure.Message, StringComparison.Ordinal);
        Assert.Contains("Address already in use", failure.Message, StringComparison.Ordinal);
        Assert.IsType<InstanceCrashedException>(failure.Problems[0]);
    }
}
