namespace Armadillo.Testing.Documentation.Tests;

/// <summary>The README of a package repeats code that other tests compile: that of the manual, an example test or the template.</summary>
public sealed class PackageReadmeTests
{
    private static readonly List<string> _compiledCode =
    [
        .. Page.AllNames.SelectMany(name => Page.Read(name).Blocks).Select(block => block.Code),
        .. ExampleCopy.ReadAll().Select(copy => copy.Code),
        Page.Read("templates/armadillo-tests/FailurePointTests.cs").Text,
    ];

    public static TheoryData<string> Projects =>
    [
        .. from project in Directory.GetDirectories(Path.Combine(Page.Repository, "src")).Select(Path.GetFileName)
           where !Page.Read($"src/{project}/{project}.csproj").Text.Contains("<IsPackable>false", StringComparison.Ordinal)
           select $"src/{project}",
        "emulator/src/Armadillo.ArangodEmulator",
        "templates",
    ];

    [Theory]
    [MemberData(nameof(Projects))]
    public void A_package_shows_a_compiled_example_and_has_no_relative_link(string project)
    {
        var readme = Page.Read($"{project}/README.md");

        Assert.Contains("```", readme.Text, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"\]\((?!https://)", readme.Text);
        Assert.All(readme.Blocks, block => Assert.True(
            _compiledCode.Any(code => HasLinesInOrder(code, block.Code)),
            $"{block.Location} repeats no block of the manual, no region of an example test and no test of the template."));
    }

    /// <summary>Allows other lines in between, because the template has those of all test frameworks.</summary>
    private static bool HasLinesInOrder(string code, string example)
    {
        var missing = new Queue<string>(SplitLines(example));
        foreach (var line in SplitLines(code))
        {
            if (missing.TryPeek(out var next) && next == line)
            {
                missing.Dequeue();
            }
        }

        return missing.Count == 0;
    }

    private static string[] SplitLines(string code) =>
        code.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
