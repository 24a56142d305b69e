using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Armadillo.Testing.Tool.Tests.Documentation;

/// <summary>Compiles every C# block of the README and the docs, as a reader would who has pasted it into the place that it is meant for.</summary>
public sealed partial class CodeBlockTests
{
    private const string _usings = """
        using System; using System.Collections.Generic; using System.Linq; using System.Net.Http; using System.Net.Http.Json; using System.Net; using System.Text.Json.Nodes;
        using System.Threading; using System.Threading.Tasks; using Microsoft.Extensions.DependencyInjection; using Armadillo.Testing; using Armadillo.Testing.ArangoDb;
        using Armadillo.Testing.Containers; using Armadillo.Testing.Postgres; using Armadillo.Testing.Redis; using Armadillo.Testing.RabbitMq; using Armadillo.Testing.MariaDb; using Armadillo.Testing.Kits;
        using Microsoft.AspNetCore.Hosting; using Microsoft.AspNetCore.Mvc.Testing; using Microsoft.Extensions.Logging;
        using Microsoft.EntityFrameworkCore; using Npgsql; using Armadillo.Testing.FailurePoints;
        using Armadillo.Testing.MongoDb; using MongoDB.Bson; using MongoDB.Driver;
        """;

    /// <summary>What the docs take for granted: the application under test, and variables whose meaning their names tell.</summary>
    private static readonly string _surroundings = File.ReadAllText(Path.Combine(GetDirectory(), "Surroundings.txt"));

    private static readonly MetadataReference[] _references =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator).Select(path => MetadataReference.CreateFromFile(path)),
    ];

    public static TheoryData<string> Pages => [.. Directory.GetFiles(Path.Combine(Root, "docs"), "*.md").Append(Path.Combine(Root, "README.md")).Select(path => Path.GetRelativePath(Root, path))];

    private static string Root => Path.GetFullPath(Path.Combine(GetDirectory(), "..", "..", ".."));

    [Theory]
    [MemberData(nameof(Pages))]
    public void Every_CSharp_block_compiles(string page)
    {
        var text = File.ReadAllText(Path.Combine(Root, page));
        var blocks = CSharpBlock().Matches(text);

        // A block may use a type of a later one. Of several types with one name, it means the last one before it.
        var earlierTypes = blocks.SelectMany(block => FindTypes(block.Groups[1].Value)).DistinctBy(type => type.Key).ToDictionary();
        var problems = new List<string>();
        foreach (Match block in blocks)
        {
            var code = block.Groups[1].Value;
            if (FindProblem(code, earlierTypes) is { } problem)
            {
                problems.Add($"{page}, line {text[..block.Index].Count(c => c == '\n') + 1}: {problem}");
            }

            foreach (var (name, declaration) in FindTypes(code))
            {
                earlierTypes[name] = declaration;
            }
        }

        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }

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
    /// <returns>The errors of the place where it has the fewest; null when it compiles somewhere.</returns>
    private static string? FindProblem(string code, Dictionary<string, string> earlierTypes)
    {
        var (statements, members) = (code[..FindMembers(code)], code[FindMembers(code)..]);
        var lines = code.Split('\n').Where(line => line.Trim().Length > 0).Select(line => line.Split("//")[0].TrimEnd().EndsWith(';') ? line : $"_ = new object?[] {{ {line}\n }};");
        string[] places =
        [
            code,
            $"partial class Place {{ {code} }}",
            $"partial class Place {{ async Task RunAsync() {{ await Task.CompletedTask; {code} }} }}",
            $"partial class Place {{ async Task RunAsync() {{ await Task.CompletedTask; {string.Join('\n', lines)} }} }}",
            $"partial class Place : ClusterFixture {{ async Task RunAsync() {{ await Task.CompletedTask; {statements} }} {members} }}",
            $"class Server() : ServerFixture(\"server\") {{ {code} }}",
            $"class Database() : PostgresFixture {{ {code} }}",
        ];

        // Both kits have a TestDatabase, and a page is about one of them.
        string[] usings = [_usings, _usings.Replace("using Armadillo.Testing.ArangoDb;", "", StringComparison.Ordinal), _usings.Replace("using Armadillo.Testing.Postgres;", "", StringComparison.Ordinal)];
        List<string>? fewest = null;
        foreach (var (place, namespaces) in places.SelectMany(place => usings.Select(namespaces => (place, namespaces))))
        {
            var errors = Compile(place, namespaces, earlierTypes);
            if (errors.Count == 0)
            {
                return null;
            }

            fewest = fewest is null || errors.Count < fewest.Count ? errors : fewest;
        }

        return string.Join("; ", fewest!);
    }

    /// <summary>Where a block goes on with members of a class after statements.</summary>
    private static int FindMembers(string code) => code.IndexOf("protected override", StringComparison.Ordinal) is var index and >= 0 ? index : code.Length;

    private static List<string> Compile(string code, string usings, Dictionary<string, string> earlierTypes)
    {
        var declared = CSharpSyntaxTree.ParseText(code).GetRoot().DescendantNodes().OfType<BaseTypeDeclarationSyntax>().Select(type => type.Identifier.Text).ToHashSet();
        var others = FindUsedTypes(code, earlierTypes, declared);
        var framework = code.Contains("using NUnit.Framework;", StringComparison.Ordinal) ? "" : "using Xunit;";
        var source = code.Contains("using Armadillo.Testing;", StringComparison.Ordinal) ? code
            : $"{usings} using System.Text; {framework}\n{code}\n{string.Join('\n', others)}";
        var compilation = CSharpCompilation.Create(
            "block",
            [CSharpSyntaxTree.ParseText(source), CSharpSyntaxTree.ParseText($"{_usings} {_surroundings}"), CSharpSyntaxTree.ParseText("global using System; global using System.Linq; global using System.Threading.Tasks; global using System.Collections.Generic; global using System.Net.Http; global using static Application;")],
            _references,
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, nullableContextOptions: NullableContextOptions.Enable));
        return [.. compilation.GetDiagnostics().Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error).Select(diagnostic => diagnostic.GetMessage(System.Globalization.CultureInfo.InvariantCulture)).Distinct()];
    }

    private static string GetDirectory([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;

    [GeneratedRegex("```csharp\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex CSharpBlock();
}
