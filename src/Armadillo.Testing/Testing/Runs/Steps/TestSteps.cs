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
internal static class TestSteps
{
    private static readonly TestStep _none = new NoStep();

    /// <summary>Creates the steps of a lease. Each has the same place in every lease, so one that does not apply leaves a gap.</summary>
    public static TestStep[] Create(TopologyLease lease)
    {
        var (testBed, topology, test, cleanup) = (lease.TestBed, lease.Topology, lease.Test, lease.Cleanup);
        var (services, options, scope, isShared) = (testBed.Services, testBed.Options, lease.Scope, lease.IsShared);
        var setUps = lease.SetUp?.Chain ?? [];
        return
        [
            new TestMark(testBed, topology, test, isShared),
            new FailureReport(lease),
            new SetUpDataCheck(lease),
            IfAlone(new HeldPointsOff(topology.Parts.HeldFailurePoints, setUps, test, cleanup)),
            options.WaitUntilQuiet ? IfAlone(new QuietServers(services, test)) : _none,
            IfAlone(new KitStateCapture(testBed, test)),
            new UsageGrowth(testBed, topology, test, isShared),
            new ServerWarnings(topology, options, test),
            new CrashFailure(testBed, topology, test, cleanup, isShared),
            new FaultResults(testBed, topology.Parts.Faults, test, cleanup, isShared),
            lease.ChangedRows.CompareServers,
            new FailureHint(lease),
            new ForeignServerResults(topology, services, test),
            new ApplicationCrashes(topology),
            new Leftovers(lease),
            IfAlone(new LeaderState(testBed, topology, test, cleanup)),
            scope?.Startups.CreateCheck(lease, scope) ?? _none,
            IfAlone(new FixtureReset(lease)),
            new BaselineReset(lease),
            scope?.SavedAddresses.CreateCheck(lease) ?? _none,
            lease.ChangedRows.ReadServers,
            lease.EndedConnections,
            testBed.SharesData ? _none : IfAlone(new RequestsOfTest(topology, test)),
            IfAlone(new ClientState(topology)),
            lease.MainDatabaseCheck,
            new TestResources(lease),
            lease.ChangedRows.CompareResources,
            IfAlone(new ServersWithoutKit(lease)),
            IfAlone(new ServerState(lease)),
            IfAlone(new FailurePointResults(topology, test, cleanup)),
            new RequestPointResults(lease),
            new HeldPointsOn(testBed, topology, setUps, test, isShared),
        ];

        TestStep IfAlone(TestStep step) => isShared ? _none : step;
    }

    /// <summary>Begins the steps. After an exception, <see cref="EndAsync"/> ends those that have begun.</summary>
    public static async Task BeginAsync(IReadOnlyList<TopologyLease> leases)
    {
        for (var index = 0; index < CountSteps(leases); index++)
        {
            foreach (var lease in leases)
            {
                lease.BegunStepCount = index + 1;
                if (lease.HasTest || lease.Steps[index] is RestoringStep)
                {
                    await lease.Steps[index].BeginAsync().ConfigureAwait(false);
                }
            }
        }
    }

    /// <summary>Lets the steps look at the servers as the test has left them. Never throws.</summary>
    public static async Task ExamineAsync(IReadOnlyList<TopologyLease> leases, TestEnd end)
    {
        foreach (var step in ListBegunFromBottom(leases))
        {
            await end.Problems.TryAsync(() => step.ExamineAsync(end)).ConfigureAwait(false);
        }
    }

    /// <summary>Ends the steps. Never throws.</summary>
    public static async Task EndAsync(IReadOnlyList<TopologyLease> leases, TestEnd end)
    {
        foreach (var step in ListBegunFromBottom(leases))
        {
            await end.Problems.TryAsync(() => step.EndAsync(end)).ConfigureAwait(false);
        }
    }

    /// <summary>Runs the steps that restore state, and lets the test go on.</summary>
    public static async Task RestoreAsync(TopologyLease lease, TestEnd end)
    {
        foreach (var step in ListBegunFromBottom([lease]).OfType<RestoringStep>())
        {
            await step.RestoreAsync(end).ConfigureAwait(false);
        }
    }

    /// <summary>Runs the cleanup that a crash has prevented at the end of the test.</summary>
    public static async Task ResumeCleanupAsync(TopologyLease lease, TestEnd end)
    {
        // The failure points of a set-up stay off until the next test.
        foreach (var step in ListBegunFromBottom([lease]).Where(step => step is not HeldPointsOff))
        {
            if (step is RestoringStep restoring)
            {
                await restoring.RestoreAsync(end).ConfigureAwait(false);
            }
            else if (step is TestResources resources)
            {
                await resources.EndAsync(end).ConfigureAwait(false);
            }
        }
    }

    private static int CountSteps(IReadOnlyList<TopologyLease> leases) => leases.Count == 0 ? 0 : leases[0].Steps.Count;

    private static IEnumerable<TestStep> ListBegunFromBottom(IReadOnlyList<TopologyLease> leases)
    {
        for (var index = CountSteps(leases) - 1; index >= 0; index--)
        {
            foreach (var lease in leases.Reverse())
            {
                if (index < lease.BegunStepCount)
                {
                    yield return lease.Steps[index];
                }
            }
        }
    }

    private sealed class NoStep : TestStep;
}
