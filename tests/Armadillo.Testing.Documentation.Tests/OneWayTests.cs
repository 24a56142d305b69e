using System.Text.RegularExpressions;

namespace Armadillo.Testing.Documentation.Tests;

/// <summary>What a newcomer reads shows one way for each task. The others belong in docs/start/migrating.md.</summary>
public sealed partial class OneWayTests
{
    private static readonly string[] _referencePages =
        ["docs/reference/", "docs/design/", "docs/architecture.md", "docs/start/migrating.md"];

    [Fact]
    public void The_guides_name_no_alternative() => AssertNoAlternative(Page.AllNames
        .Where(name => !_referencePages.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal))).Select(Page.Read));

    [Theory]
    [InlineData("samples")]
    [InlineData("templates")]
    public void The_code_to_copy_uses_no_alternative(string folder) => AssertNoAlternative(ReadSources(folder));

    [Fact]
    public void An_XML_example_shows_an_alternative_only_at_its_own_declaration() => AssertNoAlternative(
        from source in ReadSources("src")
        from example in XmlExample().Matches(source.Text)
        where !Alternative().IsMatch(example.Groups["declaration"].Value)
        select source with { Text = example.Groups["code"].Value });

    private static void AssertNoAlternative(IEnumerable<Page> texts)
    {
        var all = texts.ToList();
        var found = all.SelectMany(page => Alternative().Matches(page.Text).Select(match => $"{page.Name}: {match.Value}")).ToList();

        Assert.NotEmpty(all);
        Assert.True(found.Count == 0, $"Use the usual way of docs/start/migrating.md:\n{string.Join('\n', found)}");
    }

    private static IEnumerable<Page> ReadSources(string folder) =>
        from file in Directory.EnumerateFiles(Path.Combine(Page.Repository, folder), "*.cs", SearchOption.AllDirectories)
        let name = Path.GetRelativePath(Page.Repository, file)
        where !name.Split(Path.DirectorySeparatorChar).Any(part => part is "bin" or "obj")
        select Page.Read(name);

    [GeneratedRegex(@"<example>(?<code>[\s\S]*?)</example>(\s*///.*)*\s*(?<declaration>.*)")]
    private static partial Regex XmlExample();

    [GeneratedRegex(
        """
        \b( InitialSpec | CreateSpec | ProgramDirectory | Image\ =
        | BaselineApplication | CaptureBaselineAsync | WebApplicationFactory<
        | Tests:Sharing | ClassSetUps | SharesFixtures | AssemblyFixture
        | (AllowLinkFaults|ObserveConnections|TestsShareData)\ =\ true | FailCommandAsync
        | WithInvariant | invariant:\ (async|token|\() )
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Alternative();
}
