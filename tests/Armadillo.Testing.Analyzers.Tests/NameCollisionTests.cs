using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Armadillo.Testing.Analyzers.Tests;

/// <summary>Compiles files beside the imports that <c>ArmadilloDefaults</c> adds.</summary>
public sealed class NameCollisionTests
{
    private const string Application = """
        namespace Shop
        {
            public class Note { public string Price; public static Note Empty; }
            public enum Condition { Used }
            public class ExclusiveAccessAttribute(int count) : System.Attribute;
        }

        namespace TUnit.Assertions { public static class Fail { public static void Test() { } } }

        namespace Shop.Services
        {
            public enum Verdict { Pass, Fail }
            public static class Registration
            {
                public static object AddArmadillo(this System.Collections.IEnumerable services, string name = "") => services;
            }
        }

        namespace Shop.Blocks
        {
            using Microsoft.Extensions.DependencyInjection;

            public static class Registration
            {
                extension(IServiceCollection services) { public IServiceCollection AddArmadillo(string name = "") => services; }
            }
        }

        class Program { static void Main() { } }

        namespace Mail { public class Note { public string Subject; } }
        """;

    private static readonly MetadataReference[] _assemblies =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator).DistinctBy(Path.GetFileName)
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    private const string UsesNote = "using Shop; class A { string M(Note note) => note.Price; }";

    [Theory]
    [InlineData("using System.Diagnostics; class A { object M() => new StackFrame(1).GetMethod(); }")]
    [InlineData(UsesNote)]
    [InlineData("using Shop; class A { object M() => Condition.Used; }")]
    [InlineData("using Shop; class A { bool M(object o) => o switch { Note => true, _ => false }; }")]
    [InlineData("using Shop; class A { Note Note => Note.Empty; }")]
    [InlineData("using Shop; [ExclusiveAccess(1)] class A;")]
    [InlineData("global using Shop;", "class A { object M() => Note.Empty; }")]
    [InlineData(UsesNote, "class B { int M(int Note) => Note; object N() => new C { Note = 1 }; } class C { public int Note; }")]
    [InlineData(UsesNote, "namespace Mail.Tests; class B { string M(Note note) => note.Subject; }")]
    [InlineData(UsesNote, "class B { object M(Topology topology, Armadillo.Testing.Note note) => Condition.LogLine(note.Text); }")]
    [InlineData("class Note { public int Size; }", "class A { int M(Note note) => note.Size; }")]
    public void A_file_keeps_the_meaning_of_its_names(params string[] files) => Assert.Empty(Compile(files));

    [Theory]
    [InlineData("using Mail; class B { string M(Note note) => note.Subject; }")]
    [InlineData("using Note = Mail.Note; class B { string M(Note note) => note.Subject; }")]
    [InlineData("using Armadillo.Testing; class B { object M() => typeof(Note); }")]
    public void A_name_with_two_meanings_gets_no_alias_but_the_line_that_leaves_out_the_import(string other)
    {
        const string Line = "<ArmadilloExcludedUsings>Armadillo.Testing</ArmadilloExcludedUsings>";

        var problems = Compile([UsesNote, other]);

        Assert.Contains(problems, problem => problem.Contains("CS0104", StringComparison.Ordinal));
        Assert.Contains(problems, problem => problem.Contains(Line, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("class A { object M() => Fail.LoseResponse.Once(); }")]
    [InlineData("class A { object M(Fail fail) => fail.Once(); }")]
    [InlineData("class A { void M() => Fail.Test(); }")]
    public void Under_TUnit_Fail_is_the_class_that_the_project_uses(string file)
    {
        const string Imports = "global using TUnit.Assertions;";

        Assert.Empty(Compile([Imports, file]));
        Assert.Empty(Compile([Imports, $"using Armadillo.Testing.FailurePoints; {file}"], hasDefaults: false));
    }

    [Fact]
    public void A_project_that_has_told_both_classes_named_Fail_apart_still_compiles() => Assert.Empty(Compile(
        [
            "global using TUnit.Assertions; class A { void M() => Fail.Test(); }",
            "using Fail = Armadillo.Testing.FailurePoints.Fail; class B { object M() => Fail.LoseResponse; }",
        ],
        hasDefaults: false));

    [Theory]
    [InlineData("Services", "services.AddArmadillo()", "010")]
    [InlineData("Services", "services?.AddArmadillo()", "010")]
    [InlineData("Blocks", "services.AddArmadillo()", "010")]
    [InlineData("Services", "Get(default(Topology)).AddArmadillo()", "008")]
    public void A_call_that_an_import_takes_away_or_makes_ambiguous_is_reported(string import, string call, string code) => Assert.Matches(
        $@"ARMADILLO{code}: .* from Shop\.{import}\.Registration\.AddArmadillo.*<ArmadilloExcludedUsings>Armadillo\.Testing<",
        Compile([WriteCall($"using Shop.{import};", call)])[^1]);

    [Theory]
    [InlineData("", "services.AddArmadillo()")]
    [InlineData("using Shop.Services;", "services.AddArmadillo(name: null)")]
    [InlineData("using Shop.Services;", "Registration.AddArmadillo(services)")]
    [InlineData("using Shop.Services; using Armadillo.Testing;", "services.AddArmadillo()")]
    public void A_call_that_keeps_its_meaning_is_not(string imports, string call) => Assert.Empty(Compile([WriteCall(imports, call)]));

    [Theory]
    [InlineData("using static Shop.Services.Verdict; class A { object M() => Fail; }")]
    [InlineData("using Shop; [System.Text.Json.Serialization.JsonSerializable(typeof(Note[]))] class A;")]
    public void A_name_that_no_alias_repairs_gets_the_line_that_leaves_out_the_import(string file) =>
        Assert.Single(Compile([file]), problem => problem.Contains("ARMADILLO009: ArmadilloDefaults imports", StringComparison.Ordinal));

    private static string WriteCall(string imports, string call) => $$"""
        using Microsoft.Extensions.DependencyInjection; {{imports}}
        class A
        {
            object M(IServiceCollection services) => {{call}};
            IServiceCollection Get(object topology) => null;
        }
        """;

    private static List<string> Compile(string[] files, bool hasDefaults = true)
    {
        const string Imports = "global using Armadillo.Testing; global using Armadillo.Testing.FailurePoints;";
        var imports = hasDefaults
            ? CSharpSyntaxTree.ParseText(Imports, path: "obj/ArmadilloDefaults.g.cs")
            : CSharpSyntaxTree.ParseText("");
        var compilation = CSharpCompilation.Create(
            "Tests",
            [imports, .. files.Append(Application).Select(file => CSharpSyntaxTree.ParseText(file))],
            _assemblies,
            new CSharpCompilationOptions(OutputKind.ConsoleApplication));
        CSharpGeneratorDriver.Create(new NameCollisionGenerator())
            .RunGeneratorsAndUpdateCompilation(compilation, out var generated, out var warnings);
        var errors = generated.GetDiagnostics().Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error);
        var findings = generated.WithAnalyzers([new TakenCallAnalyzer(), new HiddenNameAnalyzer()])
            .GetAnalyzerDiagnosticsAsync().GetAwaiter().GetResult();
        return [.. warnings.Concat(errors).Concat(findings).Select(diagnostic => diagnostic.ToString())];
    }
}
