using System.Diagnostics.CodeAnalysis;
using System.Transactions;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Ownership;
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

    /// <summary>Where the topology must be returned; null when it belongs to this fixture alone.</summary>
    private SharedTestBeds? _sharedTestBeds;

    /// <summary>Decides which fixture may get the topology after this one; null when none may.</summary>
    private FixtureIdentity? _handoverIdentity;

    public FixtureState State => _state;

    /// <summary>The run that the fixture belongs to; null without an adapter.</summary>
    public AssemblyRun? AssemblyRun { get; private set; }

    /// <summary>Null until the servers run, and again when they have been released.</summary>
    public TestBed? TestBed => Volatile.Read(ref _testBed);

    /// <summary>Whether equal fixtures may use the same servers.</summary>
    public bool SharesServers => _sharedTestBeds is not null;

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
            _state = FixtureState.Stopped;
        }

        AssemblyRun?.Remove(definition.Fixture);
        if (!_start.IsCompleted)
        {
            await _stopping.CancelAsync().ConfigureAwait(false);
        }

        // The callers of the start have got its exception.
        await _start.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ReleaseAsync().ConfigureAwait(false);
    }

    private async Task RunStartAsync(bool needsOwnServers)
    {
        _isCallerStarting.Value = true;
        SetUpScope.Leave();
        var outcome = FixtureState.Failed;
        try
        {
            // A test may be the first to use the fixture, inside a transaction that migrations and seeds must not join.
            using var noTransaction = new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);
            var testBed = await StartServersAsync(needsOwnServers).ConfigureAwait(false);
            await CreateDataAsync(testBed).ConfigureAwait(false);
            if (!testBed.Preparations.Serves(definition.Fixture))
            {
                await StartUnsharedAsync(testBed).ConfigureAwait(false);
            }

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

    private async Task<TestBed> StartServersAsync(bool needsOwnServers)
    {
        var (candidate, identity) = TestBedFactory.Create(definition, AssemblyRun, needsOwnServers);
        if (AssemblyRun is null)
        {
            CheckWithoutAdapter(candidate.Options);
        }
        else if (identity is { IsHandedOver: true })
        {
            _handoverIdentity = identity;
            if (await ServerHandover.TakeAsync(AssemblyRun.SharedTestBeds, identity, _stopping.Token).ConfigureAwait(false) is { } kept)
            {
                await ((IAsyncDisposable)candidate.Services).DisposeAsync().ConfigureAwait(false);
                AssemblyRun.WriteProgress($"[{kept.Topology.Name}] taken over from an earlier fixture");
                return kept;
            }
        }
        else if (identity is not null)
        {
            _sharedTestBeds = AssemblyRun.SharedTestBeds;
            return await _sharedTestBeds.TakeAsync(candidate, identity, AssemblyRun.WriteProgress, _stopping.Token).ConfigureAwait(false);
        }

        await candidate.StartOrDisposeAsync(_stopping.Token).ConfigureAwait(false);
        return candidate;
    }

    private async Task StartUnsharedAsync(TestBed shared)
    {
        AssemblyRun!.WriteProgress($"[{shared.Topology.Name}] not shared: {definition.Name}.OnStartedAsync changes the fixture itself");
        Volatile.Write(ref _testBed, null);
        _sharedTestBeds = null;
        await AssemblyRun.SharedTestBeds.ReturnAsync(shared).ConfigureAwait(false);
        var (testBed, _) = TestBedFactory.Create(definition, AssemblyRun, needsOwnServers: true);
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
            };
            await testBed.CreateDataAsync(preparation, _stopping.Token).ConfigureAwait(false);
        }
        catch
        {
            testBed.Topology.Workspace.Keep(definition.GetBaselineApplication() is null
                ? $"{definition.Name}.OnStartedAsync failed"
                : $"{definition.Name} could not create its data");
            await ReleaseAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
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

    private async Task ReleaseAsync()
    {
        if (Interlocked.Exchange(ref _testBed, null) is not { } testBed)
        {
            return;
        }

        if (_handoverIdentity is not null && TestScope.Find(AssemblyRun) is null && ServerHandover.CanBeKept(testBed)
            && AssemblyRun is { HasEnded: false })
        {
            testBed.Release(definition.Fixture);
            AssemblyRun.SharedTestBeds.Keep(testBed, _handoverIdentity);
            return;
        }

        // Only a shared topology has a next test that needs the cleanup.
        if (_sharedTestBeds is null)
        {
            testBed.BeginStop();
        }

        if (TestScope.Find(AssemblyRun) is { } test)
        {
            await test.Leases.ReturnAsync(testBed).ConfigureAwait(false);
        }

        testBed.Release(definition.Fixture);
        if (_sharedTestBeds is null)
        {
            await testBed.DisposeAsync().ConfigureAwait(false);
        }
        else
        {
            await _sharedTestBeds.ReturnAsync(testBed).ConfigureAwait(false);
        }
    }
}
