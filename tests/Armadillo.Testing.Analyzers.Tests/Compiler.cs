using System.Diagnostics.CodeAnalysis;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Armadillo.Testing.Analyzers.Tests;

/// <summary>Compiles files with a generator, against the assemblies of this process.</summary>
internal static class Compiler
{
    private static readonly MetadataReference[] _assemblies =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator).DistinctBy(Path.GetFileName)
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    public static List<string> ListErrors(string[] files, IIncrementalGenerator generator, Dictionary<string, string> properties)
    {
        var compilation = CSharpCompilation.Create(
            "Tests",
            files.Select(file => CSharpSyntaxTree.ParseText(file)),
            _assemblies,
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));
        CSharpGeneratorDriver.Create([generator.AsSourceGenerator()], optionsProvider: new OptionsProvider(new Options(properties)))
            .RunGeneratorsAndUpdateCompilation(compilation, out var generated, out var reported);
        var errors = generated.GetDiagnostics().Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error);
        return [.. reported.Concat(errors).Select(diagnostic => diagnostic.ToString())];
    }

    private sealed class Options(Dictionary<string, string> properties) : AnalyzerConfigOptions
    {
        public override bool TryGetValue(string key, [NotNullWhen(true)] out string? value) => properties.TryGetValue(key, out value);
    }

    private sealed class OptionsProvider(Options options) : AnalyzerConfigOptionsProvider
    {
        public override AnalyzerConfigOptions GlobalOptions => options;

        public override AnalyzerConfigOptions GetOptions(SyntaxTree tree) => options;

        public override AnalyzerConfigOptions GetOptions(AdditionalText textFile) => options;
    }
}
