namespace Armadillo.Testing.Analyzers.Tests;

/// <summary>Compiles an assembly that has the attribute of the adapter for xUnit v2, and that of another test framework.</summary>
public sealed class DisplacedAdapterTests
{
    [Fact]
    public void An_attribute_that_xUnit_prefers_fails_the_build_with_the_line_to_write() =>
        Assert.Matches(@"error ARMADILLO001: xUnit uses Shop\.AcmeAttribute .*\(Inner = ", Assert.Single(Compile("Acme")));

    [Fact]
    public void A_project_can_opt_out() => Assert.Empty(Compile("Acme", checksAssemblyLine: "False"));

    [Fact]
    public void An_attribute_whose_framework_the_adapter_wraps_is_no_error() => Assert.Empty(Compile("Retrying"));

    private static List<string> Compile(string attribute, string checksAssemblyLine = "")
    {
        var file = $$"""
            [assembly: Shop.{{attribute}}, Armadillo.Testing.ArmadilloTestFramework]
            namespace Shop { class {{attribute}}Attribute : System.Attribute, Xunit.Sdk.ITestFrameworkAttribute; }
            """;
        return Compiler.ListErrors(
            [file], new DisplacedAdapterCheck(), new() { ["build_property.ArmadilloCheckAssemblyLine"] = checksAssemblyLine });
    }
}
