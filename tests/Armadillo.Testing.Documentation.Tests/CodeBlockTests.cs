using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Armadillo.Testing.Documentation.Tests;

/// <summary>
/// Compiles every C# block of the README and the docs, as a reader would who has added the packages that its page names, and has pasted it
/// into the place that it is meant for.
/// </summary>
public sealed partial class CodeBlockTests
{
    public static TheoryData<string> Pages => [.. Page.AllNames];

    [Theory]
    [MemberData(nameof(Pages))]
    public void Every_CSharp_block_compiles(string page)
    {
        var problems = FindProblems(Page.Read(page));

        Assert.True(problems.Count == 0, $"With the packages that the page names:\n{string.Join('\n', problems)}");
    }

    [Theory]
    [InlineData("Armadillo.Testing.Redis", "_ = new RedisSpec();")]
    [InlineData("Armadillo.Testing.ArangoDb", "await cluster.RestartOneByOneAsync();")]
    [InlineData("Armadillo.Testing.Postgres", "NpgsqlConnection.ClearAllPools();")]
    [InlineData("MongoDB.Driver", "_ = new MongoClient();")]
    [InlineData("Microsoft.AspNetCore.Mvc.Testing", "void Configure(IWebHostBuilder builder) { }")]
    public void A_block_compiles_only_if_its_page_names_its_package(string package, string code)
    {
        var text = $"`Armadillo.Testing.MongoDb`, `Armadillo.Testing.Tool`\n```csharp\n{code}\n```\n";

        Assert.Single(FindProblems(new Page("page.md", text)));
        Assert.Empty(FindProblems(new Page("page.md", $"{text}Add `{package}`.")));
        Assert.Empty(FindProblems(new Page("page.md", $"{text}dotnet add package {package}")));
    }

    private static List<string> FindProblems(Page page)
    {
        var project = new ReaderProject(page);

        // A block may use a type of a later one. Of several types with one name, it means the last one before it.
        var earlierTypes = page.Blocks.SelectMany(block => FindTypes(block.Code)).Concat(FindLinkedTypes(page))
            .DistinctBy(type => type.Key).ToDictionary();
        var problems = new List<string>();
        foreach (var block in page.Blocks)
        {
            if (FindProblem(project, block.Code, earlierTypes) is { } problem)
            {
                problems.Add($"{block.Location}: {problem}");
            }

            foreach (var (name, declaration) in FindTypes(block.Code))
            {
                earlierTypes[name] = declaration;
            }
        }

        return problems;
    }

    /// <summary>Returns the types that a page takes from another by a link with their name, such as the fixture <c>Shop</c>.</summary>
    private static IEnumerable<KeyValuePair<string, string>> FindLinkedTypes(Page page) => page.CodeLinks.SelectMany(link =>
        Page.Read(link.Page).Blocks.SelectMany(block => FindTypes(block.Code)).Where(type => type.Key == link.Name));

    private static IEnumerable<KeyValuePair<string, string>> FindTypes(string code) => CSharpSyntaxTree.ParseText(code).GetRoot()
        .DescendantNodes(node => node is not BaseTypeDeclarationSyntax).OfType<BaseTypeDeclarationSyntax>()
        .Select(type => KeyValuePair.Create(type.Identifier.Text, type.ToString()));

    /// <summary>Returns the declarations of the page's other types that the code needs, directly or through one of them.</summary>
    private static List<string> FindUsedTypes(string code, Dictionary<string, string> types, HashSet<string> declared)
    {
        var identifiers = CSharpSyntaxTree.ParseText(code).GetRoot().DescendantTokens().Select(token => token.Text).Distinct();
        var extensions = types.Where(type => type.Value.Contains("(this ", StringComparison.Ordinal)).Select(type => type.Key);
        var used = identifiers.Concat(extensions).Where(name => types.ContainsKey(name) && declared.Add(name))
            .Select(name => types[name]).ToList();
        return [.. used, .. used.SelectMany(declaration => FindUsedTypes(declaration, types, declared))];
    }

