using Armadillo.Testing.Adapters;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing;

/// <content>Lets code that holds the fixture start and reset it, with or without the adapter of its test framework.</content>
public abstract partial class TopologyFixture<TSpec>
{
    private RequestedResets? _requestedResets;

    /// <summary>Whether code outside of tests relies on the state of the servers, so that equal fixtures must not share them.</summary>
    private bool _needsOwnServers;

    /// <summary>
    /// Starts the servers and waits until they are ready, for a fixture in a field of your own fixture or in a static field. They are
    /// not shared with equal fixtures, and run until the fixture is disposed. A second call starts nothing.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait. Dispose the fixture afterwards.</param>
    /// <exception cref="TopologyStartException">The start failed; nothing runs, the logs are kept.</exception>
    public Task StartAsync(CancellationToken cancellationToken = default) =>
        FixtureStarts.Interceptor?.Invoke(this, cancellationToken) ?? StartForCallerAsync(cancellationToken);

    /// <summary>
    /// Makes the present state of the servers the one that each reset returns to. Call it when an application in the test process has
    /// run its migrations and seeds. Without it, <see cref="ResetAsync"/> returns to the state after <see cref="StartAsync"/>.
    /// </summary>
    /// <param name="cancellationToken">Cancels it.</param>
    public async Task CaptureBaselineAsync(CancellationToken cancellationToken = default)
    {
        var (testBed, resets) = await StartOwnServersAsync(cancellationToken).ConfigureAwait(false);
        _areServersUsed = true;
        await (LateTurns.Find(_assemblyRun)?.FindTurn(testBed) is { } turn
            ? resets.CaptureAsync(turn, cancellationToken)
            : resets.CaptureAsync(cancellationToken)).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns the servers to the baseline, as an adapter does after each test: ends faults, starts stopped servers, and restores the
    /// data. Call it before or after each test where no adapter does; no other test may use the servers meanwhile.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait for tests that have the servers.</param>
    /// <exception cref="InvalidOperationException">The fixture was started by its first use, so it has no baseline.</exception>
    /// <exception cref="TestCleanupException">The reset failed.</exception>
    /// <exception cref="TopologyUnusableException">A server has crashed, or only fresh servers would do and none can be used.</exception>
    public async Task ResetAsync(CancellationToken cancellationToken = default)
    {
        if (_start is null)
        {
            await StartAsync(cancellationToken).ConfigureAwait(false);
        }

        var (testBed, resets) = await StartOwnServersAsync(cancellationToken).ConfigureAwait(false);
        var turns = LateTurns.Find(_assemblyRun);
        if (turns?.FindTurn(testBed) is null && !resets.HasBaseline)
        {
            throw new InvalidOperationException($"{GetType().Name} has no baseline, because it was started by its first use. "
                + $"Call {nameof(StartAsync)} or {nameof(CaptureBaselineAsync)} before the first test.");
        }

        resets.KeepBaseline();
        _areServersUsed = true;
        if (turns is not null && NeedsTurn)
        {
            turns.Take(testBed);
        }

        if (turns?.FindTurn(testBed) is not { } turn)
        {
            await resets.ResetAsync(cancellationToken).ConfigureAwait(false);
            return;
        }

        await turn.ResetAsync().ConfigureAwait(false);
        if (testBed.DiffersFromSpec)
        {
            throw testBed.CreateReplacementException("Fresh servers cannot be started during a test.");
        }
    }

    /// <inheritdoc cref="Topology.WaitUntilIdleAsync"/>
    public Task WaitUntilIdleAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Topology.WaitUntilIdleAsync(timeout, cancellationToken);

    Task ITopologyFixture.StartForCallerAsync(CancellationToken cancellationToken) => StartForCallerAsync(cancellationToken);

    async Task ITopologyFixture.StartForAssemblyAsync()
    {
        await EnsureStartedAsync().ConfigureAwait(false);
        if (_areServersUsed && _requestedResets is null)
        {
            // OnStartedAsync may have published an address, for tests that call ResetAsync.
            await StartForCallerAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    private async Task StartForCallerAsync(CancellationToken cancellationToken)
    {
        var (testBed, resets) = await StartOwnServersAsync(cancellationToken).ConfigureAwait(false);
        if (LateTurns.Find(_assemblyRun)?.FindTurn(testBed) is null)
        {
            await resets.CaptureProvisionallyAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<(TestBed TestBed, RequestedResets Resets)> StartOwnServersAsync(CancellationToken cancellationToken)
    {
        if (_startingFixture.Value == this && _start is { IsCompleted: false })
        {
            throw new InvalidOperationException(
                $"{GetType().Name} is starting. What {nameof(OnStartedAsync)} creates is part of the baseline without a further call.");
        }

        _needsOwnServers = true;
        await EnsureStartedAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        var testBed = _testBed ?? throw CreateDisposedException();
        lock (_lock)
        {
            return (testBed, _requestedResets ??= new RequestedResets(testBed, GetType().Name));
        }
    }
}
