using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.Xunit.Tests.Scenarios;

[MatrixOnly("Only_the_tests_of_a_class_find_what_its_set_up_wrote")]
public sealed class ClassSetUpTests
{
    [Theory]
    [InlineData(4, 2)]
    [InlineData(5, 8)]
    public Task In_any_order_and_in_parallel_each_test_finds_what_it_finds_alone(int seed, int threads) => new ClassSetUpRun(
        "Armadillo.Testing.Xunit.ScopedScenarios", seed, "xUnit.ParallelizeTestCollections=true", $"xUnit.MaxParallelThreads={threads}")
        .CheckAsync(testCount: 18);
}
