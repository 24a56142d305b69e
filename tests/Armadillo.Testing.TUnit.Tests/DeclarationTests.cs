using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.TUnit.Tests;

public sealed class DeclarationTests
{
    [Fact]
    public Task Each_class_gets_the_data_that_it_declares_and_dotnet_test_shows_the_warnings() =>
        DeclaredRun.CheckAsync("TUnit", TestPlatform.ProgramUnderDotnetTest);
}
