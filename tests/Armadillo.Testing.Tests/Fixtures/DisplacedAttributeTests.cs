using System.Reflection;
using System.Reflection.Emit;
using Armadillo.Testing.Runs;
using Xunit.Sdk;

namespace Armadillo.Testing.Tests.Fixtures;

public sealed class DisplacedAttributeTests
{
    private static readonly CustomAttributeBuilder _ours = new(typeof(ArmadilloTestFrameworkAttribute).GetConstructor([])!, []);

    private static readonly CustomAttributeBuilder _other =
        new(typeof(TestFrameworkAttribute).GetConstructor([typeof(string), typeof(string)])!, ["Other.Framework", "Other"]);

    [Fact]
    public void An_adapter_that_another_attribute_displaces_is_an_error_with_the_missing_line()
    {
        var error = Assert.Throws<InvalidOperationException>(() => Check(_other, _ours));

        Assert.Contains("Other.Framework", error.Message, StringComparison.Ordinal);
        Assert.Contains("ArmadilloTestFramework(Inner = typeof(", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Another_framework_without_the_adapter_is_no_error() => Assert.Null(Record.Exception(() => Check(_other)));

    private static void Check(params CustomAttributeBuilder[] attributes) => AssemblyAttributeCheck.ThrowIfAttributeDisplaced(
        [AssemblyBuilder.DefineDynamicAssembly(new AssemblyName("Frameworks"), AssemblyBuilderAccess.Run, attributes)]);

    /// <summary>Stands for the attribute of the adapter, which the core knows by name.</summary>
    [AttributeUsage(AttributeTargets.Assembly)]
    internal sealed class ArmadilloTestFrameworkAttribute : Attribute, ITestFrameworkAttribute;
}
