namespace Armadillo.Testing.FailurePoints;

/// <summary>Runs an action again and again, with a failure at each of its points.</summary>
/// <remarks>
/// <para>
/// To find the parallel effects, the sweep records the action a second time and holds each effect. A request that arrives while an effect
/// is held does not depend on it. Of four or more equal parallel writes, only a few get points.
/// </para>
/// <para>
/// A point's name has <c>*</c> in place of numbers, and of the parts that differ between recordings, as in <c>SET price:*</c>. The second
/// effect with the same name ends with <c>#2</c>.
/// </para>
/// <para>
/// Routine background writes, such as a scheduler's renewal of its lease, add no points. The sweep watches the idle system for 1.2 s, and
/// ignores a request that has the same statement and outcome as one in that time. An effect must also occur in two recordings. If the first
/// two differ, the sweep restarts the application and records a third. The summary names all effects that it has left out.
/// </para>
/// <para>
/// A sweep of activities is also used when <c>Only</c> names one, such as <c>after Npgsql #1</c>. It misses work without the trace id of
/// the action, and counts the invariant as restored the first time it holds. Its points are numbered within their source, so an extra query
/// after a restart shifts them unnoticed. It restarts the application only after the action has ended.
/// </para>
/// <para>
/// The argument <c>invariant</c> replaces the comparison, so the sweep reads no data. An exception from a disturbed action then does not
/// fail the sweep. The action of a lost-response sweep must still succeed when it is not disturbed. If a broken connection makes it fail
/// without any effect, the sweep accepts that run even if the invariant throws, and says so in its summary.
/// </para>
/// <para>
/// A crash sweep uses activities without <c>[ObserveConnections]</c>, or with the option <c>Throw</c>. It then needs the argument
/// <c>invariant</c>, and misses calls that have no activity, such as Npgsql's <c>COMMIT</c>.
/// </para>
/// </remarks>
public static class SweepExtensions
{
    /// <summary>Begins a sweep whose actions get a value, such as an id or a client that is logged in.</summary>
    /// <typeparam name="TSpec">The spec of the fixture.</typeparam>
    /// <typeparam name="TValue">What the actions get.</typeparam>
    /// <param name="fixture">The fixture, which is reset.</param>
    /// <param name="arrange">Creates what the actions need, after each reset, and after the option <c>Arrange</c>.</param>
    public static ArrangedSweep<TSpec, TValue> Arrange<TSpec, TValue>(
        this TopologyFixture<TSpec> fixture, Func<CancellationToken, Task<TValue>> arrange)
        where TSpec : ITopologySpec, new()
    {
        ArgumentNullException.ThrowIfNull(fixture);
        ArgumentNullException.ThrowIfNull(arrange);
        return new ArrangedSweep<TSpec, TValue>(fixture, arrange, invariants: []);
    }

