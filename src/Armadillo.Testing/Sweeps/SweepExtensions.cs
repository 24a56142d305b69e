using Armadillo.Testing.Sweeps;

namespace Armadillo.Testing.FailurePoints;

/// <summary>Crashes an application at every point of an action.</summary>
public static class SweepExtensions
{
    /// <summary>
    /// Runs the action once and records the failure points that it passes. Then, for each of them: resets the servers, runs the action,
    /// crashes the application there, restarts it, and waits until the invariant holds.
    /// </summary>
    /// <typeparam name="TSpec">The spec of the fixture.</typeparam>
    /// <param name="fixture">The fixture, which is reset.</param>
    /// <param name="application">The application, usually with <c>ObserveActivities</c> in its spec.</param>
    /// <param name="action">Makes it work, for example with a request. Only work that carries the action's trace id is swept.</param>
    /// <param name="invariant">Throws while the data is inconsistent, for example with an assertion. It is called repeatedly.</param>
    /// <param name="options">Default: crash at all points.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <returns>The points that were tried.</returns>
    /// <exception cref="SweepException">A point breaks the invariant, the action passes none, or other ones each time.</exception>
    public static Task<IReadOnlyList<string>> SweepAsync<TSpec>(
        this TopologyFixture<TSpec> fixture,
        Instance application,
        Func<CancellationToken, Task> action,
        Func<CancellationToken, Task> invariant,
        SweepOptions? options = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new()
    {
        ArgumentNullException.ThrowIfNull(fixture);
        ArgumentNullException.ThrowIfNull(application);
        ArgumentNullException.ThrowIfNull(action);
        ArgumentNullException.ThrowIfNull(invariant);
        return new CrashSweep(fixture.ResetAsync, application, action, invariant, options ?? new(), cancellationToken).RunAsync();
    }
}
