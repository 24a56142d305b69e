namespace Armadillo.Testing.Tool.Tests.Documentation;

/// <summary>The pages of the kits have the outline of the page for PostgreSQL.</summary>
public sealed class KitOutlineTests
{
    private const string WithoutInstallation = "Without an installed";

    private static readonly string[] _requiredHeadings =
    [
        "Your application", "NUnit", "Names and privileges", WithoutInstallation,
        "An existing server", "Parallel tests", "Applications in any language", "Without a test framework",
    ];

    public static TheoryData<string> Pages => [.. Page.KitNames];

    [Theory]
    [MemberData(nameof(Pages))]
    public void A_page_has_the_common_headings_in_the_same_order(string page)
    {
        var (model, headings) = (GetHeadings("docs/postgres.md"), GetHeadings(page));

        Assert.Empty(_requiredHeadings.Except(headings));
        Assert.Equal(model.Intersect(headings), headings.Intersect(model));
    }

    [Theory]
    [MemberData(nameof(Pages))]
    public void A_page_begins_with_a_whole_test_file(string page)
    {
        var code = Page.Read(page).Blocks.First().Code;

        Assert.StartsWith("using Armadillo.Testing;", code, StringComparison.Ordinal);
        Assert.Contains("[assembly: ArmadilloTestFramework]", code, StringComparison.Ordinal);
        Assert.Contains("[Fact]", code, StringComparison.Ordinal);
    }

    private static List<string> GetHeadings(string page) =>
    [
        .. Page.Read(page).Text.Split('\n').Where(line => line.StartsWith("## ", StringComparison.Ordinal)).Select(line => line[3..])
            .Select(heading => heading.StartsWith(WithoutInstallation, StringComparison.Ordinal) ? WithoutInstallation : heading),
    ];
}
