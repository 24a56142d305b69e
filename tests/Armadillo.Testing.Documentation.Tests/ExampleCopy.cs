using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Armadillo.Testing.Documentation.Tests;

/// <summary>A region of a test project that repeats a C# block of a page.</summary>
/// <param name="Location">Its file and line.</param>
/// <param name="Page">The name of the region, which is the path of the page.</param>
/// <param name="Code">Its text, in the form of <see cref="Normalize"/>.</param>
/// <param name="IsRun">Whether a test of its file reaches all that it declares.</param>
internal sealed partial record ExampleCopy(string Location, string Page, string Code, bool IsRun)
{
    private static readonly string[] _projectPatterns =
        ["Armadillo.Testing.Examples.*Tests", "Armadillo.Testing.Applications.Tests", "Armadillo.Testing.Testcontainers.Tests"];

    /// <summary>The regions of the example application count as run: the example tests call its endpoints.</summary>
    public static IEnumerable<ExampleCopy> ReadAll() =>
    [
        .. _projectPatterns.SelectMany(pattern => ReadProjects("tests", pattern)),
        .. ReadProjects("samples/Library", "Library.Tests"),
        .. ReadProjects("tests/apps", "Armadillo.Testing.ExampleShop").Select(copy => copy with { IsRun = true }),
    ];

    public static IEnumerable<ExampleCopy> Parse(string file, string source)
    {
        var root = CSharpSyntaxTree.ParseText(source).GetRoot();
        foreach (var start in root.DescendantNodes(descendIntoTrivia: true).OfType<RegionDirectiveTriviaSyntax>())
        {
            var span = Microsoft.CodeAnalysis.Text.TextSpan.FromBounds(start.FullSpan.End, start.GetRelatedDirectives()[^1].SpanStart);
            var nodes = root.DescendantNodes().Where(node => span.Contains(node.Span) && !span.Contains(node.Parent!.Span)).ToList();
            yield return new ExampleCopy(
                $"{file}, line {start.GetLocation().GetLineSpan().StartLinePosition.Line + 1}",
                start.ToString()["#region".Length..].Trim(),
                Normalize(source.Substring(span.Start, span.Length)),
                IsRun: nodes.Count > 0 && nodes.All(node => IsReached(node, [])));
        }
    }

    /// <summary>Removes the common indentation, and the lines that can stand only at the top of a file.</summary>
    public static string Normalize(string code)
    {
        var lines = FileHeaderLine().Replace(code, "").Split('\n').Select(line => line.TrimEnd()).ToList();
        var indentation = lines.Where(line => line != "").Select(line => line.Length - line.TrimStart().Length).DefaultIfEmpty().Min();
        return string.Join('\n', lines.Select(line => line == "" ? line : line[indentation..])).Trim('\n');
    }

    private static IEnumerable<ExampleCopy> ReadProjects(string folder, string pattern) =>
        from project in Directory.GetDirectories(Path.Combine(Tests.Page.Repository, folder), pattern)
        from file in Directory.GetFiles(project, "*.cs", SearchOption.AllDirectories)
        where Path.GetRelativePath(project, file).Split(Path.DirectorySeparatorChar)[0] is not ("bin" or "obj")
        from copy in Parse(Path.GetRelativePath(Tests.Page.Repository, file), File.ReadAllText(file))
        select copy;

    /// <summary>Follows names, not symbols: it finds an example that no test uses, and proves nothing about branches.</summary>
    private static bool IsReached(SyntaxNode node, HashSet<SyntaxNode> visited)
    {
        return node.FirstAncestorOrSelf<MemberDeclarationSyntax>() is { } member && visited.Add(member) && member switch
        {
            MethodDeclarationSyntax method when !method.Modifiers.Any(SyntaxKind.OverrideKeyword) =>
                IsTest(method) || IsUsed(method.Identifier),
            BaseTypeDeclarationSyntax type => HasTests(type) || IsUsed(type.Identifier) || DefinesUsedCollection(type),
            _ => member.Parent is TypeDeclarationSyntax parent && IsReached(parent, visited),
        };

        bool IsUsed(SyntaxToken name) => node.SyntaxTree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>()
            .Any(use => use.Identifier.Text == name.Text && IsReached(use, visited));
    }

    /// <summary>Returns whether a class declares tests, or inherits them from a class in the same file.</summary>
    private static bool HasTests(BaseTypeDeclarationSyntax type)
    {
        var baseNames = type.BaseList?.Types.Select(baseType => baseType.Type.ToString()).ToList() ?? [];
        return type.ChildNodes().OfType<MethodDeclarationSyntax>().Any(IsTest) || type.SyntaxTree.GetRoot().DescendantNodes()
            .OfType<BaseTypeDeclarationSyntax>()
                .Any(other => other != type && baseNames.Contains(other.Identifier.Text) && HasTests(other));
    }

    /// <summary>Returns whether a class is the definition of an xUnit collection to which tests in the same file belong.</summary>
    private static bool DefinesUsedCollection(BaseTypeDeclarationSyntax type)
    {
        return FindName(type, "CollectionDefinition") is { } name && type.SyntaxTree.GetRoot().DescendantNodes()
            .OfType<BaseTypeDeclarationSyntax>().Any(other => FindName(other, "Collection") == name && HasTests(other));

        static string? FindName(BaseTypeDeclarationSyntax type, string attributeName) => type.AttributeLists
            .SelectMany(list => list.Attributes)
            .FirstOrDefault(attribute => $"{attribute.Name}" == attributeName)?.ArgumentList?.ToString();
    }

    private static bool IsTest(MethodDeclarationSyntax method) => method.AttributeLists.SelectMany(list => list.Attributes)
        .Any(attribute => attribute.ToString() is "Fact" or "Theory" or "Test");

    [GeneratedRegex(@"^(using [\w.]+;|namespace [\w.]+;|\[assembly: .*\])\n", RegexOptions.Multiline)]
    private static partial Regex FileHeaderLine();
}
