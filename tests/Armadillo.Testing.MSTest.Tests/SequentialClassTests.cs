using System.Reflection;
using System.Reflection.Emit;

namespace Armadillo.Testing.MSTest.Tests;

/// <summary>The set-up of a sequential class overlaps no test, so it must not excuse what a test leaves behind.</summary>
public sealed class SequentialClassTests
{
    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(true, true, true)]
    public void A_class_is_sequential_unless_its_assembly_is_parallel_and_it_does_not_opt_out(bool isParallel, bool optsOut, bool expected)
    {
        var assembly = AssemblyBuilder.DefineDynamicAssembly(new AssemblyName("Suite"), AssemblyBuilderAccess.Run);
        var type = assembly.DefineDynamicModule("Suite").DefineType("OrderTests");
        if (isParallel)
        {
            assembly.SetCustomAttribute(Create<ParallelizeAttribute>());
        }

        if (optsOut)
        {
            type.SetCustomAttribute(Create<DoNotParallelizeAttribute>());
        }

        Assert.Equal(expected, ArmadilloTestsAttribute.Runs.IsSequential!(type.CreateType()));
    }

    private static CustomAttributeBuilder Create<TAttribute>() => new(typeof(TAttribute).GetConstructor([])!, []);
}
