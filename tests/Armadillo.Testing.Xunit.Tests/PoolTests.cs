using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.Xunit.Tests;

public sealed class PoolTests
{
    private const string Project = "Armadillo.Testing.Xunit.ScopedScenarios";

    [Fact]
    public Task Parallel_classes_write_crash_and_set_failure_points_unseen_by_each_other() => PoolRun.CheckIsolationAsync(Project);

    [Fact]
    public Task A_killed_test_host_leaves_no_process_of_a_pool() => PoolRun.CheckKillAsync(Project);

    [Fact]
    public Task Classes_that_block_their_workers_do_not_wait_for_a_full_pool() =>
        new PoolLimitRun(Project, "Blocking", poolSize: 1, "xUnit.MaxParallelThreads=2", "xUnit.ParallelAlgorithm=aggressive")
            .CheckAsync(maxRunning: 5);
}
