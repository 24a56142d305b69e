using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.XunitV3.Tests;

public sealed class PoolTests
{
    private const string Project = "Armadillo.Testing.XunitV3.ScopedScenarios";

    [Fact]
    [MatrixOnly("Armadillo.Testing.Xunit.Tests.PoolTests")]
    public Task Parallel_classes_write_crash_and_set_failure_points_unseen_by_each_other() => PoolRun.CheckIsolationAsync(Project);

    [Fact]
    public Task Classes_that_block_their_workers_do_not_wait_for_a_full_pool() =>
        new PoolLimitRun(Project, "Blocking", poolSize: 1, "xUnit.MaxParallelThreads=2", "xUnit.ParallelAlgorithm=aggressive")
            .CheckAsync(maxRunning: 5);

    [Fact]
    public Task One_limit_covers_the_idle_topologies_of_all_fixture_types() =>
        new PoolLimitRun(Project, "Distinct", poolSize: 2, "xUnit.MaxParallelThreads=1").CheckAsync(maxRunning: 3);
}
