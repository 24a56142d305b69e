using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.Xunit.Tests;

public sealed class DeclarationTests
{
    [Fact]
    public Task Each_class_gets_the_data_that_it_declares() => DeclaredRun.CheckAsync("Xunit", TestPlatform.VSTest);

    [Fact]
    public Task Coverage_changes_nothing_about_that_data() =>
        DeclaredRun.CheckAsync("Xunit", TestPlatform.VSTest, Assert.IsType<string>(AppContext.GetData("CoverageCollector")));
}
