using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Armadillo.Testing.Events;
using Armadillo.Testing.Network;
using Armadillo.Testing.Tests.Processes;

namespace Armadillo.Testing.Tests.Links;

/// <summary>Applies link faults between real processes that communicate with each other.</summary>
[Slow]
public sealed class LinkFaultTests : IAsyncLifetime
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);
    private readonly TestServiceContainer _container = new(options => options.LogLinesInMemory = 100_000);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Theory]
    [InlineData("")]
    [InlineData("--dual")] // A dual-mode socket.
    [InlineData("below a shell")]
    public async Task A_partition_holds_traffic_until_it_is_healed_and_loses_nothing(string mode)
    {
        await using var topology = await StartAsync(mode);
        var caller = topology["caller"];
        await WaitForLineAsync(topology, caller, "answer 3");

        await using (var fault = await topology.Faults.PartitionAsync([topology["server"]], [caller]))
        {
            Assert.Equal("partition of server from caller", fault.ToString());
            var mark = await GetAnswerUpperBoundAsync(topology, caller);
            await WaitForLineAsync(topology, caller, string.Create(CultureInfo.InvariantCulture, $"asked {mark + 10}"));
            Assert.InRange(GetLastNumber(caller, "answer"), 1, mark);
        }

        await WaitForLineAsync(topology, caller, string.Create(CultureInfo.InvariantCulture, $"answer {GetLastNumber(caller, "asked") + 1}"));
        Assert.Equal(Enumerable.Range(1, GetLastNumber(caller, "answer")), GetNumbers(caller, "answer"));
    }

    [Fact]
    public async Task A_link_fault_still_applies_after_the_instance_restarts()
    {
        await using var topology = await StartAsync("");
        var caller = topology["caller"];
        await using var fault = await topology.Faults.BlockAsync(from: caller, to: topology["server"]);

        await caller.KillAsync();
        var answers = GetNumbers(caller, "answer").Count;
        await caller.StartAsync();
        await WaitForLineAsync(topology, caller, "asked 20");
        Assert.Equal(answers, GetNumbers(caller, "answer").Count);

        await fault.HealAsync();
        await WaitForLineAsync(topology, caller, "answer 20");
    }

    [Fact]
    public async Task A_block_affects_only_connections_from_one_instance_to_the_other()
    {
        await using var topology = await StartAsync("", addSecondCaller: true);
        var (caller, other) = (topology["caller"], topology["other"]);
        await WaitForLineAsync(topology, caller, "answer 1");
        await using var back = (await topology.Faults.BlockAsync(from: topology["server"], to: caller)).AllowNoEffect();
        await WaitForLineAsync(topology, caller, string.Create(CultureInfo.InvariantCulture, $"answer {GetLastNumber(caller, "asked") + 5}"));

        await using var forth = await topology.Faults.BlockAsync(from: caller, to: topology["server"]);

        var mark = await GetAnswerUpperBoundAsync(topology, caller);
        await WaitForLineAsync(topology, other, string.Create(CultureInfo.InvariantCulture, $"answer {GetLastNumber(other, "asked") + 20}"));
        await WaitForLineAsync(topology, caller, string.Create(CultureInfo.InvariantCulture, $"asked {mark + 10}"));
        Assert.InRange(GetLastNumber(caller, "answer"), 1, mark);
        Assert.Equal("hello", await EchoAsync(topology["server"].Endpoint!));
        Assert.Equal("hello", await EchoAsync(topology["server"].PeerEndpoint!));
        Assert.Equal(["block from server to caller", "block from caller to server"], topology.Faults.Active.Select(f => f.ToString()));
    }

    [Fact]
    public async Task Delayed_requests_overlap_and_stay_in_order()
    {
        await using var topology = await StartAsync("");
        var caller = topology["caller"];
        await WaitForLineAsync(topology, caller, "answer 1");

        await using (await topology.Faults.DelayAsync(caller, topology["server"], TimeSpan.FromMilliseconds(500)))
        {
            // Answers take at least a second, so more questions are logged before one arrives. Without the delay, the next line is the answer.
            await topology.WaitAsync(Condition.When("questions under way", (_, _) => ValueTask.FromResult((CountLinesFromQuestionToAnswer(caller) > 3, ""))), WaitTimeout);
        }

        await WaitForLineAsync(topology, caller, string.Create(CultureInfo.InvariantCulture, $"answer {GetLastNumber(caller, "asked")}"));
        Assert.Equal(Enumerable.Range(1, GetLastNumber(caller, "answer")), GetNumbers(caller, "answer"));
    }

    private static int CountLinesFromQuestionToAnswer(Instance caller)
    {
        var lines = caller.Log.Tail(int.MaxValue).Select(l => l.Text).ToList();
        var answer = string.Create(CultureInfo.InvariantCulture, $"answer {GetLastNumber(caller, "answer")}");
        return lines.IndexOf(answer) - lines.IndexOf(answer.Replace("answer", "asked", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Killing_an_instance_breaks_its_connections_and_clients_can_reconnect_after_a_restart()
    {
        await using var topology = await StartAsync("");
        var (server, caller) = (topology["server"], topology["caller"]);
        await WaitForLineAsync(topology, caller, "answer 1");

        await server.KillAsync();
        await WaitForLineAsync(topology, caller, "broken");
        var mark = GetLastNumber(caller, "answer");
        await server.StartAsync();

        await topology.WaitAsync(Condition.When("more answers", (_, _) => ValueTask.FromResult((GetLastNumber(caller, "answer") > mark, ""))), WaitTimeout);
    }

    [Fact]
    public async Task Wait_timeouts_and_crash_reports_list_active_link_faults()
    {
        await using var topology = await StartAsync("");
        await using var fault = await topology.Faults.IsolateAsync(topology["server"]);

        // A fault that has held nothing back would fail the test.
        var laterQuestion = GetLastNumber(topology["caller"], "asked") + 10;
        await WaitForLineAsync(topology, topology["caller"], string.Create(CultureInfo.InvariantCulture, $"asked {laterQuestion}"));

        var wait = await Assert.ThrowsAsync<WaitTimeoutException>(() =>
            topology.WaitAsync(Condition.When("something", (_, _) => ValueTask.FromResult((false, "nothing"))), TimeSpan.FromMilliseconds(100)));
        Assert.Matches(@"faults of links:\s+isolation of server for \d+\.\d s", wait.Message);
        Assert.Contains("can the condition become true before it is healed?", wait.Message, StringComparison.Ordinal);

        using var expected = topology.CrashReports.Expect(topology["caller"]);
        await topology["caller"].SignalAsync(ProcessSignal.Kill);
        var report = await expected.WaitAsync(WaitTimeout);
        Assert.Matches(@"^isolation of server for \d+\.\d s$", Assert.Single(report.LinkFaults));
        Assert.Contains("  link fault: isolation of server for ", report.ToText(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Link_faults_are_logged_and_healed_before_the_instances_stop()
    {
        await using var topology = await StartAsync("");
        var fault = await topology.Faults.PartitionAsync([topology["server"]], [topology["caller"]]);
        var delay = (await topology.Faults.DelayAsync(topology["server"], topology["caller"], TimeSpan.FromSeconds(1.5))).AllowNoEffect();
        await delay.DisposeAsync();
        await delay.HealAsync();

        await topology.StopAsync();

        Assert.True(fault.IsHealed);
        Assert.Empty(topology.Faults.Active);
        Assert.Equal(
            ["link fault: partition of server from caller", "link fault: delay of 1500 ms from server to caller", "delay of 1500 ms from server to caller", "partition of server from caller"],
            topology.Events.Events.Select(e => e switch { LinkFaultApplied => e.Describe(), LinkHealed healed => healed.Fault, _ => "" }).Where(d => d.Length > 0));
        var events = topology.Events.Events.ToList();
        Assert.True(events.FindLastIndex(e => e is LinkHealed) < events.FindIndex(e => e is InstanceExited));
        await Assert.ThrowsAsync<InvalidOperationException>(() => topology.Faults.IsolateAsync(topology["server"]));
        Assert.False(IsListening(topology["server"].PeerEndpoint!));
    }

    [Fact]
    public async Task Invalid_link_faults_are_rejected_with_a_reason()
    {
        await using var topology = await StartAsync("");
        await using var plain = await _container.Starter.StartAsync(Shells.Topology(Shells.Shell("one", "sleep 1000"), Shells.Shell("two", "sleep 1000")));
        var (server, caller, faults) = (topology["server"], topology["caller"], topology.Faults);

        Assert.Contains("property AllowLinkFaults", (await Assert.ThrowsAsync<InvalidOperationException>(() => plain.Faults.IsolateAsync(plain["one"]))).Message, StringComparison.Ordinal);
        Assert.Contains("side of the partition is empty", (await Assert.ThrowsAsync<ArgumentException>(() => faults.PartitionAsync([], [server]))).Message, StringComparison.Ordinal);
        Assert.Contains("on both sides", (await Assert.ThrowsAsync<ArgumentException>(() => faults.PartitionAsync([server, caller], [caller]))).Message, StringComparison.Ordinal);
        Assert.Contains("one is not in topology", (await Assert.ThrowsAsync<ArgumentException>(() => faults.BlockAsync(server, plain["one"]))).Message, StringComparison.Ordinal);
        Assert.Contains("both ends", (await Assert.ThrowsAsync<ArgumentException>(() => faults.BlockAsync(server, server))).Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => faults.DelayAsync(server, caller, TimeSpan.Zero));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => faults.DelayAsync(server, caller, TimeSpan.FromHours(2)));
        Assert.Empty(faults.Active);
    }

    [Fact]
    public async Task Isolation_requires_another_instance_and_an_external_one_is_only_a_target()
    {
        using var running = new TcpListener(IPAddress.Loopback, 0);
        running.Start();
        var external = InstanceSpec.ForExternal("outside", "server", new Uri($"http://{running.LocalEndpoint}"));
        await using var mixed = await _container.Starter.StartAsync(Spec(Shells.Shell("inside", "sleep 1000"), external));
        await using var single = await _container.Starter.StartAsync(Spec(Shells.Shell("alone", "sleep 1000")));

        var skip = await Assert.ThrowsAsync<TestSkippedException>(
            () => mixed.Faults.BlockAsync(mixed["inside"].Connections.From(mixed["outside"])));
        Assert.Contains("outside is external", skip.Message, StringComparison.Ordinal);
        Assert.Equal([mixed["inside"], mixed["outside"]], (await mixed.Faults.IsolateAsync(mixed["inside"])).Instances);
        Assert.Contains("the only instance", (await Assert.ThrowsAsync<ArgumentException>(() => single.Faults.IsolateAsync(single["alone"]))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_plan_reserves_a_peer_port_and_a_failed_start_releases_it()
    {
        using var plan = await _container.Starter.PlanAsync(Spec(CreateEchoServer()));
        var instance = plan.Instances[0].Allocation;
        Assert.NotEqual(instance.Port, instance.PeerPort);
        Assert.Equal(instance.PeerPort, instance.GetPeerPort("main"));
        Assert.Contains($"at 127.0.0.1:{instance.Port}, for other instances at 127.0.0.1:{instance.PeerPort}", plan.ToString(), StringComparison.Ordinal);
        using var plain = await _container.Starter.PlanAsync(Spec(CreateEchoServer()) with { AllowLinkFaults = false });
        Assert.Equal(plain.Instances[0].Allocation.Port, plain.Instances[0].Allocation.PeerPort);

        Topology? failed = null;
        await Assert.ThrowsAsync<TopologyStartException>(() => _container.Starter.StartAsync(
            Spec(CreateEchoServer(), Shells.Shell("doomed", "exit 3") with { Readiness = Condition.LogLine("never") }), created => failed = created));

        // Another test may be checking at this moment whether the port is free, and listens on it for that.
        await Workbench.WaitUntilAsync(() => !IsListening(failed!["server"].PeerEndpoint!), "the link still listens");
        using var lease = PortLeases.Lease(failed!["server"].PeerEndpoint!.Port);
    }

    [Fact]
    public async Task A_topology_starts_with_a_new_plan_when_a_peer_port_is_taken()
    {
        TcpListener? thief = null;
        await using var topology = await _container.Starter.StartAsync(Spec(CreateEchoServer()), created =>
        {
            if (thief is null)
            {
                thief = new TcpListener(IPAddress.Loopback, created["server"].PeerEndpoint!.Port);
                thief.Start();
            }
        });

        Assert.NotEqual(((IPEndPoint)thief!.LocalEndpoint).Port, topology["server"].PeerEndpoint!.Port);
        Assert.Equal("hello", await EchoAsync(topology["server"].PeerEndpoint!));
        thief.Dispose();
    }

    private Task<Topology> StartAsync(string mode, bool addSecondCaller = false)
    {
        var names = addSecondCaller ? new[] { "caller", "other" } : ["caller"];
        return _container.Starter.StartAsync(Spec([CreateEchoServer(), .. names.Select(name => CreateCaller(name, mode))]));
    }

    private static TopologySpec Spec(params InstanceSpec[] instances) => new() { Name = "links", Instances = instances, AllowLinkFaults = true };

    private static InstanceSpec CreateEchoServer() => new()
    {
        Name = "server",
        Role = "server",
        Program = Workbench.MisbehaverPath,
        Arguments = context => ["--echo", $"{context.Self.Port}"],
        Readiness = Condition.LogLine("listening"),
        Stop = new StopSpec { IsSignalExitClean = true },
    };

    private static InstanceSpec CreateCaller(string name, string mode) => new()
    {
        Name = name,
        Role = "caller",
        Program = mode == "below a shell" ? "/bin/sh" : Workbench.MisbehaverPath,
        Arguments = context =>
        {
            var port = context.GetInstancesByRole("server").Single().PeerPort;
            return mode == "below a shell" ? ["-c", $"{Workbench.MisbehaverPath} --ask {port} & wait"] : ["--ask", $"{port}", .. mode.Length == 0 ? Array.Empty<string>() : [mode]];
        },
        DependsOn = [Dependency.OnInstance("server")],
        Stop = new StopSpec { IsSignalExitClean = true },
    };

    /// <summary>Returns an upper bound for the caller's last answer. Its log is in order, so every answer before a later question has been read.</summary>
    private static async Task<int> GetAnswerUpperBoundAsync(Topology topology, Instance caller)
    {
        await WaitForLineAsync(topology, caller, string.Create(CultureInfo.InvariantCulture, $"asked {GetLastNumber(caller, "asked") + 5}"));
        return GetLastNumber(caller, "answer") + 5;
    }

    private static Task WaitForLineAsync(Topology topology, Instance instance, string line) => topology.WaitAsync(
        Condition.When(line, (_, _) => ValueTask.FromResult((instance.Log.Tail(int.MaxValue).Any(l => l.Text == line), $"{GetLastNumber(instance, "asked")} asked, {GetLastNumber(instance, "answer")} answered"))),
        instance,
        WaitTimeout);

    private static List<int> GetNumbers(Instance instance, string word) => [.. instance.Log.Tail(int.MaxValue)
        .Where(l => l.Text.StartsWith(word + " ", StringComparison.Ordinal)).Select(l => int.Parse(l.Text.AsSpan(word.Length + 1), CultureInfo.InvariantCulture))];

    private static int GetLastNumber(Instance instance, string word) => GetNumbers(instance, word).LastOrDefault();

    private static async Task<string> EchoAsync(Uri endpoint)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, endpoint.Port, Workbench.TimeoutToken);
        await client.GetStream().WriteAsync("hello"u8.ToArray(), Workbench.TimeoutToken);
        var buffer = new byte[5];
        await client.GetStream().ReadExactlyAsync(buffer, Workbench.TimeoutToken);
        return Encoding.ASCII.GetString(buffer);
    }

    private static bool IsListening(Uri endpoint) =>
        File.ReadAllLines("/proc/net/tcp").Any(line => line.Contains($":{endpoint.Port:X4} 00000000:0000 0A", StringComparison.Ordinal));
}
