using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Armadillo.Testing.Analyzers;

/// <summary>
/// Reports a call that would reach another extension method without the imports of <c>ArmadilloDefaults</c>, such as an application's own
/// <c>AddPostgres</c>. The compiler takes the better overload without a word, and no alias can change that. A project that uses the library
/// may mean our method, so it gets another code, which Defaults.targets keeps from failing the build.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class TakenCallAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor _possiblyMeant = CreateDescriptor("ARMADILLO008");
    private static readonly DiagnosticDescriptor _taken = CreateDescriptor("ARMADILLO010");

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [_possiblyMeant, _taken];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.Analyze | GeneratedCodeAnalysisFlags.ReportDiagnostics);
        context.RegisterCompilationStartAction(start =>
        {
            if (DefaultImports.Find(start.Compilation) is { } imports)
            {
                var calls = new Calls(start.Compilation, imports);
                start.RegisterSyntaxNodeAction(calls.Check, SyntaxKind.SimpleMemberAccessExpression, SyntaxKind.MemberBindingExpression);
            }
        });
    }

    private static DiagnosticDescriptor CreateDescriptor(string id) => new(
        id,
        "An import of ArmadilloDefaults takes a call away from another method",
        "ArmadilloDefaults imports {1}, whose '{0}' takes this call away from {2}.{0}. Call that as a static method, or add "
            + "<ArmadilloExcludedUsings>{1}</ArmadilloExcludedUsings> to the project file. If you mean the imported method, add "
            + "'using {1};' to this file.",
        "Armadillo.Testing",
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true);

    private sealed class Calls(Compilation compilation, DefaultImports imports)
    {
        private readonly HashSet<string> _names =
            [.. imports.Types.Where(type => type.MightContainExtensionMethods).SelectMany(type => type.MemberNames)];

        private readonly ConcurrentDictionary<string, Compilation> _withoutImport = [];
        private readonly Lazy<bool> _usesLibrary = new(() => LibraryUse.IsPossible(compilation));

        public void Check(SyntaxNodeAnalysisContext context)
        {
            var name = context.Node is MemberAccessExpressionSyntax access
                ? access.Name
                : ((MemberBindingExpressionSyntax)context.Node).Name;
            if (!_names.Contains(name.Identifier.ValueText))
            {
                return;
            }

            var info = context.SemanticModel.GetSymbolInfo(context.Node, context.CancellationToken);
            if (info.CandidateSymbols.Append(info.Symbol).FirstOrDefault(imports.Contains) is not { } ours || !HasRival(context, name))
            {
                return;
            }

            var import = ours.ContainingNamespace.ToDisplayString();
            if (BindWithout(import, context) is { } other && !imports.Contains(other))
            {
                var type = other.ContainingType.IsExtension ? other.ContainingType.ContainingType : other.ContainingType;
                var descriptor = _usesLibrary.Value ? _possiblyMeant : _taken;
                context.ReportDiagnostic(Diagnostic.Create(descriptor, name.GetLocation(), ours.Name, import, type.ToDisplayString()));
            }
        }

        /// <summary>Saves binding the method a second time, which few calls need.</summary>
        private bool HasRival(SyntaxNodeAnalysisContext context, SimpleNameSyntax name)
        {
            var receiver = context.Node is MemberAccessExpressionSyntax access
                ? access.Expression
                : context.Node.Ancestors().OfType<ConditionalAccessExpressionSyntax>()
                    .First(conditional => conditional.WhenNotNull.Span.Contains(name.Span)).Expression;
            var model = context.SemanticModel;
            return model.GetTypeInfo(receiver, context.CancellationToken).Type is { } type
                && !model.LookupSymbols(name.SpanStart, type, name.Identifier.ValueText, includeReducedExtensionMethods: true)
                    .All(imports.Contains);
        }

        [SuppressMessage("MicrosoftCodeAnalysisCorrectness", "RS1030", Justification = "The context has no model of another compilation.")]
        private ISymbol? BindWithout(string import, SyntaxNodeAnalysisContext context) => _withoutImport.GetOrAdd(import, RemoveImport)
            .GetSemanticModel(context.Node.SyntaxTree).GetSymbolInfo(context.Node, context.CancellationToken).Symbol;

        /// <summary>Aliases keep the types of the namespace, from which the receiver or an argument of the call may come.</summary>
        private Compilation RemoveImport(string import)
        {
            var taken = compilation.SyntaxTrees.SelectMany(tree => tree.GetCompilationUnitRoot().Usings)
                .Select(directive => directive.Alias?.Name.Identifier.ValueText)
                .Concat(compilation.GlobalNamespace.GetMembers().Select(member => member.Name));
            var aliases = imports.Types.Where(type => type.Arity == 0 && type.ContainingNamespace.ToDisplayString() == import)
                .Select(type => type.Name).Except(taken).Select(type => $"global using {type} = global::{import}.{type};");
            var others = imports.File.GetCompilationUnitRoot().Usings.Where(directive => directive.NamespaceOrType.ToString() != import);
            var text = string.Join("\n", others.Select(directive => directive.ToString()).Concat(aliases));
            return compilation.ReplaceSyntaxTree(imports.File, CSharpSyntaxTree.ParseText(text, (CSharpParseOptions)imports.File.Options));
        }
    }
}
