using System.Reflection;
using Armadillo.Testing.Adapters;

namespace Armadillo.Testing;

/// <summary>
/// Registers services that test classes with <see cref="TopologyTestsAttribute"/> may ask for:
/// <c>[assembly: ArmadilloTests(Services = typeof(MyServices))]</c>.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class ArmadilloTestsAttribute : Attribute
{
    /// <summary>A class with a public parameterless constructor that implements <see cref="IAssemblyServices"/>. Default: none.</summary>
    public Type? Services { get; set; }

    /// <summary>The runs of all test assemblies. MSTest adds what is written to the console to the output of the test that caused it.</summary>
    internal static AssemblyRuns Runs { get; } =
        new(Console.WriteLine, static assembly => assembly.GetCustomAttribute<ArmadilloTestsAttribute>()?.Services)
        {
            IsSequential = static type =>
                !type.Assembly.IsDefined(typeof(ParallelizeAttribute)) || type.IsDefined(typeof(DoNotParallelizeAttribute)),
            RunsForEachClass = static method =>
                method.GetCustomAttribute<ClassInitializeAttribute>()?.InheritanceBehavior == InheritanceBehavior.BeforeEachDerivedClass,
        };
}
