using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.XunitV3.Tests.Scenarios;

public sealed class ClassSetUpTests
{
    [Theory]
    [InlineData("Xunit4Scenarios", 4, 2)]
    [MatrixData("ScopedScenarios", 5, 8)]
    [MatrixData("Xunit4Scenarios", 6, 2)]
    public Task In_any_order_and_in_parallel_each_test_finds_what_it_finds_alone(string project, int seed, int threads) =>
        new ClassSetUpRun($"Armadillo.Testing.XunitV3.{project}", seed, $"xUnit.MaxParallelThreads={threads}").CheckAsync(testCount: 18);
}
