namespace Armadillo.Testing.Documentation.Tests;

/// <summary>The pages of the kits begin alike, and the headings that they share have the same order.</summary>
public sealed class KitOutlineTests
{
    private static readonly string[] _requiredHeadings = ["First test", "Settings"];

    public static TheoryData<string> Pages => [.. Page.KitNames];

    [Theory]
    [MemberData(nameof(Pages))]
    public void A_page_has_the_common_headings_in_the_same_order(string page)
    {
        var headings = GetHeadings(page);

        Assert.Empty(_requiredHeadings.Except(headings));
        Assert.All(Page.KitNames.Select(GetHeadings), other => Assert.Equal(other.Intersect(headings), headings.Intersect(other)));
    }

    [Theory]
    [MemberData(nameof(Pages))]
    public void A_page_begins_with_a_whole_test_file(string page)
    {
        var code = Page.Read(page).Blocks.First().Code;

        Assert.Contains("using Xunit;", code, StringComparison.Ordinal);
        Assert.Contains("[Fact]", code, StringComparison.Ordinal);
    }

    private static List<string> GetHeadings(string page) =>
        [.. Page.Read(page).Text.Split('\n').Where(line => line.StartsWith("## ", StringComparison.Ordinal)).Select(line => line[3..])];
}
