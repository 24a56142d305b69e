using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.Xunit.Tests.Scenarios;

public sealed class ClassSetUpTests
{
    [Theory]
    [InlineData(3, 4)]
    [MatrixData(4, 2)]
    [MatrixData(5, 8)]
    public Task In_any_order_and_in_parallel_each_test_finds_what_it_finds_alone(int seed, int threads) => new ClassSetUpRun(
        "Armadillo.Testing.Xunit.ScopedScenarios", seed, "xUnit.ParallelizeTestCollections=true", $"xUnit.MaxParallelThreads={threads}")
        .CheckAsync(testCount: 18);
}
