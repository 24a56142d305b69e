using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.NUnit.Tests;

[Slow]
public sealed class ClassSetUpTests
{
    [Theory]
    [InlineData(2, 0)]
    [InlineData(3, 2)]
    [MatrixData(4, 1)]
    [MatrixData(5, 8)]
    public Task In_any_order_and_in_parallel_each_test_finds_what_it_finds_alone(int seed, int workers) =>
        new ClassSetUpRun("Armadillo.Testing.NUnit.Scenarios", seed, $"NUnit.NumberOfTestWorkers={workers}").CheckAsync(testCount: 55);
}
