using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.Tests.Topologies;

[Slow]
public sealed class OtherSystemTests
{
    [Fact]
    public Task Tests_pass_without_what_only_Linux_has() => OtherSystem.RunTestsAsync(
        typeof(OtherSystemTests).Assembly,
        "TopologyLifecycleTests", "TopologyFixtureTests", "Tests.Readiness.", "ConnectionFaultTests", "ResourceLedgerTests");
}
