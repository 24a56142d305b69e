using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Armadillo.Testing.Documentation.Tests;

/// <summary>The test project of a reader who has added the packages that a page names, and no others.</summary>
internal sealed class ReaderProject
{
    /// <summary>Every reader has a test framework, and every kit and adapter depends on the core.</summary>
    private static readonly string[] _givenPackages = ["xunit", "Armadillo.Testing"];

    private static readonly string[] _implicitUsings =
    [
        "System", "System.Collections.Generic", "System.IO", "System.Linq", "System.Net.Http", "System.Threading", "System.Threading.Tasks",
    ];

    /// <summary>What an editor imports for the reader, besides the namespace of each package of this library.</summary>
    private static readonly string[] _namespaces =
    [
        "System.Net", "System.Net.Http.Json", "System.Text", "System.Text.Json.Nodes",
        "Armadillo.Testing.FailurePoints", "Armadillo.Testing.Kits", "Armadillo.Testing.RequestFailures",
        "Microsoft.AspNetCore.Builder", "Microsoft.AspNetCore.Http",
        "Microsoft.AspNetCore.Hosting", "Microsoft.AspNetCore.Mvc.Testing", "Microsoft.EntityFrameworkCore",
        "Microsoft.Extensions.DependencyInjection", "Microsoft.Extensions.Logging", "MongoDB.Bson", "MongoDB.Driver", "Npgsql",
    ];

    /// <summary>What the docs take for granted: the application under test, and variables whose meaning their names tell.</summary>
    private static readonly string _surroundings =
        File.ReadAllText(Path.Combine(Page.Repository, "tests/Armadillo.Testing.Documentation.Tests/Surroundings.txt"));

    private readonly CSharpCompilation _compilation;

    public ReaderProject(Page page)
    {
        var packages = Packages.Resolve([.. _givenPackages, .. page.PackageNames]);
        var globalUsings = _implicitUsings.Append("static Application").Select(name => $"global using {name};");
        var empty = CSharpCompilation.Create(
            "block",
            [CSharpSyntaxTree.ParseText(string.Concat(globalUsings))],
            Packages.GetAssemblies(packages),
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, nullableContextOptions: NullableContextOptions.Enable));
        var namespaces = _namespaces.Union(packages.Where(name => name.StartsWith("Armadillo.Testing", StringComparison.Ordinal)))
            .Where(name => HasNamespace(empty, name));
        Usings = string.Concat(namespaces.Select(name => $"using {name}; "));
        _compilation = empty.AddSyntaxTrees(RemoveUnknownFields(empty, CSharpSyntaxTree.ParseText(Usings + _surroundings)));
    }

    /// <summary>The directives for a block that is not a whole file.</summary>
    public string Usings { get; }

    /// <summary>Adds files to the project.</summary>
    /// <returns>The errors of the compiler.</returns>
    public List<string> Compile(IEnumerable<string> sources) =>
    [
        .. _compilation.AddSyntaxTrees(sources.Select(source => CSharpSyntaxTree.ParseText(source))).GetDiagnostics()
            .Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error)
            .Select(diagnostic => diagnostic.GetMessage(CultureInfo.InvariantCulture)).Distinct(),
    ];

    private static bool HasNamespace(Compilation compilation, string name) => name.Split('.').Aggregate(
        (INamespaceSymbol?)compilation.GlobalNamespace,
        (parent, part) => parent?.GetNamespaceMembers().FirstOrDefault(child => child.Name == part)) is not null;

    /// <summary>A variable whose type is in a package that the page does not name is not available to its blocks.</summary>
    private static SyntaxTree RemoveUnknownFields(Compilation compilation, SyntaxTree tree)
    {
        var model = compilation.AddSyntaxTrees(tree).GetSemanticModel(tree);
        var unknown = tree.GetRoot().DescendantNodes().OfType<FieldDeclarationSyntax>()
            .Where(field => model.GetTypeInfo(field.Declaration.Type).Type is IErrorTypeSymbol);
        return CSharpSyntaxTree.ParseText(tree.GetRoot().RemoveNodes(unknown, SyntaxRemoveOptions.KeepNoTrivia)!.ToFullString());
    }
}
