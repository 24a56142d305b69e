using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.MSTest.Tests;

public sealed class DeclarationTests
{
    [Fact]
    public Task Each_class_gets_the_data_that_it_declares() => DeclaredRun.CheckAsync("MSTest", TestPlatform.VSTest);
}
