using System.ComponentModel;

namespace Armadillo.Testing.Adapters;

/// <summary>Lets an adapter take part when code calls <c>StartAsync</c> of a fixture in a set-up method that it does not run.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FixtureStarts
{
    /// <summary>
    /// Is called instead of <see cref="ITopologyFixture.StartForCallerAsync"/>, and must call that. Static, because such a method has no
    /// way to a service container. Default: none.
    /// </summary>
    public static Func<ITopologyFixture, CancellationToken, Task>? Interceptor { get; set; }
}