    /// <summary>Tries the places that a block can be meant for: a file, a class, a method, or one expression a line.</summary>
    /// <remarks>In a method, a variable such as <c>bank</c> can stand for the page's fixture <c>Bank</c>.</remarks>
    /// <returns>The errors of the place where it has the fewest; null when it compiles somewhere.</returns>
    private static string? FindProblem(ReaderProject project, string code, Dictionary<string, string> earlierTypes)
    {
        var lines = code.Split('\n').Where(line => line.Trim().Length > 0).Select(line => line.Split("//")[0].TrimEnd().EndsWith(';') ? line : $"_ = new object?[] {{ {line}\n }};");
        var fixtures = earlierTypes.Keys.Select(type => (Type: type, Variable: type.ToLowerInvariant()))
            .Where(fixture => code.Contains($"await {fixture.Variable}.", StringComparison.Ordinal))
            .Select(fixture => $"{fixture.Type} {fixture.Variable}");
        string[] places =
        [
            code,
            $"partial class Place {{ {code} }}",
            $"partial class Place {{ async Task RunAsync() {{ await Task.CompletedTask; {code} }} }}",
            $"partial class Place {{ async Task RunAsync() {{ await Task.CompletedTask; {string.Join('\n', lines)} }} }}",
            $"class Test({string.Join(", ", fixtures)}) {{ async Task RunAsync() {{ {code} }} }}",
            $"class Cluster : ClusterFixture {{ {code} }}",
            $"class Server() : ServerFixture(\"server\") {{ {code} }}",
            $"class Database() : PostgresFixture {{ {code} }}",
        ];

        // Both kits have a TestDatabase, and a page is about one of them.
        string[] usings =
        [
            project.Usings,
            project.Usings.Replace("using Armadillo.Testing.ArangoDb;", "", StringComparison.Ordinal),
            project.Usings.Replace("using Armadillo.Testing.Postgres;", "", StringComparison.Ordinal),
        ];

        // Parsing rules most places out, and is much faster than compiling.
        var candidates = places.Where(IsValidSyntax).DefaultIfEmpty(code);
        List<string>? fewest = null;
        foreach (var (place, namespaces) in candidates.SelectMany(place => usings.Distinct().Select(namespaces => (place, namespaces))))
        {
            var errors = project.Compile(CompleteFiles(place, namespaces, earlierTypes));
            if (errors.Count == 0)
            {
                return null;
            }

            fewest = fewest is null || errors.Count < fewest.Count ? errors : fewest;
        }

        return string.Join("; ", fewest!);
    }

    private static bool IsValidSyntax(string code) =>
        CSharpSyntaxTree.ParseText(code).GetDiagnostics().All(diagnostic => diagnostic.Severity != DiagnosticSeverity.Error);

    /// <summary>A block that is a whole file has its own directives, so the types that it uses go into a second file.</summary>
    private static string[] CompleteFiles(string code, string usings, Dictionary<string, string> earlierTypes)
    {
        var declared = CSharpSyntaxTree.ParseText(code).GetRoot().DescendantNodes().OfType<BaseTypeDeclarationSyntax>().Select(type => type.Identifier.Text).ToHashSet();
        var others = FindUsedTypes(code, earlierTypes, declared);
        var framework = code.Contains("using NUnit.Framework;", StringComparison.Ordinal) ? "" : "using Xunit;";
        var header = $"{usings} {framework}\n";
        var isWholeFile = code.Contains("using Xunit;", StringComparison.Ordinal);
        var imports = string.Concat(ImportOfBuild().Matches(usings).Select(import => import.Value));
        return [(isWholeFile ? imports : header) + code, header + string.Join('\n', others)];
    }

    [GeneratedRegex(@"using Armadillo\.Testing(\.(FailurePoints|RequestFailures|ArangoDb|Postgres|MariaDb|MongoDb|RabbitMq|Redis))?;")]
    private static partial Regex ImportOfBuild();
}
