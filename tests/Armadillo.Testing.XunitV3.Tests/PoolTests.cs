using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.XunitV3.Tests;

[Slow]
public sealed class PoolTests
{
    private const string Project = "Armadillo.Testing.XunitV3.ScopedScenarios";

    [Fact]
    public Task Parallel_classes_write_crash_and_set_failure_points_unseen_by_each_other() => PoolRun.CheckIsolationAsync(Project);
}
