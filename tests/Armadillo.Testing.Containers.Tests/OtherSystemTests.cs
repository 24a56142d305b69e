using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.Containers.Tests;

[Slow]
public sealed class OtherSystemTests
{
    [Fact]
    [Needs("container-engine")]
    public Task Tests_pass_without_what_only_Linux_has() => OtherSystem.RunTestsAsync(
        typeof(OtherSystemTests).Assembly, "ContainerFixtureTests.A_one_line", "LeftoversTests", "A_killed_server_restarts", "A_suspended_server_answers");
}
