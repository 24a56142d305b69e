using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.TUnit.Tests;

public sealed class DeclarationTests
{
    [Fact]
    public async Task Each_class_gets_the_data_that_it_declares_and_warnings_are_listed_as_artifacts()
    {
        var output = await DeclaredRun.CheckAsync("TUnit", TestPlatform.ProgramUnderDotnetTest);

        // A test fails on purpose, so the standard output would be shown too, unlike that of a passing run.
        Assert.Contains("warning: from a start': Armadillo.Testing.TUnit.DeclaredScenarios", output, StringComparison.Ordinal);
    }
}
