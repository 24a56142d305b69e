using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Armadillo.Testing.Documentation.Tests;

/// <summary>The lines of the table need servers of every kind, so they run in the tests of the kits.</summary>
public sealed class IncidentTableTests
{
    [Fact]
    public void A_test_calls_each_line_with_the_same_arguments()
    {
        var lines = Page.Read("tests/Armadillo.Testing.Documentation.Tests/Incidents.md").Text.Split('\n')
            .Where(row => row.EndsWith("` |", StringComparison.Ordinal))
            .Select(row => row.Split('`')[^2].Split('.', 2)[1]).ToList();

        var calls =
            from project in Directory.GetDirectories(Path.Combine(Page.Repository, "tests"), "*.Tests")
            from source in Directory.GetFiles(project, "*.cs", SearchOption.AllDirectories).Select(File.ReadAllText)
            where lines.Exists(line => source.Contains(line, StringComparison.Ordinal))
            from call in CSharpSyntaxTree.ParseText(source).GetRoot().DescendantNodes().OfType<InvocationExpressionSyntax>()
            select $"{(call.Expression as MemberAccessExpressionSyntax)?.Name}{call.ArgumentList}";

        Assert.NotEmpty(lines);
        Assert.Empty(lines.Except(calls));
    }
}
