namespace Armadillo.Testing.Scenarios.Level1;

public sealed class FailingFastServer : ScenarioServer;

#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class FailingFast(FailingFastServer fixture)
{
    [Test]
    public async Task A_waits_while_it_crashes() => await Outside.KillDuringWaitAsync(fixture.Server.Instance, fixture.Topology);

    [Test]
    public async Task B_comes_after_the_crash() => await fixture.Server.GetAsync("/_api/version");

    [Test]
    public async Task C_comes_later() => await fixture.Server.GetAsync("/_api/version");
}
