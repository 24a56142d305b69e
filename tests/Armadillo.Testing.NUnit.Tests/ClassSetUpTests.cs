using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.NUnit.Tests;

[MatrixOnly("Only_the_tests_of_a_class_find_what_its_set_up_wrote")]
public sealed class ClassSetUpTests
{
    [Theory]
    [InlineData(4, 1)]
    [InlineData(5, 8)]
    public Task In_any_order_and_in_parallel_each_test_finds_what_it_finds_alone(int seed, int workers) =>
        new ClassSetUpRun("Armadillo.Testing.NUnit.Scenarios", seed, $"NUnit.NumberOfTestWorkers={workers}").CheckAsync(testCount: 37);
}
