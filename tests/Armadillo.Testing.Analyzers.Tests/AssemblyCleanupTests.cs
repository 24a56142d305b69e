using Armadillo.Testing.MSTest.Generator;

namespace Armadillo.Testing.Analyzers.Tests;

/// <summary>Compiles an MSTest project that has an <c>[AssemblyCleanup]</c> method of its own.</summary>
public sealed class AssemblyCleanupTests
{
    [Fact]
    public void A_method_that_does_not_stop_the_servers_fails_the_build() => Assert.Contains(
        "error ARMADILLO003: Add 'await TestServers.StopAsync();' to End", Assert.Single(Compile("")), StringComparison.Ordinal);

    [Fact]
    public void A_helper_of_the_method_may_stop_them() => Assert.Empty(Compile("TestServers.StopAsync();"));

    private static List<string> Compile(string helper)
    {
        var file = $$"""
            namespace Microsoft.VisualStudio.TestTools.UnitTesting { class AssemblyCleanupAttribute : System.Attribute; }
            namespace Armadillo.Testing
            {
                class TopologyTestsAttribute : System.Attribute;

                [TopologyTests]
                partial class ShopTests
                {
                    [Microsoft.VisualStudio.TestTools.UnitTesting.AssemblyCleanup]
                    public static void End() => Help();

                    static void Help() { {{helper}} }
                }
            }
            """;
        return Compiler.ListErrors([file], new TestClassGenerator(), []).FindAll(error => error.Contains("ARMADILLO003"));
    }
}
