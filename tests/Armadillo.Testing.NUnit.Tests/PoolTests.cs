using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.NUnit.Tests;

[Slow]
public sealed class PoolTests
{
    private const string Project = "Armadillo.Testing.NUnit.Scenarios";

    [Fact]
    public Task Parallel_classes_write_crash_and_set_failure_points_unseen_by_each_other() => PoolRun.CheckIsolationAsync(Project);

    [Theory]
    [InlineData(16, 2)]
    [InlineData(1, 1)]
    public Task Classes_with_parallel_tests_stay_within_the_workers_and_the_pool(int poolSize, int maxRunning) =>
        new PoolLimitRun(Project, "Queued", poolSize, "NUnit.NumberOfTestWorkers=2").CheckAsync(maxRunning);
}
