using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Runs;

/// <summary>
/// The lifetime of a test on a topology, however the test has reached the fixture. Steps begin from the top and end from the bottom:
/// first faults are healed, then what the test owns is removed, then the servers are reset, and then the test is judged.
/// </summary>
/// <remarks>
/// <para>
/// With several topologies, each step runs on all of them before the next one does, so every report knows every failure.
/// </para>
/// <para>
/// Every step ends even if another has failed, but after a crash or a failed cleanup the steps skip their remaining work on the servers.
/// </para>
/// </remarks>
internal sealed class TestSteps
{
    private static readonly TestStep _none = new NoStep();

    /// <summary>Each step has the same place in every list, so one that does not apply leaves a gap.</summary>
    private readonly TestStep[] _all;
    private readonly bool _isForTest;
    private int _begunCount;

    /// <param name="request">The test bed, and how the test uses it.</param>
    /// <param name="topology">The topology that the test bed has for this test.</param>
    /// <param name="test">The name and the output of the test.</param>
    /// <param name="cleanup">The time limit and the state of the cleanup.</param>
    /// <param name="scope">Null without an adapter.</param>
    /// <param name="arguments">Null when the test class has been created already.</param>
    public TestSteps(
        LeaseRequest request, Topology topology, LeasedTest test, StepCleanup cleanup, TestScope? scope, TestServices? arguments)
    {
        var (testBed, isShared) = request;
        var (services, options) = (testBed.Services, testBed.Options);
        var ofClass = scope?.Leases.SetUp;
        var setUps = ofClass?.Chain ?? [];
        _isForTest = test.IsReal;
        Resources = new TestResources(testBed, topology, test, cleanup, request.IsIsolated) { Arguments = arguments };
        Reset = new BaselineReset(testBed, topology, test, cleanup);
        Leftovers = new Leftovers(testBed, topology, test, cleanup, isShared);
        MainDatabaseCheck = new MainDatabaseCheck(testBed, topology, test, cleanup, request.IsIsolated);
        var rows = new ChangedRows(testBed, topology, Resources, test, cleanup, isShared);
        var endedConnections = new EndedConnections(topology, testBed.Disconnections, test, isShared);
        _all =
        [
            new TestMark(testBed, topology, test, isShared),
            new FailureReport(testBed, topology, rows, test, cleanup, isShared),
            new FailurePause(testBed, topology, rows, test),
            new SetUpDataCheck(testBed, topology, ofClass, test),
            IfAlone(new HeldPointsOff(topology.Parts.HeldFailurePoints, setUps, test, cleanup)),
            IfAlone(options.WaitUntilQuiet ? new QuietServers(services, test) : null),
            IfAlone(new KitStateCapture(testBed, test)),
            new UsageGrowth(testBed, topology, test, isShared),
            new ServerWarnings(topology, options, test),
            new CrashFailure(testBed, topology, test, cleanup, isShared),
            new FaultResults(testBed, topology.Parts.Faults, test, cleanup, isShared),
            rows.CompareServers,
            new FailureHint(testBed, topology, endedConnections, test, cleanup, isShared)
            {
                SetUp = ofClass,
                IsIsolated = request.IsIsolated,
            },
            new ForeignServerResults(topology, services, test),
            new ApplicationCrashes(topology),
            Leftovers,
            IfAlone(new LeaderState(testBed, topology, test, cleanup)),
            IfAlone(scope?.Startups.CreateCheck(testBed, topology, scope, cleanup)),
            IfAlone(new FixtureReset(testBed, topology, scope)),
            IfAlone(Reset),
            request.IsPrecaution ? scope!.SavedAddresses.CreateCheck(testBed, topology, test, cleanup, isShared) : _none,
            rows.ReadServers,
            endedConnections,
            IfAlone(testBed.SharesData ? null : new RequestsOfTest(topology, test)),
            IfAlone(new ClientState(topology)),
            MainDatabaseCheck,
            Resources,
            rows.CompareResources,
            IfAlone(new ServersWithoutKit(testBed, topology, test, cleanup)),
            IfAlone(new ServerState(testBed, topology, test, cleanup)),
            IfAlone(new FailurePointResults(topology, test, cleanup)),
            new RequestPointResults(topology, testBed.Baselines, test, cleanup, isShared),
            new HeldPointsOn(testBed, topology, setUps, test, isShared),
        ];

        TestStep IfAlone(TestStep? step) => isShared ? _none : step ?? _none;
    }