    /// <summary>
    /// Records the points of an action. Then, for each of them: resets the servers, runs the action, crashes the application there,
    /// restarts it, and checks the invariant.
    /// </summary>
    /// <remarks>
    /// With <see cref="ObserveConnectionsAttribute"/> on the fixture, the points are the lasting effects of the application, and the
    /// invariant is checked when the system is idle. Without it, they are the activities that carry the trace id of the action. Marked
    /// failure points take part in both.
    /// </remarks>
    /// <typeparam name="TSpec">The spec of the fixture.</typeparam>
    /// <param name="fixture">The fixture, which is reset.</param>
    /// <param name="application">The application.</param>
    /// <param name="action">Makes the application work, for example with a request. It may throw when the application crashes.</param>
    /// <param name="invariant">Throws while the data is inconsistent, for example with an assertion. It is called repeatedly.</param>
    /// <param name="options">Default: crash at all points.</param>
    /// <param name="cancellationToken">Cancels the sweep.</param>
    /// <returns>The summary, which is also the list of the points that were tried.</returns>
    /// <exception cref="SweepException">A point breaks the invariant, the action passes none, or other ones each time.</exception>
    public static Task<SweepSummary> SweepAsync<TSpec>(
        this TopologyFixture<TSpec> fixture,
        Instance application,
        Func<CancellationToken, Task> action,
        Func<CancellationToken, Task> invariant,
        SweepOptions? options = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new() =>
        FixtureSweeps.CrashAsync(fixture, application, action, FixtureSweeps.ToCheck(invariant), options, cancellationToken);

    /// <summary>
    /// Crashes an application at each effect of an action, without an invariant. Afterwards the data must be that of an undisturbed run,
    /// or unchanged if the caller got an error. The fixture needs <see cref="ObserveConnectionsAttribute">observation</see>.
    /// </summary>
    /// <typeparam name="TSpec">The spec of the fixture.</typeparam>
    /// <param name="fixture">The fixture, which is reset.</param>
    /// <param name="application">The application.</param>
    /// <param name="action">Makes the application work. It returns the response, or throws when the caller gets an error.</param>
    /// <param name="options">Default: crash at all points, and compare all data.</param>
    /// <param name="cancellationToken">Cancels the sweep.</param>
    /// <returns>The summary, which is also the list of the points that were tried.</returns>
    /// <exception cref="SweepException">A point has a wrong result, or the undisturbed runs change nothing or disagree.</exception>
    public static Task<SweepSummary> SweepAsync<TSpec>(
        this TopologyFixture<TSpec> fixture,
        Instance application,
        Func<CancellationToken, Task> action,
        SweepOptions? options = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new() =>
        FixtureSweeps.CrashAsync(fixture, application, action, invariant: null, options, cancellationToken);

    /// <summary>Crashes an application at each effect of an action that returns its response, without an invariant.</summary>
    public static Task<SweepSummary> SweepAsync<TSpec, TResult>(
        this TopologyFixture<TSpec> fixture,
        Instance application,
        Func<CancellationToken, Task<TResult>> action,
        SweepOptions? options = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new() =>
        FixtureSweeps.CrashAsync(fixture, application, action, invariant: null, options, cancellationToken);

    /// <summary>
    /// Records the lasting effects of an action. Then, for each of them: resets the servers, runs the action, lets the effect happen,
    /// breaks the connection before the response arrives, and checks the invariant when the system is idle. It also breaks the connection
    /// within each transaction, and before each commit. The fixture needs <see cref="ObserveConnectionsAttribute">observation</see>.
    /// </summary>
    /// <typeparam name="TSpec">The spec of the fixture.</typeparam>
    /// <param name="fixture">The fixture, which is reset.</param>
    /// <param name="action">Makes the application work, for example with a request. It may throw when the connection breaks.</param>
    /// <param name="invariant">Throws while the data is inconsistent, for example with an assertion. It is called repeatedly.</param>
    /// <param name="options">Default: all points.</param>
    /// <param name="application">
    /// The application whose responses are lost. Default: the test process, which includes a <c>WebApplicationFactory</c>.
    /// </param>
    /// <param name="cancellationToken">Cancels the sweep.</param>
    /// <returns>The summary, which is also the list of the points that were tried.</returns>
    /// <exception cref="SweepException">A point breaks the invariant, the action has no effect, or other ones each time.</exception>
    /// <exception cref="InvalidOperationException">The fixture does not observe its connections.</exception>
    public static Task<SweepSummary> SweepLostResponsesAsync<TSpec>(
        this TopologyFixture<TSpec> fixture,
        Func<CancellationToken, Task> action,
        Func<CancellationToken, Task> invariant,
        SweepOptions? options = null,
        Instance? application = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new() =>
        FixtureSweeps.LoseResponsesAsync(fixture, application, action, FixtureSweeps.ToCheck(invariant), options, cancellationToken);

    /// <summary>
    /// Breaks the connection at each effect of an action, without an invariant. Afterwards the data must be that of an undisturbed run,
    /// or unchanged if the caller got an error. The fixture needs <see cref="ObserveConnectionsAttribute">observation</see>.
    /// </summary>
    /// <typeparam name="TSpec">The spec of the fixture.</typeparam>
    /// <param name="fixture">The fixture, which is reset.</param>
    /// <param name="action">Makes the application work. It returns the response, or throws when the caller gets an error.</param>
    /// <param name="options">Default: all points, and compare all data.</param>
    /// <param name="application">The application whose responses are lost. Default: the test process.</param>
    /// <param name="cancellationToken">Cancels the sweep.</param>
    /// <returns>The summary, which is also the list of the points that were tried.</returns>
    /// <exception cref="SweepException">A point has a wrong result, or the undisturbed runs change nothing or disagree.</exception>
    public static Task<SweepSummary> SweepLostResponsesAsync<TSpec>(
        this TopologyFixture<TSpec> fixture,
        Func<CancellationToken, Task> action,
        SweepOptions? options = null,
        Instance? application = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new() =>
        FixtureSweeps.LoseResponsesAsync(fixture, application, action, invariant: null, options, cancellationToken);

    /// <summary>Breaks the connection at each effect of an action that returns its response, without an invariant.</summary>
    public static Task<SweepSummary> SweepLostResponsesAsync<TSpec, TResult>(
        this TopologyFixture<TSpec> fixture,
        Func<CancellationToken, Task<TResult>> action,
        SweepOptions? options = null,
        Instance? application = null,
        CancellationToken cancellationToken = default)
        where TSpec : ITopologySpec, new() =>
        FixtureSweeps.LoseResponsesAsync(fixture, application, action, invariant: null, options, cancellationToken);
}
