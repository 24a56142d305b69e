using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.NUnit.Tests;

public sealed class DeclarationTests
{
    [Fact]
    public Task Each_class_gets_the_data_that_it_declares() => DeclaredRun.CheckAsync("NUnit", TestPlatform.VSTest);
}
