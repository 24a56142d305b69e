using System.Diagnostics;
using Armadillo.Testing.ArangoDb;

namespace Armadillo.Testing.Scenarios;

public sealed class CrashingServer : ScenarioServer;

/// <summary>A crash in the middle of a class.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class Crashing(CrashingServer fixture)
{
    [Test]
    public async Task A_runs_before_the_crash() => await fixture.Server.GetAsync("/_api/version");

    [Test]
    public async Task B_waits_while_it_crashes() => await Outside.KillDuringWaitAsync(fixture.Server.Instance, fixture.Topology);

    [Test]
    public async Task C_comes_after_the_crash() => await fixture.Server.GetAsync("/_api/version");
}

public sealed class UnnoticedServer : ScenarioServer;

/// <summary>A crash that the body of the test does not notice, on a topology that is replaced.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class CrashingUnnoticed(UnnoticedServer fixture)
{
    [Test]
    public async Task A_passes_its_body()
    {
        Outside.Kill(fixture.Server.Instance);
        while (fixture.Topology.CrashReports.FirstUnaccepted is null)
        {
            await Task.Yield();
        }
    }

    [Test]
    public async Task B_gets_a_fresh_topology() => await fixture.Server.GetAsync("/_api/version");
}

public sealed class ExpectingServer : ScenarioServer;

/// <summary>Crashes that a test expects.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class CrashingAsExpected(ExpectingServer fixture, ICrashReports crashes, IFailurePoints failurePoints)
{
    [Test]
    public async Task A_lets_it_terminate_itself()
    {
        var report = await failurePoints.CrashAsync(fixture.Server);

        Check.Equal("killed by SIGKILL", report.Exit.ToString());
        Check.Equal(InstanceState.Stopped, fixture.Server.State);
        Check.Equal(1, crashes.ForCurrentTest.Count);
    }

    [Test]
    public async Task B_finds_it_running_and_expects_a_death_from_outside()
    {
        Check.Empty(crashes.ForCurrentTest);
        using var expected = crashes.Expect(fixture.Server.Instance);
        Outside.Kill(fixture.Server.Instance);
        Check.Equal("single-1", (await expected.WaitAsync()).Instance);
        await fixture.Server.RestartAsync();
        await fixture.Server.GetAsync("/_api/version");
    }
}

/// <summary>Actions that the library does not know about.</summary>
internal static class Outside
{
    public static void Kill(Instance instance)
    {
        using var process = Process.GetProcessById(instance.ProcessId!.Value);
        process.Kill();
    }

    public static async Task KillDuringWaitAsync(Instance instance, Topology topology)
    {
        var wait = topology.WaitAsync(Condition.When("never", (_, _) => ValueTask.FromResult((false, "no"))), TimeSpan.FromMinutes(5));
        Kill(instance);
        await wait;
    }
}
