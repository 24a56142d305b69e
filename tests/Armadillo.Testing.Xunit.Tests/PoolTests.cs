using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.Xunit.Tests;

[Slow]
public sealed class PoolTests
{
    private const string Project = "Armadillo.Testing.Xunit.ScopedScenarios";

    [Fact]
    public Task Parallel_classes_write_crash_and_set_failure_points_unseen_by_each_other() => PoolRun.CheckIsolationAsync(Project);

    [Fact]
    public Task A_killed_test_host_leaves_no_process_of_a_pool() => PoolRun.CheckKillAsync(Project);
}
