using System.Diagnostics.CodeAnalysis;
using System.Transactions;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Ownership;
using Armadillo.Testing.Specs;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Fixtures;

/// <summary>The states of a fixture. It passes them in this order, and may skip any.</summary>
internal enum FixtureState
{
    Created,

    /// <summary>Its servers are starting, or <c>OnStartedAsync</c> is running.</summary>
    Starting,

    Running,

    /// <summary>The start has failed. Every use throws its exception.</summary>
    Failed,

    Stopped,
}

/// <summary>Starts the topology of one fixture, alone or shared with equal fixtures, and releases it. No getter has an effect.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A token source without a timer holds nothing that must be released.")]
internal sealed class FixtureHost(FixtureDefinition definition)
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly AsyncLocal<bool> _isCallerStarting = new();
    private readonly AsyncLocal<bool> _isCallerPreparing = new();
    private volatile FixtureState _state;
    private Task _start = Task.CompletedTask;
    private TestBed? _testBed;

    /// <summary>Null when no other fixture can ever get the topology.</summary>
    private SharedTestBeds.Hold? _hold;

    public FixtureState State => _state;

    /// <summary>The run that the fixture belongs to; null without an adapter.</summary>
    public AssemblyRun? AssemblyRun { get; private set; }

    /// <summary>Null until the servers run, and again when they have been released.</summary>
    public TestBed? TestBed => Volatile.Read(ref _testBed);

    /// <summary>Whether equal fixtures may use the same servers.</summary>
    public bool SharesServers => _hold is { Identity.IsHandedOver: false };

    /// <summary>Null unless the servers are the fixture's own until it is disposed, and may then go to an equal one.</summary>
    public ServerHandover? Handover => _hold is { Identity.IsHandedOver: true } hold ? new(AssemblyRun!, hold) : null;

    /// <summary>Whether the calling code belongs to the start, as <c>Configure</c> and <c>OnStartedAsync</c> do.</summary>
    public bool IsCallerStarting => _isCallerStarting.Value;

    /// <summary>Whether the calling code belongs to the start, or creates the data of a fresh topology.</summary>
    public bool IsCallerPreparing => IsCallerStarting || _isCallerPreparing.Value;
    /// <summary>
    /// Makes the fixture known to the current run. Static fields and test data may create fixtures before the run begins.
    /// </summary>
    public void Register()
    {
        lock (_lock)
        {
            if (AssemblyRun is not null || _state == FixtureState.Stopped)
            {
                return;
            }

            AssemblyRun = AssemblyRun.Current;
            if (AssemblyRun is null)
            {
                EarlyFixtures.Add(definition.Fixture, Register);
            }
            else
            {
                AssemblyRun.Add(definition.Fixture);
            }
        }
    }

    /// <summary>Begins the start unless it has begun, and returns its task.</summary>
    /// <param name="needsOwnServers">
    /// Whether code outside of tests relies on the servers, so that equal fixtures must not share them.
    /// </param>
    public Task StartAsync(bool needsOwnServers)
    {
        lock (_lock)
        {
            Register();
            if (_state == FixtureState.Created)
            {
                ClaimForCallingSetUp();

                // On the thread pool, where no synchronization context of a test framework can block the start.
                _state = FixtureState.Starting;
                _start = Task.Run(() => RunStartAsync(needsOwnServers));
            }

            return _start;
        }
    }

    /// <summary>Makes the calling code a part of the start, if that is in progress.</summary>
    public void JoinStart()
    {
        if (_state == FixtureState.Starting)
        {
            _isCallerStarting.Value = true;
        }
    }

    /// <summary>Cancels a start that is in progress, and stops or returns the topology.</summary>
    public async Task StopAsync()
    {
        lock (_lock)
        {
            if (_state != FixtureState.Stopped && TestScope.Find(AssemblyRun) is { } test)
            {
                definition.Fixture.Owners.NoteDisposal(test.Identity);
            }

            _state = FixtureState.Stopped;
        }

        AssemblyRun?.Remove(definition.Fixture);
        if (!_start.IsCompleted)
        {
            await _stopping.CancelAsync().ConfigureAwait(false);
        }

        // The callers of the start have got its exception.
        await _start.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ReleaseAsync(mayHandOver: true).ConfigureAwait(false);
    }

    /// <summary>A class fixture with an application may start before the adapter asks for it, to create a client.</summary>
    private void ClaimForCallingSetUp()
    {
        var fixture = definition.Fixture;
        if (fixture is IFixtureWrapper && SetUpScope.Current is { IsWholeRun: false } scope && scope.Declares(fixture.GetType()))
        {
            fixture.Owners.Claim ??= scope.Run.CreateClaim(scope.Type, fixtures: [], isBeforeTest: false);
        }
    }

    private async Task RunStartAsync(bool needsOwnServers)
    {
        _isCallerStarting.Value = true;
        var caller = FindCaller();
        SetUpScope.Leave();
        var outcome = FixtureState.Failed;
        try
        {
            // A test may be the first to use the fixture, inside a transaction that migrations and seeds must not join.
            using var noTransaction = new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);
            var candidate = TestBedFactory.Create(definition, AssemblyRun, needsOwnServers);
            var attempt = new StartAttempt(definition.Fixture.GetType(), candidate.Identity)
            {
                Caller = caller,
                IsDeclaredApplication =
                    definition.Fixture is IFixtureWrapper and ({ Owners.IsSupplied: true } or { Owners.Claim: not null }),
            };
            if (AssemblyRun?.FailedStarts.Find(attempt) is { } earlier)
            {
                await ((IAsyncDisposable)candidate.TestBed.Services).DisposeAsync().ConfigureAwait(false);
                earlier.Throw();
            }

            await AttemptStartAsync(attempt, candidate, needsOwnServers).ConfigureAwait(false);
            outcome = FixtureState.Running;
        }
        finally
        {
            lock (_lock)
            {
                if (_state == FixtureState.Starting)
                {
                    _state = outcome;
                }
            }
        }
    }

    /// <inheritdoc cref="StartAttempt.Caller"/>
    private object? FindCaller()
    {
        if (definition.Fixture.Owners.IsSupplied)
        {
            return null;
        }

        return TestScope.Find(AssemblyRun) ?? (object?)SetUpScope.Current?.SetUp ?? AssemblyRun;
    }

    private async Task AttemptStartAsync(StartAttempt attempt, TestBedCandidate candidate, bool needsOwnServers)
    {
        try
        {
            var testBed = await StartServersAsync(candidate, needsOwnServers).ConfigureAwait(false);
            attempt.HasServers = true;
            await CreateDataAsync(testBed).ConfigureAwait(false);
            if (!testBed.Preparations.Serves(definition.Fixture))
            {
                await StartUnsharedAsync(testBed).ConfigureAwait(false);
            }
            else if (_hold is not null)
            {
                AssemblyRun!.SharedTestBeds.NoteReady(_hold);
            }

            AssemblyRun?.FailedStarts.NoteStarted(attempt);
        }
        catch (Exception e) when (!_stopping.IsCancellationRequested)
        {
            AssemblyRun?.FailedStarts.NoteFailed(attempt, e);
            throw;
        }
    }

    private async Task<TestBed> StartServersAsync(TestBedCandidate candidate, bool needsOwnServers)
    {
        if (AssemblyRun is null)
        {
            CheckWithoutAdapter(candidate.TestBed.Options);
        }
        else if (candidate.MayBeShared)
        {
            _hold = await TryTakeAsync(AssemblyRun, candidate.TestBed, candidate.Identity.Value).ConfigureAwait(false);
            if (_hold is not null)
            {
                return _hold.TestBed;
            }

            var next = TestBedFactory.Create(definition, AssemblyRun, needsOwnServers);
            return await StartServersAsync(next, needsOwnServers).ConfigureAwait(false);
        }

        await candidate.TestBed.StartOrDisposeAsync(_stopping.Token).ConfigureAwait(false);
        return candidate.TestBed;
    }

    /// <returns>Null when the topology that the pool has chosen was of no use, and is gone.</returns>
    private async Task<SharedTestBeds.Hold?> TryTakeAsync(AssemblyRun run, TestBed candidate, FixtureIdentity identity)
    {
        var isPooled = identity.IsHandedOver ? identity.Application is not null : candidate.Options is { PoolSize: > 1, SharesData: false };
        var claim = isPooled ? definition.Fixture.Owners.Claim : null;
        var hold = await run.SharedTestBeds.TryTakeAsync(candidate, identity, claim, _stopping.Token).ConfigureAwait(false);
        if (hold is null)
        {
            return null;
        }

        if (identity.IsHandedOver)
        {
            // Other classes need not wait for an application, whose startup fills no cache.
            run.SharedTestBeds.NoteReady(hold);
            return hold.IsFirst || await new ServerHandover(run, hold).TryTakeAsync(_stopping.Token).ConfigureAwait(false) ? hold : null;
        }

        var topology = hold.TestBed.Topology;
        if (!hold.IsFirst)
        {
            hold.TestBed.HasSeveralFixtures = true;
            run.WriteProgress($"[{topology.Name}] shared, runs in {topology.Workspace.Directory}");
        }
        else if (identity.Obstacle is { } obstacle)
        {
            run.WriteProgress($"[{topology.Name}] may not be shared: {obstacle}");
        }

        return hold;
    }

    private async Task StartUnsharedAsync(TestBed shared)
    {
        AssemblyRun!.WriteProgress($"[{shared.Topology.Name}] not shared: {definition.Name}.OnStartedAsync changes the fixture itself");
        Volatile.Write(ref _testBed, null);
        await AssemblyRun.SharedTestBeds.ReturnAsync(Interlocked.Exchange(ref _hold, null)!).ConfigureAwait(false);
        var testBed = TestBedFactory.Create(definition, AssemblyRun, needsOwnServers: true).TestBed;
        await testBed.StartOrDisposeAsync(_stopping.Token).ConfigureAwait(false);
        await CreateDataAsync(testBed).ConfigureAwait(false);
    }

    private void CheckWithoutAdapter(TestOptions options)
    {
        var assemblies = AssemblyAttributeCheck.FindTestAssemblies().Where(assembly => !AssemblyAttributeCheck.HasLateRun(assembly));
        AssemblyAttributeCheck.ThrowIfAttributeDisplaced(assemblies);
        AssemblyAttributeCheck.ThrowIfAttributeRequired(assemblies, options);
        if (AssemblyAttributeCheck.DescribeIneffectiveOption(options) is { } problem)
        {
            ConsoleLine.Write($"[{definition.Name}] {problem}");
        }
    }

    private async Task CreateDataAsync(TestBed testBed)
    {
        Volatile.Write(ref _testBed, testBed);

        // What a class creates may depend on its constructor or on what it overrides, so each class creates its own.
        var dataKey = definition.CreatesData ? definition.Fixture.GetType() : typeof(FixtureHost);
        if (definition.CreatesData || definition.GetBaselineApplication() is not null)
        {
            testBed.HasFixtureData = true;
        }

        try
        {
            var preparation = new Preparation(definition.Fixture, dataKey, token => PrepareAsync(testBed, token))
            {
                IsRecorded = definition.CreatesData && SharesServers,
                CanHaveOwnServers = () => CopyConflicts.Find(testBed.Topology.Plan.Spec) is null,
                Warn = testBed.WarnOnce,
            };
            await testBed.CreateDataAsync(preparation, _stopping.Token).ConfigureAwait(false);
        }
        catch
        {
            testBed.Topology.Workspace.Keep(definition.GetBaselineApplication() is null
                ? $"{definition.Name}.OnStartedAsync failed"
                : $"{definition.Name} could not create its data");
            await ReleaseAsync(mayHandOver: false).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private async Task PrepareAsync(TestBed testBed, CancellationToken cancellationToken)
    {
        _isCallerPreparing.Value = true;
        ResourceOwner.ForFixture().Enter();
        if (definition.GetBaselineApplication() is { } application)
        {
            await BaselineApplicationRun.RunAsync(application, testBed, cancellationToken).ConfigureAwait(false);
        }

        await definition.OnStartedAsync(cancellationToken).ConfigureAwait(false);
        await testBed.Topology.Parts.HeldFailurePoints.ConfirmAsync(owner: null, cancellationToken).ConfigureAwait(false);
    }

    private async Task ReleaseAsync(bool mayHandOver)
    {
        if (Interlocked.Exchange(ref _testBed, null) is not { } testBed)
        {
            return;
        }

        if (mayHandOver && TestScope.Find(AssemblyRun) is null && AssemblyRun is { HasEnded: false } && Handover is { CanBeKept: true })
        {
            testBed.Release(definition.Fixture);
            await AssemblyRun.SharedTestBeds.ReturnAsync(_hold!).ConfigureAwait(false);
            return;
        }

        // Only a shared topology has a next test that needs the cleanup.
        if (!SharesServers)
        {
            testBed.BeginStop();
        }

        if (TestScope.Find(AssemblyRun) is { } test)
        {
            await test.Leases.ReturnAsync(testBed).ConfigureAwait(false);
        }

        testBed.Release(definition.Fixture);
        if (_hold is null)
        {
            await testBed.DisposeAsync().ConfigureAwait(false);
        }
        else if (SharesServers)
        {
            await AssemblyRun!.SharedTestBeds.ReturnAsync(_hold).ConfigureAwait(false);
        }
        else
        {
            await AssemblyRun!.SharedTestBeds.StopAsync(_hold).ConfigureAwait(false);
        }
    }
}
