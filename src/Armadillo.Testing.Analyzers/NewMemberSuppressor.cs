using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Armadillo.Testing.Analyzers;

/// <summary>
/// Lets a fixture keep a member whose name its base class has got in a later release. The compiler warns that it hides the inherited
/// one, which would break a project that treats warnings as errors.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class NewMemberSuppressor : DiagnosticSuppressor
{
    private static readonly SuppressionDescriptor _hiding =
        new("ARMADILLO101", "CS0108", "The base class has got this member after the fixture may have been written.");

    /// <summary>None of them is virtual, so hiding them changes nothing. The last ones belong to the requests of a reader.</summary>
    private static readonly string[] _newMembers =
    [
        "CaptureBaselineAsync", "ConnectionString", "InitialSpec", "ResetAsync", "StartAsync",
        "GetShardsAsync", "MainDatabase", "ObserveConnections", "WaitUntilInSyncAsync",
        "HttpTarget", "NewStatements", "ReadNewStatements", "ReadStatements", "Statements", "TransactionId",
    ];

    /// <inheritdoc/>
    public override ImmutableArray<SuppressionDescriptor> SupportedSuppressions { get; } = [_hiding];

    /// <inheritdoc/>
    public override void ReportSuppressions(SuppressionAnalysisContext context)
    {
        foreach (var diagnostic in context.ReportedDiagnostics)
        {
            if (diagnostic.Location.SourceTree is not { } tree)
            {
                continue;
            }

            var declaration = tree.GetRoot(context.CancellationToken).FindNode(diagnostic.Location.SourceSpan);
            if (context.GetSemanticModel(tree).GetDeclaredSymbol(declaration, context.CancellationToken) is { } member
                && _newMembers.Contains(member.Name) && IsFromLibrary(member.ContainingType.BaseType, member.Name))
            {
                context.ReportSuppression(Suppression.Create(_hiding, diagnostic));
            }
        }
    }

    /// <summary>Whether the nearest base class with such a member is a fixture of this library.</summary>
    private static bool IsFromLibrary(INamedTypeSymbol? type, string name) => type is not null && (type.GetMembers(name).IsEmpty
        ? IsFromLibrary(type.BaseType, name)
        : type.ContainingAssembly.Name.StartsWith("Armadillo.Testing", StringComparison.Ordinal));
}
