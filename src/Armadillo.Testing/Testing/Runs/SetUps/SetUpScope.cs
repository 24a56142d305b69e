using System.Collections.Concurrent;
using System.ComponentModel;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Runs;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Adapters;

/// <summary>
/// A test class or a group of classes, with the code that runs once before and after its tests. Only those tests see what that code
/// writes. An adapter creates all scopes before the run, and reports their phases. The methods block, and never throw.
/// </summary>
/// <remarks>
/// <para>
/// The data of each set-up is saved as a baseline of its own, and the servers switch to that baseline before each test of the class.
/// </para>
/// <para>
/// The library learns that a set-up uses the servers when the set-up reads an address from the fixture. It also recognizes a set-up that
/// uses an address of an assembly-wide fixture, or one that a collection fixture or a <c>[SetUpFixture]</c> has stored. The exceptions are
/// MSTest, an NUnit constructor or action attribute, and a fixture that a static initializer or a <c>Lazy&lt;T&gt;</c> has started.
/// </para>
/// <para>
/// Waiting tests continue when a set-up has not used the servers for <c>Tests:IdleTimeout</c>. Its tests fail if it then changes rows with
/// Npgsql. Under a runner that cannot hold other tests back, the reset of another test can remove the data. The class fails if its set-up
/// changes rows with Npgsql after that reset, or if the reset finds its writes on servers without an application.
/// </para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SetUpScope
{
    private static readonly AsyncLocal<Func<SetUpScope?>?> _finder = new();

    private readonly SetUpScope? _parent;
    private readonly SetUpDescription _description;

    /// <summary>The fixtures whose servers its code has asked for. It may have stored their addresses.</summary>
    private readonly ConcurrentDictionary<ITopologyFixture, bool> _used = new(ReferenceEqualityComparer.Instance);

    /// <summary>The fixtures whose servers it has had to itself.</summary>
    private readonly ConcurrentDictionary<ITopologyFixture, bool> _taken = new(ReferenceEqualityComparer.Instance);
    private readonly Lock _lock = new();
    private volatile Task? _firstTest;
    private int _endedChildCount;

    /// <summary>Creates the scope, in the phase of its set-up.</summary>
    /// <param name="run">The run.</param>
    /// <param name="parent">The scope around it; <see langword="null"/> for none.</param>
    /// <param name="description">Its code.</param>
    public SetUpScope(AssemblyRun run, SetUpScope? parent, SetUpDescription description)
    {
        ArgumentNullException.ThrowIfNull(run);
        ArgumentNullException.ThrowIfNull(description);
        Run = run;
        _parent = parent;
        _description = description;
        SetUp = run.SetUps.Create(description, parent?.SetUp);
        Access = SetUpAccess.WholeClass;
    }

    /// <summary>
    /// Finds the scope of the calling code where <see cref="Follow"/> cannot be called. Static, because a set-up method has no way to a
    /// service container. Default: none.
    /// </summary>
    public static Func<SetUpScope?>? DefaultFinder { get; set; }

    /// <summary>How long its code can have servers to itself. It can only be lowered. Default: as long as possible.</summary>
    public SetUpAccess Access
    {
        get => SetUp.Servers.Access;
        set
        {
            var longest = _description.IsClass ? SetUp.Servers.Access : Shorter(SetUp.Servers.Access, SetUpAccess.SetUpOnly);
            SetUp.Servers.Access = Shorter(longest, value);
        }
    }

    /// <summary>The innermost scope around the calling code, in any phase; null when there is none.</summary>
    internal static SetUpScope? Current => (_finder.Value ?? DefaultFinder)?.Invoke();

    internal AssemblyRun Run { get; }

    internal SetUp SetUp { get; }

    internal Type Type => _description.Type;

    internal bool IsPreparedForTests => _firstTest is { IsCompletedSuccessfully: true };

    internal bool IsClass => _description.IsClass;

    /// <summary>Whether each test of the class must wait for a worker, instead of running on the worker of the class.</summary>
    internal bool QueuesTests => IsClass && Access == SetUpAccess.SetUpOnly;

    /// <summary>Whether the adapter is sure to call <see cref="End"/>, also after a set-up that has failed.</summary>
    internal bool IsEndReported { get; init; } = true;

    internal bool IsWholeRun => _description.IsWholeRun;

    /// <summary>The fixtures whose addresses its code, or that of a scope around it, may have stored.</summary>
    internal IEnumerable<ITopologyFixture> KnownFixtures => _used.Keys.Concat(OuterFixtures);

    /// <summary>The fixtures whose addresses its code may have got from a scope around it.</summary>
    internal IEnumerable<ITopologyFixture> OuterFixtures =>
        Run.FindOwnedFixtures(_parent, Type.Assembly).Concat(_parent?.KnownFixtures ?? []);

    /// <summary>The fixtures that its tests use, even if they only know an address.</summary>
    internal IEnumerable<ITopologyFixture> TiedFixtures => _taken.Keys.Where(IsTied);

    /// <summary>Names the function that finds the scope of everything that the calling method runs from here on.</summary>
    public static void Follow(Func<SetUpScope?> find) => _finder.Value = find;

    /// <summary>
    /// Announces that code of its set-up or teardown is about to run. That code gets the servers whose addresses it may know, because
    /// nothing shows when it uses an address.
    /// </summary>
    public void BeginCode()
    {
        _parent?.EndSetUp();

        // Each test fails with the exception of a start.
        ((Task)Run.OwnFixtures.StartAsync(Type.Assembly)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
        if (!_description.IsWholeRun && SetUp.IsRunningCode)
        {
            Block(async () =>
            {
                List<ITopologyFixture> known = [.. _taken.Keys, .. OuterFixtures];
                await TakeAsync(known).ConfigureAwait(false);
                await AvoidLeftoverChecksAsync([.. known, .. _used.Keys]).ConfigureAwait(false);
            });
        }
    }

    /// <summary>
    /// Returns why all tests of the class will be skipped, if that shows before its set-up has run; otherwise <see langword="null"/>.
    /// </summary>
    /// <param name="fixtures">The running fixtures of the class.</param>
    public string? FindSkipReason(IEnumerable<ITopologyFixture> fixtures)
    {
        ArgumentNullException.ThrowIfNull(fixtures);
        List<TestBed> testBeds = [.. fixtures.Select(fixture => fixture.TestBed).OfType<TestBed>().Distinct()];
        string? reason = null;
        Block(async () => reason = await EarlyRequirements.FindSkipReasonAsync(Type, testBeds).ConfigureAwait(false));
        return reason;
    }

    /// <summary>Ends the set-up. Without this call, it ends when the first test begins.</summary>
    public void EndSetUp()
    {
        _parent?.EndSetUp();
        var isEndedByFirstTest = _firstTest is { IsCompleted: false };
        var mustLeaveServers = _description.IsClass && Access != SetUpAccess.WholeClass && SetUp.Servers.IsHoldingAny;
        if (!isEndedByFirstTest && (SetUp.Phase == SetUpPhase.SettingUp || mustLeaveServers))
        {
            Block(SetUp.Servers.EndSetUpAsync);
        }
    }

    /// <summary>Notes that its last test has ended.</summary>
    public void BeginTearDown()
    {
        if (SetUp.Phase < SetUpPhase.TearingDown)
        {
            EndSetUp();
            SetUp.Phase = SetUpPhase.TearingDown;
        }
    }

    /// <summary>Ends the scope after its teardown, and lets others have the servers. A second call does nothing.</summary>
    public void End()
    {
        if (SetUp.Phase == SetUpPhase.Ended)
        {
            return;
        }

        Run.FailedStarts.EndSetUp(SetUp, SetUp.HasBegunTest);
        WarnIfSetUpLackedData();
        Block(SetUp.Servers.EndAsync);
        Run.ReusedApplications.Release(this);
    }

    /// <summary>Notes that one of the test methods or classes in it has ended. After the last one, the teardown begins.</summary>
    internal void EndChild()
    {
        if (Interlocked.Increment(ref _endedChildCount) == _description.ChildCount)
        {
            BeginTearDown();
            if (_description.HasCode)
            {
                BeginCode();
            }
        }
    }

    /// <summary>Makes everything that the calling method runs from here on belong to no scope.</summary>
    internal static void Leave() => _finder.Value = static () => null;

    /// <summary>Runs work of the library, whose calls into the user's code belong to no scope.</summary>
    internal static Task RunOutsideAsync(Func<Task> workAsync) => Task.Run(() =>
    {
        Leave();
        ApplicationThreads.Leave();
        LibraryWork.Enter();
        return workAsync();
    });

    /// <summary>Returns whether its teardown, or that of a scope around it, may still run during the tests of another scope.</summary>
    internal bool MayTearDownDuring(SetUpScope? other)
    {
        if (IsWholeRun || other?.SetUp.Chain.Contains(SetUp) is true)
        {
            return false;
        }

        var isPending = SetUp.Phase != SetUpPhase.Ended && (IsClass || _description.HasCode);
        return isPending || _parent?.MayTearDownDuring(other) is true;
    }

    /// <summary>Makes its code a visitor of a topology. The caller is not a test.</summary>
    /// <returns>False for code that may be working for a test, such as an application that the set-up has started.</returns>
    internal bool TryVisit(Topology topology)
    {
        if (SetUp.IsRunningCode)
        {
            SetUp.Visit(topology);
            return true;
        }

        if (IsEndReported || SetUp.IsSequential || LibraryWork.IsCurrent || TestScope.HasStartedCaller)
        {
            return false;
        }

        // MSTest reports neither the beginning nor the end of a teardown.
        var end = Deadline.After(CheckedTestPause.GetTimeLimit(topology), topology.Parts.Services.Time);
        topology.Parts.Use.Visitors.Add(new object(), $"the teardown of {SetUp.Name}", () => !end.HasPassed);
        return true;
    }

    /// <summary>Returns whether the framework creates a fixture of this type for the scope.</summary>
    internal bool Declares(Type fixtureType) => _description.FixtureTypes.Contains(fixtureType);

    /// <summary>Notes that a fixture which its code has created has given out an address, perhaps to an application in it.</summary>
    internal void NoteOwnAddress(ITopologyFixture fixture) => _used.TryAdd(fixture, true);

    /// <summary>Notes that its code has asked for the servers of a fixture, and may store their addresses.</summary>
    internal void NoteUse(ITopologyFixture fixture, TestBed testBed)
    {
        _used[fixture] = true;
        SetUp.NoteUse(testBed);
    }

    /// <summary>Returns whether tests outside of the scope could see what its code writes to the servers of a fixture.</summary>
    internal bool MustIsolate(ITopologyFixture fixture, TestBed testBed) =>
        !_description.IsWholeRun && !fixture.IsPrivateTo(this) && !testBed.IsDisposed && SetUpData.Of(testBed).IsReset(testBed);

    /// <summary>Waits until its code has the servers of a fixture to itself.</summary>
    internal async Task OpenAsync(ITopologyFixture fixture, TestBed testBed)
    {
        _taken[fixture] = true;
        await SetUp.OnceCalls.WaitIfBesideAsync().ConfigureAwait(false);
        if (SetUp.Servers.Find(testBed) is not { IsOpen: true })
        {
            await RunOutsideAsync(() => SetUp.Servers.OpenAsync([testBed])).ConfigureAwait(false);
        }

        SetUp.Servers.Find(testBed)?.HasGivenAddress = true;
    }

    /// <summary>Gives its tests the data of work that runs once for the topology.</summary>
    internal async Task<object?> RunOnceAsync(ITopologyFixture fixture, TestBed testBed, OnceCall call)
    {
        _taken[fixture] = true;
        NoteUse(fixture, testBed);
        Follow(() => this);
        try
        {
            return await SetUp.OnceCalls.RunAsync(testBed, call).ConfigureAwait(false);
        }
        catch when (!IsEndReported)
        {
            // Other classes would wait for a first test that never comes.
            await RunOutsideAsync(SetUp.Servers.CloseAsync).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Ends the set-up for a test.</summary>
    internal Task PrepareTestAsync()
    {
        lock (_lock)
        {
            return _firstTest ??= Task.Run(async () =>
            {
                _parent?.EndSetUp();
                await RunOutsideAsync(SetUp.Servers.EndSetUpAsync).ConfigureAwait(false);
            });
        }
    }

    /// <summary>Gives its code the servers of those fixtures that tests outside of the scope use too.</summary>
    internal async Task TakeAsync(List<ITopologyFixture> fixtures)
    {
        var testBeds = new List<TestBed>();
        foreach (var fixture in fixtures)
        {
            if (fixture.TestBed is { } testBed && MustIsolate(fixture, testBed))
            {
                _taken[fixture] = true;
                testBeds.Add(testBed);
            }
        }

        // Code that asks for servers which cannot be used gets the exception then, and so does each test.
        await SetUp.Servers.OpenAsync(testBeds).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static SetUpAccess Shorter(SetUpAccess first, SetUpAccess second) => first > second ? first : second;

    private static void Block(Func<Task> workAsync) => RunOutsideAsync(workAsync).GetAwaiter().GetResult();

    /// <summary>Waits only before the code begins, because running code may hold a lock of the user that a test needs.</summary>
    private async Task AvoidLeftoverChecksAsync(List<ITopologyFixture> fixtures)
    {
        var testBeds = fixtures.Where(fixture => fixture.IsRunning).Select(fixture => fixture.TestBed).OfType<TestBed>().Distinct()
            .Where(testBed => !testBed.IsDisposed && Leftovers.AreChecked(testBed)).OrderBy(testBed => testBed.Order).ToList();
        foreach (var testBed in testBeds.FindAll(testBed => Access != SetUpAccess.None && !SetUpData.Of(testBed).IsReset(testBed)))
        {
            await SetUp.Servers.CheckedTestPause.BeginIfPossibleAsync(testBed).ConfigureAwait(false);
        }

        testBeds.ForEach(testBed => SetUp.Visit(testBed.Topology));
    }

    /// <summary>A class whose set-up has failed runs no test whose output could name the cause.</summary>
    private void WarnIfSetUpLackedData()
    {
        if (!_description.IsClass || _firstTest is not null)
        {
            return;
        }

        foreach (var testBed in _taken.Keys.Select(fixture => fixture.TestBed).OfType<TestBed>().Distinct())
        {
            if (!testBed.IsDisposed && SetUpDoubts.ExplainFailedSetUp(testBed, SetUp) is { } cause)
            {
                Run.Warn($"[{testBed.Topology.Name}] warning: no test of {SetUp.Name} ran. {cause}");
            }
        }
    }

    /// <summary>Returns whether the tests must have a fixture, because the set-up has asked for it or has data there.</summary>
    private bool IsTied(ITopologyFixture fixture) => fixture is { NeedsLease: true, TestBed: { } testBed }
        && (_used.ContainsKey(fixture) || SetUp.Servers.Find(testBed) is { HasProvenWrites: true });
}
