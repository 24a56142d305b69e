using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.XunitV3.Tests;

public sealed class DeclarationTests
{
    [Fact]
    public Task Each_class_gets_the_data_that_it_declares() => DeclaredRun.CheckAsync("XunitV3", TestPlatform.VSTest);
}
