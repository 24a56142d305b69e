using System.Text.RegularExpressions;

namespace Armadillo.Testing.Documentation.Tests;

public sealed partial class LinkTests
{
    [Fact]
    public void Each_link_leads_to_a_file_and_a_heading_that_exist()
    {
        var links = Page.AllNames.Concat(["CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md", "samples/README.md", "benchmarks/README.md"])
            .SelectMany(name => Link().Matches(ReadProse(name)).Select(link => (Page: name, Target: link.Groups["target"].Value)))
            .Where(link => !link.Target.Contains("://", StringComparison.Ordinal)).ToList();

        Assert.NotEmpty(links);
        Assert.DoesNotContain(links, link => !Exists(link.Page, link.Target));
    }

    private static bool Exists(string page, string target)
    {
        var parts = target.Split('#');
        var file = parts[0].Length == 0 ? page : Path.Combine(Path.GetDirectoryName(page)!, parts[0]);
        return Path.Exists(Path.Combine(Page.Repository, file)) && (parts is not [_, var anchor] || ListAnchors(file).Contains(anchor));
    }

    private static IEnumerable<string> ListAnchors(string page) => Heading().Matches(ReadProse(page))
        .Select(heading => Punctuation().Replace(heading.Groups["text"].Value, "").Replace(' ', '-').ToLowerInvariant());

    private static string ReadProse(string page) => FencedBlock().Replace(Page.Read(page).Text, "");

    [GeneratedRegex(@"\]\((?<target>[^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex("^#+ (?<text>.*)", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex Punctuation();

    [GeneratedRegex("```.*?```", RegexOptions.Singleline)]
    private static partial Regex FencedBlock();
}
