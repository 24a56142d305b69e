namespace Armadillo.Testing;

/// <summary>
/// Declares one fixture for all tests of the assembly, in any test framework. It starts before the first set-up, is reset after each test,
/// and stops after the last one. Static code gets it from <see cref="AssemblyWideFixture.Get"/>, and a constructor can ask for it.
/// </summary>
/// <example>
/// <code>
/// [assembly: AssemblyWideFixture(typeof(Shop))]
/// </code>
/// </example>
/// <param name="fixtureType">A fixture with a public parameterless constructor.</param>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
public sealed class AssemblyWideFixtureAttribute(Type fixtureType) : Attribute
{
    /// <summary>The class of the fixture.</summary>
    public Type FixtureType => fixtureType;
}
