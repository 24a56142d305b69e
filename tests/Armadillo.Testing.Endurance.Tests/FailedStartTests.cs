using System.Diagnostics;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Tests.Time;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Endurance.Tests;

/// <summary>A start that fails halfway cleans up everything except the logs.</summary>
public sealed class FailedStartTests() : TestsInDirectory("endurance-")
{
    private const int ChainLength = 5;
    private Topology? _topology;

    /// <summary>A file that lets instances fail together, however far apart their launches were.</summary>
    private string FailSignalPath => Path.Combine(Root, "fail");

    private string WaitForFailSignal => $"until [ -e '{FailSignalPath}' ]; do sleep 0.01; done";

    public static TheoryData<int> Positions => [.. Enumerable.Range(0, ChainLength)];

    [Theory]
    [MemberData(nameof(Positions))]
    public async Task When_an_instance_exits_during_the_start_only_the_logs_are_left(int k)
    {
        await using var provider = CreateProvider();
        var starter = provider.GetRequiredService<ITopologyStarter>();

        var failure = await FailAsync(starter, Chain(k, Shells.Script($"instance-{k}", "echo cannot go on >&2; exit 7") with { Readiness = Condition.LogLine("^up$") }));

        var crash = Assert.IsType<InstanceCrashedException>(Assert.Single(failure.Problems));
        Assert.Equal(($"instance-{k}", 7), (crash.Report.Instance, crash.Report.Exit.ExitCode));
        Assert.Contains("| cannot go on", failure.Message, StringComparison.Ordinal);
        await AssertCleanedUpAsync(starter, failure, launched: k + 1);
    }

    [Theory]
    [MemberData(nameof(Positions))]
    public async Task When_an_instance_never_becomes_ready_only_the_logs_are_left(int k)
    {
        await using var provider = CreateProvider();
        var starter = provider.GetRequiredService<ITopologyStarter>();
        var late = Shells.Script($"instance-{k}", "echo thinking; sleep 1000 & wait") with
        {
            Readiness = Condition.All(Condition.LogLine("thinking"), Condition.LogLine("^up$")),
        };

        var failure = await GrowingTimeout.ThrowsAsync<TopologyStartException>(
            TimeSpan.FromSeconds(2),
            limit => starter.StartAsync(Chain(k, late with { StartTimeout = limit }), topology => _topology = topology),
            @"\| thinking");

        var timeout = Assert.IsType<WaitTimeoutException>(Assert.Single(failure.Problems));
        Assert.Contains($"instance-{k}", timeout.Message, StringComparison.Ordinal);
        await AssertCleanedUpAsync(starter, failure, launched: k + 1);
    }

    [Fact]
    public async Task Instances_that_fail_at_the_same_moment_are_all_named_in_one_exception()
    {
        await using var provider = CreateProvider();
        var starter = provider.GetRequiredService<ITopologyStarter>();

        // Failing delays the report of the first exit until the other instance has exited too.
        var start = starter.StartAsync(
            Shells.Topology("pair", Failing("left", "exit 3"), Failing("right", "exit 4"), Shells.Sleeper("bystander")) with
            {
                Readiness = Condition.When("never", static (_, _) => ValueTask.FromResult((false, "no"))),
            },
            topology => _topology = topology);
        while (!start.IsCompleted && _topology?.Instances.All(instance => instance.State == InstanceState.Running) != true)
        {
            await Task.Delay(5);
        }

        await File.WriteAllTextAsync(FailSignalPath, "");
        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => start);

        Assert.Equal(["left", "right"], _topology!.CrashReports.All.Select(report => report.Instance).Order());
        Assert.Contains("left", failure.Message, StringComparison.Ordinal);
        Assert.Contains("exit code 3", failure.Message, StringComparison.Ordinal);
        Assert.Contains("exit code 4", failure.Message, StringComparison.Ordinal);
        await AssertCleanedUpAsync(starter, failure, launched: 3);
    }

    /// <summary>Takes ports below the default range, so that no other test run leases one between its release and its check.</summary>
    private ServiceProvider CreateProvider() => new ServiceCollection()
        .AddArmadillo(options => (options.RootDirectory, options.Ports) = (Root, new PortRange(19000, 19999))).BuildServiceProvider();

    private InstanceSpec Failing(string name, string script) => Shells.Script(name, $"{WaitForFailSignal}; {script}") with
    {
        ExplainExit = _ =>
        {
            // The library gives this callback two seconds.
            SpinWait.SpinUntil(() => _topology!.Instances.Take(2).All(instance => instance.LastExit is not null), TimeSpan.FromSeconds(1.5));
            return null;
        },
    };

    /// <summary>Each instance depends on the previous one. The k-th is the failing one.</summary>
    private static TopologySpec Chain(int k, InstanceSpec failing) => Shells.Topology("chain", [.. Enumerable.Range(0, ChainLength).Select(number =>
        (number == k ? failing : Shells.Sleeper($"instance-{number}")) with { DependsOn = number == 0 ? [] : [Dependency.OnInstance($"instance-{number - 1}")] })]);

    private async Task<TopologyStartException> FailAsync(ITopologyStarter starter, TopologySpec spec) =>
        await Assert.ThrowsAsync<TopologyStartException>(() => starter.StartAsync(spec, topology => _topology = topology));

    private async Task AssertCleanedUpAsync(ITopologyStarter starter, TopologyStartException failure, int launched)
    {
        var identities = _topology!.Instances.Select(instance => instance.LastProcess).OfType<ProcessIdentity>().ToList();
        Assert.Equal(launched, identities.Count);
        Assert.All(identities, identity => Assert.False(ProcessEntry.IsRunning(identity.Pid, identity.StartTicks)));
        var guardian = Assert.Single(ProcessEntry.GetGuardians(Environment.ProcessId));
        Assert.Empty(ProcessEntry.GetDescendants(guardian.Pid));

        Assert.All(_topology.Instances.Take(launched), instance => Assert.True(File.Exists(instance.Log.StandardOutputPath)));
        Assert.Contains(failure.Directory, failure.Message, StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(failure.Directory, "events.jsonl")));

        // The same ports can be leased again.
        using var plan = await starter.PlanAsync(Shells.Topology("heir", Shells.Script("heir", "") with
        {
            Ports = [.. _topology.Instances.Select(instance => new PortSpec(instance.Name, instance.Endpoint!.Port))],
        }));
        Assert.Equal(_topology.Instances.Count, plan.Instances[0].Allocation.Ports.Count);
    }
}
