using Microsoft.CodeAnalysis;

namespace Armadillo.Testing.Analyzers;

/// <summary>
/// Fails the build if xUnit would ignore the adapter. Of the assembly attributes that name a test framework, it uses the first by name.
/// </summary>
/// <remarks>This is a generator, because a project can turn analyzers off.</remarks>
[Generator(LanguageNames.CSharp)]
public sealed class DisplacedAdapterCheck : IIncrementalGenerator
{
    private const string OptOutProperty = "build_property.ArmadilloCheckAssemblyLine";

    private static readonly DiagnosticDescriptor _displaced = new(
        "ARMADILLO001",
        "The adapter is not active",
        "xUnit uses {0} instead of the adapter, so nothing is reset between tests. Replace that attribute with "
            + "[assembly: ArmadilloTestFramework(Inner = typeof(TheOtherFramework))]. To work without the adapter, add "
            + "<ArmadilloCheckAssemblyLine>false</ArmadilloCheckAssemblyLine> to a PropertyGroup of the project.",
        "Armadillo.Testing",
        DiagnosticSeverity.Error,
        isEnabledByDefault: true);

    /// <inheritdoc/>
    public void Initialize(IncrementalGeneratorInitializationContext context) => context.RegisterSourceOutput(
        context.CompilationProvider.Combine(context.AnalyzerConfigOptionsProvider),
        static (output, input) =>
        {
            input.Right.GlobalOptions.TryGetValue(OptOutProperty, out var value);
            if (!"false".Equals(value, StringComparison.OrdinalIgnoreCase))
            {
                Check(output, input.Left);
            }
        });

    private static void Check(SourceProductionContext output, Compilation compilation)
    {
        var attributes = compilation.Assembly.GetAttributes().Select(attribute => attribute.AttributeClass).OfType<INamedTypeSymbol>()
            .Where(type => type.AllInterfaces.Any(contract => contract.Name == "ITestFrameworkAttribute")).ToList();
        if (attributes.Find(type => type.ToDisplayString() == "Armadillo.Testing.ArmadilloTestFrameworkAttribute") is not { } ours)
        {
            return;
        }

        var isVersion2 = ours.ContainingAssembly.Name == "Armadillo.Testing.Xunit";
        var sorted = isVersion2
            ? attributes.OrderBy(type => type.Name, StringComparer.InvariantCulture)
            : attributes.OrderBy(type => type.ToDisplayString(), StringComparer.Ordinal);
        var used = sorted.First();
        if (!SymbolEqualityComparer.Default.Equals(used, ours))
        {
            output.ReportDiagnostic(Diagnostic.Create(_displaced, Location.None, used.ToDisplayString()));
        }
    }
}
