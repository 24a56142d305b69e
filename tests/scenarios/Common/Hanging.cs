namespace Armadillo.Testing.Scenarios;

public sealed class HangingServer : ScenarioServer;

/// <summary>Waits forever for a suspended server if the outer suite requests it, which then interrupts the run.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class Hanging(HangingServer fixture)
{
    [Test]
    public async Task Waits_for_ever_when_asked_to()
    {
        if (Environment.GetEnvironmentVariable("SCENARIO_HANG") is null)
        {
            return;
        }

        await fixture.Server.SuspendAsync();
        await File.WriteAllTextAsync(Path.Combine(Environment.GetEnvironmentVariable("SCENARIO_ROOT")!, "hanging"), "");
        await new TaskCompletionSource().Task;
    }
}
