using System.ComponentModel;

namespace Armadillo.Testing;

/// <summary>Lets the application of a <see cref="WebFixture{TProgram}"/> use a server that the fixture does not run.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ForeignServerExtensions
{
    /// <summary>Allows a server that is not the fixture's. Nothing resets that server. Call this in the fixture's constructor.</summary>
    /// <typeparam name="TProgram">Any type in the assembly of the application.</typeparam>
    /// <param name="fixture">The fixture.</param>
    /// <param name="keyOrAddress">
    /// The configuration key or section that leads to the server, as in <c>Reports:Database</c>, or its <c>host:port</c>.
    /// </param>
    public static void AllowForeignServer<TProgram>(this WebFixture<TProgram> fixture, string keyOrAddress)
        where TProgram : class
    {
        ArgumentNullException.ThrowIfNull(fixture);
        ArgumentException.ThrowIfNullOrEmpty(keyOrAddress);
        fixture.FixtureSettings.Allow(keyOrAddress);
    }
}