    public TestResources Resources { get; }

    /// <summary>It runs only for a test that has the topology to itself.</summary>
    public BaselineReset Reset { get; }

    public Leftovers Leftovers { get; }

    public MainDatabaseCheck MainDatabaseCheck { get; }

    public bool HasAnyBegun => _begunCount > 0;

    public bool HaveAllBegun => _begunCount == _all.Length;

    /// <summary>Begins the steps on all topologies. After an exception, <see cref="EndAsync"/> ends those that have begun.</summary>
    public static async Task BeginAsync(IReadOnlyList<TestSteps> lists)
    {
        for (var index = 0; index < CountSteps(lists); index++)
        {
            foreach (var list in lists)
            {
                list._begunCount = index + 1;
                if (list._isForTest || list._all[index] is RestoringStep)
                {
                    await list._all[index].BeginAsync().ConfigureAwait(false);
                }
            }
        }
    }

    /// <summary>Lets the steps look at the servers as the test has left them. Never throws.</summary>
    public static async Task ExamineAsync(IReadOnlyList<TestSteps> lists, TestEnd end)
    {
        foreach (var step in ListBegunFromBottom(lists))
        {
            await end.Problems.TryAsync(() => step.ExamineAsync(end)).ConfigureAwait(false);
        }
    }

    /// <summary>Ends the steps. Never throws.</summary>
    public static async Task EndAsync(IReadOnlyList<TestSteps> lists, TestEnd end)
    {
        foreach (var step in ListBegunFromBottom(lists))
        {
            await end.Problems.TryAsync(() => step.EndAsync(end)).ConfigureAwait(false);
        }
    }

    /// <summary>Runs the steps that restore state, and lets the test go on.</summary>
    public async Task RestoreAsync(TestEnd end)
    {
        foreach (var step in ListBegunFromBottom([this]).OfType<RestoringStep>())
        {
            await step.RestoreAsync(end).ConfigureAwait(false);
        }
    }

    /// <summary>Runs the cleanup that a crash has prevented at the end of the test.</summary>
    public async Task ResumeCleanupAsync(TestEnd end)
    {
        // The failure points of a set-up stay off until the next test.
        foreach (var step in ListBegunFromBottom([this]).Where(step => step is not HeldPointsOff))
        {
            if (step is RestoringStep restoring)
            {
                await restoring.RestoreAsync(end).ConfigureAwait(false);
            }
            else if (step == Resources)
            {
                await Resources.EndAsync(end).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Makes the cleanup keep what a set-up has saved since the steps began.</summary>
    public async Task FollowBaselineAsync()
    {
        foreach (var step in _all.Where(step => step == Leftovers || step == Reset))
        {
            await step.BeginAsync().ConfigureAwait(false);
        }
    }

    private static int CountSteps(IReadOnlyList<TestSteps> lists) => lists.Count == 0 ? 0 : lists[0]._all.Length;

    private static IEnumerable<TestStep> ListBegunFromBottom(IReadOnlyList<TestSteps> lists)
    {
        for (var index = CountSteps(lists) - 1; index >= 0; index--)
        {
            foreach (var list in lists.Reverse())
            {
                if (index < list._begunCount)
                {
                    yield return list._all[index];
                }
            }
        }
    }

    private sealed class NoStep : TestStep;
}
