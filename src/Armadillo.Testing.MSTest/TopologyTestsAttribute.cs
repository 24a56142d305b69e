using Armadillo.Testing.Adapters;
using Armadillo.Testing.MSTest.Running;

namespace Armadillo.Testing;

/// <summary>
/// Replaces <c>[TestClass]</c>: the constructor of the class, which must be partial, may ask for fixtures and services. Topologies are cleaned
/// up after each test. A fixture is started for the first test that needs it and stopped after the last test of the assembly.
/// </summary>
/// <remarks>
/// <para>
/// The constructor can also ask for the <c>TestContext</c>. Classes run in parallel with <c>[assembly: Parallelize]</c>. The adapter cannot
/// disable <c>[Timeout]</c> while you debug servers.
/// </para>
/// <para>
/// If you reference the project instead of the package, also reference <c>Armadillo.Testing.MSTest.Generator</c> with
/// <c>OutputItemType="Analyzer" ReferenceOutputAssembly="false"</c>.
/// </para>
/// </remarks>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class TopologyTestsAttribute : TestClassAttribute
{
    /// <summary>Runs when MSTest reads the first of these attributes, and so before any set-up method.</summary>
    static TopologyTestsAttribute() => SetUpScope.DefaultFinder = static () => ArmadilloTestsAttribute.Runs.FindScope(RunningClass.Find())
        ?? ClassSetUpMethods.FindScope(
            ArmadilloTestsAttribute.Runs, static method => method.IsDefined(typeof(ClassInitializeAttribute), false));

    /// <inheritdoc/>
    public override TestMethodAttribute? GetTestMethodAttribute(TestMethodAttribute testMethodAttribute)
    {
        ArgumentNullException.ThrowIfNull(testMethodAttribute);
        return new ScopedTestMethodAttribute(base.GetTestMethodAttribute(testMethodAttribute) ?? testMethodAttribute);
    }
}
