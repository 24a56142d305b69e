namespace Armadillo.Testing.FailurePoints;

/// <summary>Runs two actions in each of their orders.</summary>
public static class RaceSweepExtensions
{
    /// <summary>
    /// Runs two actions one after the other, and then interleaved, by releasing their requests to the databases one at a time. It resets
    /// the servers before each order, checks the invariant after it, and ends at the first order that breaks the invariant. The fixture
    /// needs <see cref="ObserveConnectionsAttribute"/>.
    /// </summary>
    /// <typeparam name="TSpec">The spec of the fixture.</typeparam>
    /// <param name="fixture">The fixture, which is reset.</param>
    /// <param name="first">The action that reports call A. An exception of an action is an outcome; only the invariant decides.</param>
    /// <param name="second">The action that reports call B.</param>
    /// <param name="invariant">Throws when the result is wrong, for example with an assertion.</param>
    /// <param name="options">Default: up to 200 orders with up to two preemptions.</param>
    /// <param name="cancellationToken">Cancels the sweep.</param>
    /// <returns>What the sweep has covered.</returns>
    /// <exception cref="SweepException">An order breaks the invariant, or the sweep is inconclusive.</exception>
    /// <exception cref="InvalidOperationException">The fixture does not observe its connections.</exception>
    public static Task<RaceSweepResult> SweepRacesAsync<TSpec>(
        this TopologyFixture<TSpec> fixture,
        Func<CancellationToken, Task> first,
        Func<CancellationToken, Task> second,
        Func<CancellationToken, Task> invariant,
        RaceOptions? options = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new()
    {
        ArgumentNullException.ThrowIfNull(first);
        ArgumentNullException.ThrowIfNull(second);
        options ??= new RaceOptions();
        options.Validate(nameof(options));
        return FixtureSweeps.RaceAsync(fixture, [first, second], invariant, options, cancellationToken);
    }
}
