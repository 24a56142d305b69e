using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Armadillo.Testing.Analyzers;

/// <summary>
/// Names the import of <c>ArmadilloDefaults</c> behind a problem that no alias repairs, and that the compiler reports without its cause.
/// It speaks only beside such a message, and Defaults.targets keeps it from failing a build.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class HiddenNameAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor _hidden = new(
        "ARMADILLO009",
        "An import of ArmadilloDefaults hides a name",
        "ArmadilloDefaults imports {1}, which has a type '{0}' too. Write the full name here, or add "
            + "<ArmadilloExcludedUsings>{1}</ArmadilloExcludedUsings> to the project file.",
        "Armadillo.Testing",
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true);

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [_hidden];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(start =>
        {
            if (DefaultImports.Find(start.Compilation) is { } imports)
            {
                var types = imports.Types.Where(type => type.Arity == 0).ToLookup(type => type.Name);
                start.RegisterSyntaxNodeAction(node => Check(node, types), SyntaxKind.IdentifierName);
            }
        });
    }

    private static void Check(SyntaxNodeAnalysisContext context, ILookup<string, INamedTypeSymbol> types)
    {
        var name = (IdentifierNameSyntax)context.Node;
        if (types[name.Identifier.ValueText].FirstOrDefault() is { } ours && !name.IsPartOfStructuredTrivia()
            && (MeetsStaticImport(context, ours) || NeedsAliasInGenerator(context)))
        {
            context.ReportDiagnostic(Diagnostic.Create(_hidden, name.GetLocation(), ours.Name, ours.ContainingNamespace));
        }
    }

    /// <summary>An alias cannot stand for a member that <c>using static</c> imports.</summary>
    private static bool MeetsStaticImport(SyntaxNodeAnalysisContext context, INamedTypeSymbol ours)
    {
        var info = context.SemanticModel.GetSymbolInfo(context.Node, context.CancellationToken);
        return info.CandidateReason == CandidateReason.Ambiguous && info.CandidateSymbols.Contains(ours, SymbolEqualityComparer.Default)
            && info.CandidateSymbols.Any(candidate => candidate is not ITypeSymbol);
    }

    /// <summary>The generator of System.Text.Json does not see the aliases, and skips a type that is ambiguous without them.</summary>
    private static bool NeedsAliasInGenerator(SyntaxNodeAnalysisContext context)
    {
        var model = context.SemanticModel;
        return context.Node.FirstAncestorOrSelf<AttributeSyntax>() is { } attribute
            && model.GetTypeInfo(attribute, context.CancellationToken).Type is { Name: "JsonSerializableAttribute" }
            && !IsTolerated(context.Compilation.Options)
            && model.GetAliasInfo(context.Node, context.CancellationToken) is { Locations: { Length: 1 } locations }
            && locations[0].SourceTree?.FilePath.EndsWith(".Alias.g.cs", StringComparison.Ordinal) == true;

        static bool IsTolerated(CompilationOptions options) => options.SpecificDiagnosticOptions.ContainsKey("SYSLIB1030")
            && options.SpecificDiagnosticOptions["SYSLIB1030"] != ReportDiagnostic.Error;
    }
}
