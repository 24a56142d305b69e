using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.XunitV3.Tests.Scenarios;

public sealed class ClassSetUpTests
{
    [Theory]
    [InlineData("ScopedScenarios", 2, "MaxParallelThreads=1")]
    [InlineData("ScopedScenarios", 3, "MaxParallelThreads=4")]
    [InlineData("Xunit4Scenarios", 4, "ParallelMode=all")]
    [MatrixData("ScopedScenarios", 5, "MaxParallelThreads=8")]
    [MatrixData("Xunit4Scenarios", 6, "MaxParallelThreads=2")]
    public Task In_any_order_and_in_parallel_each_test_finds_what_it_finds_alone(string project, int seed, string setting) =>
        new ClassSetUpRun($"Armadillo.Testing.XunitV3.{project}", seed, $"xUnit.{setting}").CheckAsync(testCount: 36);
}
