using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Armadillo.Testing.Analyzers;

/// <summary>The namespaces that <c>ArmadilloDefaults</c> imports into every file of a project.</summary>
internal sealed class DefaultImports
{
    private readonly HashSet<ISymbol> _types;

    private DefaultImports(SyntaxTree file, Compilation compilation)
    {
        File = file;
        Types =
        [
            .. file.GetCompilationUnitRoot().Usings
                .SelectMany(directive => FindNamespace(compilation, directive.NamespaceOrType.ToString())?.GetTypeMembers() ?? [])
                .Where(type => type.DeclaredAccessibility == Accessibility.Public && type.Locations.All(location => location.IsInMetadata)),
        ];
        _types = new HashSet<ISymbol>(Types, SymbolEqualityComparer.Default);
    }

    public SyntaxTree File { get; }

    /// <summary>The public types of those namespaces, except for the project's own.</summary>
    public IReadOnlyList<INamedTypeSymbol> Types { get; }

    /// <summary>Returns null for a project without such imports.</summary>
    public static DefaultImports? Find(Compilation compilation) => compilation.SyntaxTrees
        .Where(tree => tree.FilePath.EndsWith(NameCollisionGenerator.ImportsFile, StringComparison.Ordinal))
        .Select(file => new DefaultImports(file, compilation)).FirstOrDefault();

    /// <summary>Returns whether a symbol is one of the types, or a member of one.</summary>
    public bool Contains(ISymbol? symbol) =>
        symbol is not null && (_types.Contains(symbol.OriginalDefinition) || Contains(symbol.ContainingType));

    private static INamespaceSymbol? FindNamespace(Compilation compilation, string name) => name.Split('.').Aggregate(
        (INamespaceSymbol?)compilation.GlobalNamespace,
        (outer, part) => outer?.GetMembers(part).OfType<INamespaceSymbol>().FirstOrDefault());
}
