namespace Armadillo.Testing.Analyzers.Tests;

/// <summary>Compiles files beside the imports that the packages add.</summary>
public sealed class NameCollisionTests
{
    private const string Application = """
        namespace Shop
        {
            public class Fault { public string Price; public static Fault Empty; }
            public enum Condition { Used }
            public class ExclusiveAccessAttribute(int count) : System.Attribute;
        }

        namespace TUnit.Assertions { public static class Fail { public static void Test() { } } }

        namespace Mail { public class Fault { public string Subject; } }
        """;

    private const string UsesFault = "using Shop; class A { string M(Fault fault) => fault.Price; }";

    [Theory]
    [InlineData("using Shop; class A { object M() => new Fault().Price; }")]
    [InlineData(UsesFault)]
    [InlineData("using Shop; class A { object M() => Condition.Used; }")]
    [InlineData("using Shop; class A { bool M(object o) => o switch { Fault => true, _ => false }; }")]
    [InlineData("using Shop; class A { Fault Fault => Fault.Empty; }")]
    [InlineData("using Shop; [ExclusiveAccess(1)] class A;")]
    [InlineData("global using Shop;", "class A { object M() => Fault.Empty; }")]
    [InlineData(UsesFault, "class B { int M(int Fault) => Fault; object N() => new C { Fault = 1 }; } class C { public int Fault; }")]
    [InlineData(UsesFault, "namespace Mail.Tests; class B { string M(Fault fault) => fault.Subject; }")]
    [InlineData(UsesFault, "class B { object M(Topology topology, Armadillo.Testing.Fault fault) => Condition.LogLine($\"{fault}\"); }")]
    [InlineData("class Fault { public int Size; }", "class A { int M(Fault fault) => fault.Size; }")]
    public void A_file_keeps_the_meaning_of_its_names(params string[] files) => Assert.Empty(Compile(files));

    [Theory]
    [InlineData("using Mail; class B { string M(Fault fault) => fault.Subject; }")]
    [InlineData("using Fault = Mail.Fault; class B { string M(Fault fault) => fault.Subject; }")]
    [InlineData("using Armadillo.Testing; class B { object M() => typeof(Fault); }")]
    public void A_name_with_two_meanings_gets_no_alias(string other) =>
        Assert.Contains(Compile([UsesFault, other]), problem => problem.Contains("CS0104", StringComparison.Ordinal));

    [Fact]
    public void A_name_that_the_projects_own_imports_make_ambiguous_gets_no_alias() => Assert.Contains(
        Compile(["global using Armadillo.Testing;", UsesFault], hasImports: false),
        problem => problem.Contains("CS0104", StringComparison.Ordinal));

    [Theory]
    [InlineData("class A { object M() => Fail.LoseResponse.Once(); }")]
    [InlineData("class A { object M(Fail fail) => fail.Once(); }")]
    [InlineData("class A { void M() => Fail.Test(); }")]
    public void Under_TUnit_Fail_is_the_class_that_the_project_uses(string file)
    {
        const string Imports = "global using TUnit.Assertions;";

        Assert.Empty(Compile([Imports, file]));
        Assert.Empty(Compile([Imports, $"using Armadillo.Testing.FailurePoints; {file}"], hasImports: false));
    }

    [Fact]
    public void A_project_that_has_told_both_classes_named_Fail_apart_still_compiles() => Assert.Empty(Compile(
        [
            "global using TUnit.Assertions; class A { void M() => Fail.Test(); }",
            "using Fail = Armadillo.Testing.FailurePoints.Fail; class B { object M() => Fail.LoseResponse; }",
        ],
        hasImports: false));

    private static List<string> Compile(string[] files, bool hasImports = true)
    {
        string[] imports = hasImports ? ["Armadillo.Testing", "Armadillo.Testing.FailurePoints"] : [];
        return Compiler.ListErrors(
            [.. imports.Select(import => $"global using {import};"), .. files, Application],
            new NameCollisionGenerator(),
            new() { ["build_property._ArmadilloImports"] = string.Join(',', imports) });
    }
}
