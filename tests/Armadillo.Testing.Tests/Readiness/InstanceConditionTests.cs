using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Events;
using Armadillo.Testing.Tests.Processes;
using Armadillo.Testing.Tests.Time;

namespace Armadillo.Testing.Tests.Readiness;

/// <summary>Checks conditions against a real process.</summary>
public sealed class InstanceConditionTests : IAsyncLifetime
{
    private readonly TestServiceContainer _container = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Fact]
    public async Task The_first_log_line_is_matched()
    {
        await using var topology = await StartAsync(Condition.LogLine("^first$"), "echo first; exec sleep 1000");

        Assert.Contains(topology["one"].Log.Tail(1), line => line.Text == "first");
    }

    [Fact]
    public async Task Lines_on_standard_error_are_matched_too()
    {
        await using var topology = await StartAsync(Condition.LogLine("^ready"), "echo ready now >&2; exec sleep 1000");

        Assert.Equal(LogSource.Error, Assert.Single(topology["one"].Log.Tail(9)).Source);
    }

    [Fact]
    public async Task Log_lines_from_before_a_restart_are_ignored()
    {
        await using var topology = await StartAsync(
            Condition.LogLine("^ready$"),
            "[ -e data/ran ] && until [ -e data/go ]; do sleep 0.02; done; touch data/ran; echo ready; exec sleep 1000");
        var one = topology["one"];
        var earlierEvents = topology.Events.Events.Count;

        var restart = one.RestartAsync();
        await Workbench.WaitUntilAsync(() => restart.IsCompleted || GetObservations().Any(), "no check happened");

        Assert.Contains("0 lines, none matches", GetObservations().FirstOrDefault(), StringComparison.Ordinal);
        Assert.False(restart.IsCompleted);
        Assert.Equal("ready", (await File.ReadAllTextAsync(one.Log.StandardOutputPath)).Trim());
        await File.WriteAllTextAsync(Path.Combine(one.Directories.Data, "go"), "");
        await restart;

        IEnumerable<string> GetObservations() =>
            topology.Events.Events.Skip(earlierEvents).OfType<ConditionObserved>().Select(e => e.Observation);
    }

    [Fact]
    public async Task FileHasContent_waits_until_the_file_is_not_empty()
    {
        await using var topology = await StartAsync(Condition.Launched, "exec sleep 1000");
        var (one, hasContent) = (topology["one"], Condition.FileHasContent("data/up"));
        var path = Path.Combine(one.Directories.Data, "up");

        await File.WriteAllTextAsync(path, "");
        await Assert.ThrowsAsync<WaitTimeoutException>(() => topology.WaitAsync(hasContent, one, TimeSpan.FromMilliseconds(1)));
        var wait = topology.WaitAsync(hasContent, one, TimeSpan.FromMinutes(2));
        await File.WriteAllTextAsync(path, "x");

        await wait;
    }

    [Fact]
    public async Task Tcp_and_Http_conditions_can_be_chained()
    {
        var spec = new InstanceSpec
        {
            Name = "web",
            Role = "web",
            Program = Workbench.MisbehaverPath,
            Arguments = plan => ["--http", $"{plan.Self.Port}", "--ready-after", "3"],
            Readiness = Condition.Tcp().Then(Condition.Http("/health")),
            Stop = new StopSpec { IsSignalExitClean = true },
        };
        await using var topology = await _container.Starter.StartAsync(new TopologySpec { Name = "web", Instances = [spec] });

        var seen = topology.Events.Events.OfType<ConditionObserved>().Select(e => e.Observation).ToList();
        Assert.Contains(seen, s => s.Contains("status 503", StringComparison.Ordinal));
        await topology.WaitAsync(Condition.Http("/", new HttpConditionOptions { Body = body => body == "{}" }), topology["web"], TimeSpan.FromMinutes(1));
        await GrowingTimeout.ThrowsAsync<WaitTimeoutException>(
            TimeSpan.FromSeconds(1),
            timeout => topology.WaitAsync(Condition.Http("/", new HttpConditionOptions { Header = "X-Wanted" }), topology["web"], timeout),
            "status 200, no header X-Wanted");

        var length = new HttpConditionOptions { Header = "Content-Length", HeaderValue = "2" };
        await topology.WaitAsync(Condition.Http("/", length), topology["web"], TimeSpan.FromMinutes(1));
        await GrowingTimeout.ThrowsAsync<WaitTimeoutException>(
            TimeSpan.FromSeconds(1),
            timeout => topology.WaitAsync(Condition.Http("/", length with { HeaderValue = "3" }), topology["web"], timeout),
            "header Content-Length is 2");
    }

    [Fact]
    public async Task Any_is_met_even_when_another_condition_gets_no_response()
    {
        TcpListener? silent = null;
        var spec = Shells.Shell("one", "sleep 0.3; echo ready; exec sleep 1000") with
        {
            Ports = [PortSpec.Main],
            Readiness = Condition.Any(Condition.Http("/"), Condition.LogLine("^ready$")),
            StartTimeout = TimeSpan.FromSeconds(30),
            Prepare = (plan, _) =>
            {
                silent = new TcpListener(IPAddress.Loopback, plan.Self.Port);
                silent.Start();
                return Task.CompletedTask;
            },
        };
        try
        {
            await using var topology = await _container.Starter.StartAsync(Shells.Topology(spec));

            Assert.Equal(InstanceState.Running, topology["one"].State);
        }
        finally
        {
            silent?.Dispose();
        }
    }

    private Task<Topology> StartAsync(Condition readiness, string script) => _container.Starter.StartAsync(new TopologySpec
    {
        Name = "shell",
        Instances =
        [
            new InstanceSpec
            {
                Name = "one",
                Role = "shell",
                Program = "/bin/sh",
                Arguments = _ => ["-c", script],
                Ports = [],
                Readiness = readiness,
                StartTimeout = TimeSpan.FromSeconds(30),
                Stop = new StopSpec { IsSignalExitClean = true },
            },
        ],
    });
}
