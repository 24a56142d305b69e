namespace Armadillo.Testing.Documentation.Tests;

/// <summary>The projects <c>Armadillo.Testing.Examples.*Tests</c> run the examples exactly as the pages show them.</summary>
public sealed class RunningExampleTests
{
    private static readonly List<ExampleCopy> _copies = [.. ExampleCopy.ReadAll()];

    public static TheoryData<string> Pages =>
    [
        "README.md", "docs/fixes.md", "docs/start/migrating.md", "docs/start/concepts.md", "docs/faults/faults.md", .. Page.KitNames,
        "docs/data/reset.md", "docs/data/sharing.md", "docs/data/migration-folders.md", "docs/data/recording-requests.md",
        "docs/servers/arangodb.md", "docs/servers/cluster.md", "docs/servers/applications.md", "docs/servers/recipes.md",
        "docs/sweeps/tutorial.md", "docs/sweeps/sweeps.md", "docs/sweeps/verdicts.md",
    ];

    [Theory]
    [MemberData(nameof(Pages))]
    public void Every_CSharp_block_is_run_or_says_why_not(string page)
    {
        var missing = FindBlocksThatDoNotRun(Page.Read(page), _copies).Select(block =>
            $"{block.Location} is not run. Put it into a test of tests/Armadillo.Testing.Examples.Tests, or write "
            + $"<!-- not run: REASON --> before it.\n#region {page}\n{ExampleCopy.Normalize(block.Code)}\n#endregion").ToList();

        Assert.True(missing.Count == 0, string.Join("\n\n", missing));
    }

    [Fact]
    public void Every_region_equals_a_block_of_its_page()
    {
        var stale = _copies.Where(copy => !Page.Read(copy.Page).Blocks.Any(block => ExampleCopy.Normalize(block.Code) == copy.Code));

        Assert.NotEmpty(_copies);
        Assert.Empty(stale.Select(copy => copy.Location));
    }

    [Theory]
    [InlineData("Run();", "class T { [Fact] void A() { @ } }", true)]
    [InlineData("Run();", "class T { [Fact] void A() => B(); void B() { @ } }", true)]
    [InlineData("Run();", "class T { [Fact] void A() { } void B() { @ } }", false)]
    [InlineData("Run();", "class T { [Fact(Skip = \"later\")] void A() { @ } }", false)]
    [InlineData("Run();", "class T { [Fact] void A() { /* @ */ } }", false)]
    [InlineData("Run();", "class T { [Fact] void A() {\n#region page.md\nWalk();\n#endregion\n} }", false)]
    [InlineData("class Shop;", "@ class T : IClassFixture<Shop> { [Fact] void A() { } }", true)]
    [InlineData("class Shop;", "@ class T { [Fact] void A() { } }", false)]
    [InlineData("override void Configure() { }", "class Shop { @ } class T(Shop shop) { [Fact] void A() { } }", true)]
    [InlineData("override void Configure() { }", "class Shop { @ } class T { [Fact] void A() { } }", false)]
    [InlineData("[CollectionDefinition(1)] class Shop;", "@ [Collection(1)] class T { [Fact] void A() { } }", true)]
    [InlineData("[CollectionDefinition(1)] class Shop;", "@ [Collection(2)] class T { [Fact] void A() { } }", false)]
    public void A_block_runs_only_if_a_test_reaches_an_equal_region(string code, string file, bool runs)
    {
        var source = file.Replace("@", $"\n#region page.md\n  {code}\n#endregion\n", StringComparison.Ordinal);
        var copies = ExampleCopy.Parse("Test.cs", source);

        Assert.Equal(runs, !FindBlocksThatDoNotRun(new Page("page.md", $"```csharp\n{code}\n```"), [.. copies]).Any());
    }

    [Theory]
    [InlineData("<!-- not run: it needs a published image -->\n", 1)]
    [InlineData("<!-- not run: -->\n", 2)]
    [InlineData("<!-- not run: it needs a published image -->\nText\n", 2)]
    public void A_reason_exempts_only_the_block_right_after_it(string comment, int missing)
    {
        var page = new Page("page.md", $"{comment}```csharp\nRun();\n```\n```csharp\nWalk();\n```");

        Assert.Equal(missing, FindBlocksThatDoNotRun(page, []).Count());
    }

    private static IEnumerable<CodeBlock> FindBlocksThatDoNotRun(Page page, List<ExampleCopy> copies) => page.Blocks.Where(block =>
        !block.IsExempt && !copies.Any(copy => copy.IsRun && copy.Page == page.Name && copy.Code == ExampleCopy.Normalize(block.Code)));
}
