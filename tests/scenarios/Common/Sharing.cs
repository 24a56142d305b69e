namespace Armadillo.Testing.Scenarios;

public sealed class FreshServer : ScenarioServer
{
    protected override void Configure(TestOptions options) => options.Sharing = TopologySharing.Test;
}

/// <summary>A fresh topology for each test.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class SharingNothing(FreshServer fixture, ITestRun run)
{
    [Test]
    public void A_first() => run.WriteOutput($"process {fixture.Server.Instance.LastProcess}");

    [Test]
    public void B_second() => run.WriteOutput($"process {fixture.Server.Instance.LastProcess}");
}
