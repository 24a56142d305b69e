using Armadillo.Testing.Adapters;
using Armadillo.Testing.Runs;

namespace Armadillo.Testing;

/// <summary>Gives static code the fixtures that <see cref="AssemblyWideFixtureAttribute"/> declares.</summary>
public static class AssemblyWideFixture
{
    /// <summary>Returns the assembly's instance of a fixture. The call starts nothing, so it can initialize a static field.</summary>
    /// <typeparam name="TFixture">The type that the attribute names.</typeparam>
    /// <exception cref="InvalidOperationException">The fixture is not declared; the message contains the missing line.</exception>
    public static TFixture Get<TFixture>()
        where TFixture : ITopologyFixture => (TFixture)AssemblyWideFixtures.GetInstance(typeof(TFixture));
}
