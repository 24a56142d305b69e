using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Armadillo.Testing.Analyzers;

/// <summary>Tells whether any code of a project could use what our extension methods register.</summary>
internal static class LibraryUse
{
    /// <summary>Returns false only for an executable whose code uses none of our types, and that has no library that could.</summary>
    public static bool IsPossible(Compilation compilation) => compilation.Options.OutputKind == OutputKind.DynamicallyLinkedLibrary
        || compilation.SourceModule.ReferencedAssemblySymbols.Any(DependsOnUs)
        || compilation.SyntaxTrees.Where(tree => !IsWrittenByUs(tree)).Any(tree => UsesOurTypes(compilation.GetSemanticModel(tree)));

    private static bool IsOurs(string? assembly) =>
        assembly == "Armadillo.Testing" || assembly?.StartsWith("Armadillo.Testing.", StringComparison.Ordinal) is true;

    private static bool DependsOnUs(IAssemblySymbol assembly) =>
        !IsOurs(assembly.Name) && assembly.Modules.SelectMany(module => module.ReferencedAssemblies).Any(other => IsOurs(other.Name));

    private static bool IsWrittenByUs(SyntaxTree tree) => tree.FilePath.EndsWith("ArmadilloAttributes.g.cs", StringComparison.Ordinal);

    /// <summary>An expression counts by its type, because <c>var</c> or a lambda can use a type without its name.</summary>
    private static bool UsesOurTypes(SemanticModel model) => model.SyntaxTree.GetRoot().DescendantNodes().OfType<ExpressionSyntax>().Any(
        node => IsOurType(model.GetTypeInfo(node).Type, model.Compilation));

    private static bool IsOurType(ITypeSymbol? type, Compilation compilation) => type?.ContainingAssembly is { } assembly
        && IsOurs(assembly.Name) && !SymbolEqualityComparer.Default.Equals(assembly, compilation.Assembly);
}
