using Armadillo.Testing.Commands;

namespace TestRunner.Tests;

/// <summary>Runs <c>scripts/affected-tests.sh</c>, which selects the projects of <c>./test.sh --changed</c>.</summary>
public sealed class AffectedTestsTests
{
    [Theory]
    [InlineData("tests/scenarios/Pools/Limits.cs", "NUnit XunitV3")]
    [InlineData("docs/start/first-cluster.md", "Documentation Packages")]
    [InlineData("docs/fixes.md", "Documentation Examples")]
    [InlineData("tests/shared/TestSupport/Prerequisites.cs", "Documentation Examples NUnit Packages XunitV3")]
    public async Task A_change_selects_the_projects_that_compile_or_read_the_file(string file, string expected)
    {
        const string Script = """
            printf 'tests/Armadillo.Testing.%s.Tests\n' Documentation Examples NUnit Packages XunitV3 |
                scripts/affected-tests.sh --files "$0"
            """;

        var output = await new Shell(Checkout.Root).CheckAsync("sh", "-c", Script, file);

        Assert.Equal(expected, string.Join(' ', output.TrimEnd().Split('\n').Select(project => project.Split('.')[2])));
    }
}
