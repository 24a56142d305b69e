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
    public static TestStep[] Create(TopologyLease lease) =>
    [
        new TestMark(lease),
        new FailureReport(lease),
        new SetUpDataCheck(lease),
        new HeldPointsOff(lease),
        new QuietServers(lease),
        new KitStateCapture(lease),
        new UsageGrowth(lease),
        new ServerWarnings(lease),
        new CrashFailure(lease),
        new FaultResults(lease),
        lease.ChangedRows.CompareServers,
        new FailureHint(lease),
        new ForeignServerResults(lease),
        new ApplicationCrashes(lease),
        new Leftovers(lease),
        new LeaderState(lease),
        lease.Scope?.Startups.CreateCheck(lease, lease.Scope) ?? new NoStep(),
        new FixtureReset(lease),
        new BaselineReset(lease),
        lease.Scope?.SavedAddresses.CreateCheck(lease) ?? new NoStep(),
        lease.ChangedRows.ReadServers,
        lease.EndedConnections,
        new RequestsOfTest(lease),
        new ClientState(lease),
        lease.MainDatabaseCheck,
        new TestResources(lease),
        lease.ChangedRows.CompareResources,
        new ServersWithoutKit(lease),
        new ServerState(lease),
        new FailurePointResults(lease),
        new RequestPointResults(lease),
        new HeldPointsOn(lease),
    ];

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
