using System.Text.RegularExpressions;

namespace Armadillo.Testing.Documentation.Tests;

public sealed partial class NavigationTests
{
    [Fact]
    public void Each_page_is_in_the_navigation_of_the_site()
    {
        var navigation = File.ReadAllText(Path.Combine(Page.Repository, "docs", "toc.yml"));
        var listed = Entry().Matches(navigation).Select(entry => $"docs/{entry.Groups["page"].Value}");

        var missing = Page.AllNames.Except(listed).Except(["README.md"]).ToList();

        Assert.True(missing.Count == 0, $"Add these pages to docs/toc.yml: {string.Join(", ", missing)}");
    }

    [GeneratedRegex(@"^ *href: (?<page>\S+)", RegexOptions.Multiline)]
    private static partial Regex Entry();
}
