using System.Diagnostics.CodeAnalysis;
using System.Transactions;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.ForeignServers;
using Armadillo.Testing.Ownership;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.TestBeds;
using Armadillo.Testing.TestLifetime.SetUps;

namespace Armadillo.Testing.Fixtures;

/// <summary>The states of a fixture, in their order. A fixture may skip any state.</summary>
internal enum FixtureState
{
    Created,

    /// <summary>The servers are starting, or <c>OnStartedAsync</c> is running.</summary>
    Starting,

    Running,

    /// <summary>The start has failed. Every use throws its exception.</summary>
    Failed,

    Stopped,
}

/// <summary>Tracks the state of one fixture, and starts and stops the fixture once. No getter has an effect.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A token source without a timer holds nothing that must be released.")]
internal sealed class FixtureHost(FixtureDefinition definition)
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly AsyncLocal<bool> _isCallerStarting = new();
    private volatile FixtureState _state;
    private Task _start = Task.CompletedTask;

    public FixtureState State => _state;

    /// <summary>The run that the fixture belongs to; null without an adapter.</summary>
    public AssemblyRun? AssemblyRun { get; private set; }

    /// <summary>Null until the servers run, and again when they have been released.</summary>
    public TestBed? TestBed => Servers.TestBed;

    public FixtureServers Servers { get; } = new(definition);

    /// <summary>Whether the calling code belongs to the start, as <c>Configure</c> and <c>OnStartedAsync</c> do.</summary>
    public bool IsCallerStarting => _isCallerStarting.Value;

    /// <summary>Whether the calling code belongs to the start, creates the data of a fresh topology, or resets the fixture.</summary>
    public bool IsCallerPreparing => IsCallerStarting || Servers.IsCallerPreparing;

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

            if (_state == FixtureState.Created)
            {
                UnstartedFixtures.Add(this, new UnstartedFixture(definition.Name, ListProducts, definition.GetAllowedServers));
            }

            // MSTest calls the set-up of a class outside of the run.
            AssemblyRun = AssemblyRun.Current ?? SetUpScope.Current?.Run;
            if (AssemblyRun is null)
            {
                EarlyFixtures.Add(definition.Fixture, Register);
            }
            else
            {
                AssemblyRun.Add(definition.Fixture);
                if (_state != FixtureState.Created)
                {
                    AssemblyRun.StartedFixtures.NoteEarlyStart(definition.Fixture);
                }
            }
        }
    }

    /// <summary>Begins the start unless it has begun, and returns its task.</summary>
    /// <param name="needsOwnServers">
    /// Whether code outside of tests relies on the servers, so that equal fixtures must not share them.
    /// </param>
    /// <param name="blocksCaller">Whether the caller will wait for the task synchronously.</param>
    public Task StartAsync(bool needsOwnServers, bool blocksCaller = false)
    {
        lock (_lock)
        {
            Register();
            if (_state == FixtureState.Created)
            {
                NoteCallingClass(mayAwait: !blocksCaller);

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

        UnstartedFixtures.Remove(this);
        AssemblyRun?.Remove(definition.Fixture);
        if (!_start.IsCompleted)
        {
            await _stopping.CancelAsync().ConfigureAwait(false);
        }

        // The callers of the start have got its exception.
        await _start.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Servers.ReleaseAsync(mayHandOver: true).ConfigureAwait(false);
    }

    private IEnumerable<ServerAddressing> ListProducts() =>
        definition.ListKnownSpecs().Select(spec => spec?.CreateProtocol()?.Addressing).OfType<ServerAddressing>();

    /// <summary>A class fixture with an application may start before the adapter asks for it, to create a client.</summary>
    private void NoteCallingClass(bool mayAwait)
    {
        var fixture = definition.Fixture;
        if (fixture.HasApplication && SetUpScope.Current is { IsWholeRun: false } scope && scope.Declares(fixture.GetType()))
        {
            // The set-up may wait for the start synchronously, on one of a fixed number of threads.
            var blocksWorker = scope.Access == SetUpAccess.None || scope.QueuesTests;
            fixture.Owners.Class ??= scope.Run.DescribeClass(
                scope.Type, fixtures: [], isBeforeTest: false, blocksWorker, mayAwait && !scope.QueuesTests);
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
            await Servers.StartAsync(needsOwnServers, caller, _stopping.Token).ConfigureAwait(false);
            outcome = FixtureState.Running;
        }
        finally
        {
            UnstartedFixtures.Remove(this);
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
}
