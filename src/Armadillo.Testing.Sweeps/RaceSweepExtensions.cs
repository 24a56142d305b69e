using Armadillo.Testing.Sweeps;

namespace Armadillo.Testing.FailurePoints;

/// <summary>Runs actions in each of their orders.</summary>
/// <remarks>
/// <para>
/// Orders come early if they have few preemptions, at statements that conflict with the other action. If an invariant fails repeatedly in a
/// serial order, the message says that the cause is not a race condition. After a minor finding, the sweep goes on, and reports the worst.
/// </para>
/// <para>
/// No request announces when a queue in the application starts its work, so the sweep waits for a quiet moment after each step. If an
/// action with such a queue has 16 or more reads of data that nothing writes, those reads pass freely. They are not steps, so neither the
/// report nor the letters of an order show them. Beyond the default <c>TimeBudget</c>, the sweep then tries only the orders that depart
/// from a serial one once.
/// </para>
/// </remarks>
public static class RaceSweepExtensions
{
    /// <summary>
    /// Runs two actions one after the other, and then interleaved, by releasing their requests to the servers one at a time. It resets
    /// the servers before each order, checks the invariant after it, and ends at the first order that breaks the invariant. The fixture
    /// needs <see cref="ObserveConnectionsAttribute">observation</see>.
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
        return FixtureSweeps.RaceAsync(fixture, [first, second], FixtureSweeps.ToCheck(invariant), options, cancellationToken);
    }

    /// <summary>
    /// Races an action against a copy of itself, as a double click does, without an invariant. After each order, the data and the
    /// responses must equal those of a serial order. The fixture needs <see cref="ObserveConnectionsAttribute">observation</see>.
    /// </summary>
    /// <typeparam name="TSpec">The spec of the fixture.</typeparam>
    /// <param name="fixture">The fixture, which is reset.</param>
    /// <param name="action">Makes the application work. It returns the response, or throws when the caller gets an error.</param>
    /// <param name="options">Default: up to 200 orders with up to two preemptions, and compare all data.</param>
    /// <param name="cancellationToken">Cancels the sweep.</param>
    /// <returns>What the sweep has covered.</returns>
    /// <exception cref="SweepException">An order has a wrong result, or the serial runs change nothing or disagree.</exception>
    public static Task<RaceSweepResult> SweepRacesAsync<TSpec>(
        this TopologyFixture<TSpec> fixture,
        Func<CancellationToken, Task> action,
        RaceOptions? options = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new() =>
        FixtureSweeps.RaceAsync(fixture, [action, action], invariant: null, options, cancellationToken);

    /// <summary>Races an action that returns its response against a copy of itself, without an invariant.</summary>
    public static Task<RaceSweepResult> SweepRacesAsync<TSpec, TResult>(
        this TopologyFixture<TSpec> fixture,
        Func<CancellationToken, Task<TResult>> action,
        RaceOptions? options = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new() =>
        FixtureSweeps.RaceAsync(fixture, [action, action], invariant: null, options, cancellationToken);

    /// <summary>Races two actions without an invariant. The data and the responses must equal those of a serial order.</summary>
    public static Task<RaceSweepResult> SweepRacesAsync<TSpec>(
        this TopologyFixture<TSpec> fixture,
        Func<CancellationToken, Task> first,
        Func<CancellationToken, Task> second,
        RaceOptions? options = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new() =>
        FixtureSweeps.RaceAsync(fixture, [first, second], invariant: null, options, cancellationToken);

    /// <summary>Races two actions that return their responses, without an invariant.</summary>
    public static Task<RaceSweepResult> SweepRacesAsync<TSpec, TFirst, TSecond>(
        this TopologyFixture<TSpec> fixture,
        Func<CancellationToken, Task<TFirst>> first,
        Func<CancellationToken, Task<TSecond>> second,
        RaceOptions? options = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new() =>
        FixtureSweeps.RaceAsync(fixture, [first, second], invariant: null, options, cancellationToken);

    /// <summary>Races two actions, and gives the invariant their outcomes, that of <paramref name="first"/> first.</summary>
    public static Task<RaceSweepResult> SweepRacesAsync<TSpec, TResult>(
        this TopologyFixture<TSpec> fixture,
        Func<CancellationToken, Task<TResult>> first,
        Func<CancellationToken, Task<TResult>> second,
        Func<IReadOnlyList<RaceOutcome<TResult>>, CancellationToken, Task> invariant,
        RaceOptions? options = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new() =>
        FixtureSweeps.RaceAsync(fixture, [first, second], ToCheck(invariant), options, cancellationToken);

    /// <summary>Races two to five actions without an invariant. Reports call them A, B, C and so on.</summary>
    public static Task<RaceSweepResult> SweepRacesAsync<TSpec>(
        this TopologyFixture<TSpec> fixture,
        IReadOnlyList<Func<CancellationToken, Task>> actions,
        RaceOptions? options = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new() =>
        FixtureSweeps.RaceAsync(fixture, actions, invariant: null, options, cancellationToken);

    /// <summary>Races two to five actions that return their responses, without an invariant.</summary>
    public static Task<RaceSweepResult> SweepRacesAsync<TSpec, TResult>(
        this TopologyFixture<TSpec> fixture,
        IReadOnlyList<Func<CancellationToken, Task<TResult>>> actions,
        RaceOptions? options = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new() =>
        FixtureSweeps.RaceAsync(fixture, actions, invariant: null, options, cancellationToken);

    /// <summary>Races two to five actions, and checks the invariant after each order.</summary>
    public static Task<RaceSweepResult> SweepRacesAsync<TSpec>(
        this TopologyFixture<TSpec> fixture,
        IReadOnlyList<Func<CancellationToken, Task>> actions,
        Func<CancellationToken, Task> invariant,
        RaceOptions? options = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new() =>
        FixtureSweeps.RaceAsync(fixture, actions, FixtureSweeps.ToCheck(invariant), options, cancellationToken);

    /// <summary>Races two to five actions, and gives the invariant their outcomes in the order of <paramref name="actions"/>.</summary>
    public static Task<RaceSweepResult> SweepRacesAsync<TSpec, TResult>(
        this TopologyFixture<TSpec> fixture,
        IReadOnlyList<Func<CancellationToken, Task<TResult>>> actions,
        Func<IReadOnlyList<RaceOutcome<TResult>>, CancellationToken, Task> invariant,
        RaceOptions? options = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new() =>
        FixtureSweeps.RaceAsync(fixture, actions, ToCheck(invariant), options, cancellationToken);

    private static Func<IReadOnlyList<ActionOutcome?>, CancellationToken, Task> ToCheck<TResult>(
        Func<IReadOnlyList<RaceOutcome<TResult>>, CancellationToken, Task> invariant)
    {
        ArgumentNullException.ThrowIfNull(invariant);
        return (outcomes, token) => invariant([.. outcomes.Select(ToOutcome)], token);

        static RaceOutcome<TResult> ToOutcome(ActionOutcome? outcome) =>
            new(outcome?.Value is TResult value ? value : default, outcome?.Exception);
    }
}
