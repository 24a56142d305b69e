using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using TestMarks = Armadillo.TestSupport.Discovery.TestMarks;

namespace Armadillo.Testing.Tests;

public sealed class TestTierTests
{
    [Theory]
    [InlineData(typeof(Examples), nameof(Examples.Plain), true)]
    [InlineData(typeof(Examples), nameof(Examples.TakesLong), false)]
    [InlineData(typeof(Examples), nameof(Examples.NeedsInstalledTool), false)]
    [InlineData(typeof(SlowExamples), nameof(Examples.Plain), false)]
    [InlineData(typeof(Uri), nameof(Examples.Plain), false)]
    public void A_test_is_basic_if_its_project_is_and_it_is_neither_slow_nor_needs_anything(Type type, string method, bool isBasic) =>
        Assert.Equal(isBasic, new TestMarks(type, typeof(Examples).GetMethod(method)!).IsBasic);

    [Fact]
    public void The_solution_filter_has_exactly_the_projects_of_the_basic_tier()
    {
        var root = Path.GetFullPath(Path.Combine(GetThisFilePath(), "../../.."));
        string[] folders = ["tests", "samples", "emulator/tests"];
        var marked = folders.SelectMany(folder => Directory.GetDirectories(Path.Combine(root, folder)))
            .SelectMany(project => Directory.GetFiles(project, "*.csproj"))
            .Where(project => File.ReadAllText(project).Contains("<TestTier>Basic<", StringComparison.Ordinal))
            .Select(project => Path.GetRelativePath(root, project).Replace('/', '\\'));

        var listed = JsonNode.Parse(File.ReadAllText(Path.Combine(root, "tests/Basic.slnf")))!["solution"]!["projects"]!.AsArray();

        Assert.Equal(marked.Order(StringComparer.Ordinal), listed.GetValues<string>().Order(StringComparer.Ordinal));
    }

    private static string GetThisFilePath([CallerFilePath] string path = "") => path;

    private abstract class Examples
    {
        public abstract void Plain();

        [Slow]
        public abstract void TakesLong();

        [Needs("sh")]
        public abstract void NeedsInstalledTool();
    }

    [Slow]
    private abstract class SlowExamples : Examples;
}
