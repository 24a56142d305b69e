namespace Armadillo.Testing.FailurePoints;

/// <summary>
/// Starts sweeps whose actions get the value that was arranged for their run. They compare results with undisturbed runs.
/// </summary>
/// <typeparam name="TSpec">The spec of the fixture.</typeparam>
/// <typeparam name="TValue">What the actions get.</typeparam>
public sealed class ArrangedSweep<TSpec, TValue>
    where TSpec : ITopologySpec, new()
{
    private readonly TopologyFixture<TSpec> _fixture;
    private readonly Func<CancellationToken, Task<TValue>> _arrange;
    private readonly IReadOnlyList<Func<TValue, CancellationToken, Task>> _invariants;
    private TValue? _value;

    internal ArrangedSweep(
        TopologyFixture<TSpec> fixture,
        Func<CancellationToken, Task<TValue>> arrange,
        IReadOnlyList<Func<TValue, CancellationToken, Task>> invariants) =>
        (_fixture, _arrange, _invariants) = (fixture, arrange, invariants);

    /// <summary>Returns the same sweep with a further check, which gets the value too.</summary>
    /// <param name="invariant">Throws while the data is inconsistent.</param>
    public ArrangedSweep<TSpec, TValue> WithInvariant(Func<TValue, CancellationToken, Task> invariant)
    {
        ArgumentNullException.ThrowIfNull(invariant);
        return new ArrangedSweep<TSpec, TValue>(_fixture, _arrange, [.. _invariants, invariant]);
    }

    /// <summary>Races an action against a copy of itself.</summary>
    /// <param name="action">Makes the application work. It throws when the caller gets an error.</param>
    /// <param name="options">Default: up to 200 orders with up to two preemptions, and compare all data.</param>
    /// <param name="cancellationToken">Cancels the sweep.</param>
    /// <exception cref="SweepException">An order has a wrong result, or the serial runs change nothing or disagree.</exception>
    public Task<RaceSweepResult> SweepRacesAsync(
        Func<TValue, CancellationToken, Task> action, RaceOptions? options = null, CancellationToken cancellationToken = default) =>
        _fixture.SweepRacesAsync(Bind(action), Extend(options), cancellationToken);

    /// <summary>Races an action that returns its response against a copy of itself.</summary>
    public Task<RaceSweepResult> SweepRacesAsync<TResult>(
        Func<TValue, CancellationToken, Task<TResult>> action,
        RaceOptions? options = null,
        CancellationToken cancellationToken = default) =>
        _fixture.SweepRacesAsync(Bind(action), Extend(options), cancellationToken);

    /// <summary>Races two actions.</summary>
    public Task<RaceSweepResult> SweepRacesAsync(
        Func<TValue, CancellationToken, Task> first,
        Func<TValue, CancellationToken, Task> second,
        RaceOptions? options = null,
        CancellationToken cancellationToken = default) =>
        _fixture.SweepRacesAsync(Bind(first), Bind(second), Extend(options), cancellationToken);

    /// <summary>Races two actions that return their responses.</summary>
    public Task<RaceSweepResult> SweepRacesAsync<TFirst, TSecond>(
        Func<TValue, CancellationToken, Task<TFirst>> first,
        Func<TValue, CancellationToken, Task<TSecond>> second,
        RaceOptions? options = null,
        CancellationToken cancellationToken = default) =>
        _fixture.SweepRacesAsync(Bind(first), Bind(second), Extend(options), cancellationToken);

    /// <summary>Breaks the connection at each effect of an action.</summary>
    /// <param name="action">Makes the application work. It throws when the caller gets an error.</param>
    /// <param name="options">Default: all points, and compare all data.</param>
    /// <param name="application">The application whose responses are lost. Default: the test process.</param>
    /// <param name="cancellationToken">Cancels the sweep.</param>
    /// <returns>The summary, which is also the list of the points that were tried.</returns>
    /// <exception cref="SweepException">A point has a wrong result, or the undisturbed runs change nothing or disagree.</exception>
    public Task<SweepSummary> SweepLostResponsesAsync(
        Func<TValue, CancellationToken, Task> action,
        SweepOptions? options = null,
        Instance? application = null,
        CancellationToken cancellationToken = default) =>
        _fixture.SweepLostResponsesAsync(Bind(action), Extend(options), application, cancellationToken);

    /// <summary>Breaks the connection at each effect of an action that returns its response.</summary>
    public Task<SweepSummary> SweepLostResponsesAsync<TResult>(
        Func<TValue, CancellationToken, Task<TResult>> action,
        SweepOptions? options = null,
        Instance? application = null,
        CancellationToken cancellationToken = default) =>
        _fixture.SweepLostResponsesAsync(Bind(action), Extend(options), application, cancellationToken);

    /// <summary>Crashes an application at each effect of an action.</summary>
    /// <param name="application">The application.</param>
    /// <param name="action">Makes the application work. It throws when the caller gets an error.</param>
    /// <param name="options">Default: crash at all points, and compare all data.</param>
    /// <param name="cancellationToken">Cancels the sweep.</param>
    /// <returns>The summary, which is also the list of the points that were tried.</returns>
    /// <exception cref="SweepException">A point has a wrong result, or the undisturbed runs change nothing or disagree.</exception>
    public Task<SweepSummary> SweepAsync(
        Instance application,
        Func<TValue, CancellationToken, Task> action,
        SweepOptions? options = null,
        CancellationToken cancellationToken = default) =>
        _fixture.SweepAsync(application, Bind(action), Extend(options), cancellationToken);

    /// <summary>Crashes an application at each effect of an action that returns its response.</summary>
    public Task<SweepSummary> SweepAsync<TResult>(
        Instance application,
        Func<TValue, CancellationToken, Task<TResult>> action,
        SweepOptions? options = null,
        CancellationToken cancellationToken = default) =>
        _fixture.SweepAsync(application, Bind(action), Extend(options), cancellationToken);

    private Func<CancellationToken, Task> Bind(Func<TValue, CancellationToken, Task> action)
    {
        ArgumentNullException.ThrowIfNull(action);
        return token => action(_value!, token);
    }

    private RaceOptions Extend(RaceOptions? options) => (options ?? new RaceOptions()) with
    {
        Arrange = token => ArrangeAsync(options?.Arrange, token),
        Invariant = _invariants.Count == 0 ? options?.Invariant : token => CheckAsync(options?.Invariant, token),
    };

    private SweepOptions Extend(SweepOptions? options) => (options ?? new SweepOptions()) with
    {
        Arrange = token => ArrangeAsync(options?.Arrange, token),
        Invariant = _invariants.Count == 0 ? options?.Invariant : token => CheckAsync(options?.Invariant, token),
    };

    private async Task ArrangeAsync(Func<CancellationToken, Task>? option, CancellationToken cancellationToken)
    {
        await (option?.Invoke(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
        _value = await _arrange(cancellationToken).ConfigureAwait(false);
    }

    private async Task CheckAsync(Func<CancellationToken, Task>? option, CancellationToken cancellationToken)
    {
        await (option?.Invoke(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
        foreach (var invariant in _invariants)
        {
            await invariant(_value!, cancellationToken).ConfigureAwait(false);
        }
    }
}
