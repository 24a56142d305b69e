using Armadillo.Testing.Baselines;
using Armadillo.Testing.Idle;
using Armadillo.Testing.Links;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps;

/// <summary>The time in which one sweep watches the connections. It resets, waits for an idle system, and judges the result then.</summary>
internal sealed class SweepSession : IAsyncDisposable
{
    /// <summary>An invariant that writes would otherwise be checked forever.</summary>
    private const int MaxChecks = 3;

    private readonly TopologyLinks _links;
    private int _consumerCount;

    private SweepSession(SweepHost host, TopologyLinks links, SweepSubject subject)
    {
        (Host, _links, Application) = (host, links, subject.Application);
        Clients = new WireClients(host.Topology, subject.Application);
        Locks = new LockWaits(host.Topology, host.Timing);
        Wire = new WireDriver(links, Clients, Locks.Servers) { AllowsOvertaking = subject.Actions.Count > 1 };
        Actions = new SweepActions(host, subject.Actions, needsBodies: subject.Rules is not null);
        Data = new ServerData(host, Coverage);
        Verdict = subject.Rules is null
            ? null
            : new DerivedVerdict(host, Data, Coverage, subject.Rules, Clients.GetGroup, Housekeeping.Resembles);
    }

    public SweepHost Host { get; }

    /// <summary>The application that crashes or loses responses; null for the test process.</summary>
    public Instance? Application { get; }

    public WireClients Clients { get; }

    public LockWaits Locks { get; }

    public WireDriver Wire { get; }

    public SweepActions Actions { get; }

    public ServerData Data { get; }

    /// <summary>Null when only the test's invariant decides.</summary>
    public DerivedVerdict? Verdict { get; }

    public SweepCoverage Coverage { get; } = new();

    /// <summary>Other threads may read it once <see cref="LearnHousekeepingAsync"/> has returned, because it no longer changes.</summary>
    public Housekeeping Housekeeping => Wire.Activity.Housekeeping;

    public long EffectCount => Wire.Invoke(() => Wire.Activity.EffectCount);

    /// <summary>The scheduler that is told of checks; null between two runs.</summary>
    public Scheduler? Scheduler { get; set; }

    /// <exception cref="InvalidOperationException">The fixture does not observe its connections.</exception>
    public static async Task<SweepSession> BeginAsync(SweepHost host, SweepSubject subject)
    {
        var topology = host.Topology;
        topology.Parts.Use.ThrowIfShared("A sweep");
        if (!topology.Plan.Spec.ObservesConnections || topology.Parts.Links is not { } links)
        {
            throw new InvalidOperationException(
                $"The connections of topology '{topology.Name}' are not observed. {host.AdviceOnObserving}");
        }

        var session = new SweepSession(host, links, subject);
        foreach (var server in topology.Instances.Where(LacksReset))
        {
            session.Coverage.AddGap(
                $"the data of {server.Name}, which has no Reset callback, so each run finds what the runs before have left");
        }

        await links.SetGateAsync(session.Wire).ConfigureAwait(false);
        return session;
    }

    /// <summary>Resets the servers, creates what the actions need, and forgets the run before.</summary>
    public async Task PrepareAsync()
    {
        await Host.PrepareAsync().ConfigureAwait(false);
        if (Verdict is not null)
        {
            await Verdict.ReadStartAsync().ConfigureAwait(false);
        }

        Actions.Clear();
        Wire.Invoke(Wire.Log.Clear);
    }

    /// <summary>Watches the system while it has no work.</summary>
    public async Task LearnHousekeepingAsync()
    {
        // Until the housekeeping is known, its effects would keep the connections from being idle.
        await WaitUntilIdleAsync(new SilentProbe()).ConfigureAwait(false);
        Wire.Invoke(() => Wire.Activity.IsLearning = true);
        await Task.Delay(Host.Timing.Learning, TimeProvider.System, Host.CancellationToken).ConfigureAwait(false);
        _consumerCount = Wire.Invoke(() =>
        {
            Wire.Activity.IsLearning = false;
            return Wire.Connections.Sum(connection => connection.ConsumerCount);
        });
    }

    public async Task WaitUntilIdleAsync()
    {
        var probe = new WireProbe(Wire, _consumerCount, Host.Timing);
        await WaitUntilIdleAsync(probe).ConfigureAwait(false);
        Coverage.AddTimerDecisions(probe.GivenUp.Select(reason => $"the system counted as idle, although {reason}"));
    }

    /// <summary>Checks the result on an idle system. It counts as correct only if nothing has happened since the system was idle.</summary>
    /// <param name="recoveryTimeout">How long a wrong result is checked again.</param>
    /// <returns>What is wrong; null for nothing.</returns>
    public async Task<Exception?> JudgeAsync(TimeSpan recoveryTimeout)
    {
        for (var checks = 1; ; checks++)
        {
            await WaitUntilIdleAsync().ConfigureAwait(false);
            var effectCount = EffectCount;
            var failure = await Host.WaitForInvariantAsync(recoveryTimeout, CheckAsync).ConfigureAwait(false);
            if (failure is not null || checks == MaxChecks || EffectCount == effectCount)
            {
                return failure;
            }
        }
    }

    /// <summary>Checks the result once, as it is now.</summary>
    public async Task<Exception?> CheckAsync()
    {
        if (Verdict is not null && await Verdict.CheckAsync(ListRequests(), Actions.Outcomes).ConfigureAwait(false) is { } finding)
        {
            return finding;
        }

        SetChecking(true);
        var failure = await Host.CheckInvariantAsync(Actions.Outcomes).ConfigureAwait(false);
        SetChecking(false);
        return failure;
    }

    /// <summary>Returns what has happened since the last reset, without the housekeeping.</summary>
    public List<RunLogEntry> ListLog() => Wire.Invoke(Wire.Log.List);

    public List<LoggedRequest> ListRequests() => [.. ListLog().OfType<LoggedRequest>()];

    public void AddRemark(string about, string text) => Wire.Invoke(() => Wire.Log.Add(new LoggedRemark(about, text)));

    /// <summary>Compares two runs to find the names with random identifiers, and returns whether there are new ones.</summary>
    public bool LearnNames(IEnumerable<RequestPattern> first, IEnumerable<RequestPattern> second) =>
        Wire.Invoke(() => Wire.Names.Learn(first, second));

    /// <summary>Notes the traffic that has no link. Pooled connections stay open, so a look after an action finds them.</summary>
    public void FindBypasses(IEnumerable<Instance> applications) =>
        Bypasses.Find(Host.Topology, _links, applications).ForEach(Coverage.AddGap);

    public async ValueTask DisposeAsync()
    {
        await _links.SetGateAsync(null).ConfigureAwait(false);
        Wire.Dispose();
    }

    private static bool LacksReset(Instance server) => server.Plan.Spec.IsStartedByCallback && !CallbackBaseline.AppliesTo(server);

    private void SetChecking(bool isRunning)
    {
        if (Scheduler is { } scheduler)
        {
            Wire.Send(scheduler, new SweepEvent.CheckChanged(isRunning));
        }

        Wire.Invoke(() => Wire.Log.IsChecking = isRunning);
    }

    private async Task WaitUntilIdleAsync(ActivityProbe probe)
    {
        try
        {
            var source = new WatchedProbe("the connections", Instance: null, probe);
            await Host.Topology.Activity.WaitAsync(timeout: null, [source], Host.CancellationToken).ConfigureAwait(false);
        }
        catch (WaitTimeoutException e)
        {
            // A message that is redelivered forever, or a transaction that stays open, may be the very defect that the invariant finds.
            Coverage.AddGap($"what happened after a wait had ended ({Host.Step}): {e.Message}");
        }
    }

    private sealed class SilentProbe : ActivityProbe
    {
        public override Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}

/// <summary>What a sweep tries.</summary>
/// <param name="Actions">One action for crashes and lost responses, and several for races.</param>
/// <param name="Application">The application that crashes or loses responses; null for the test process.</param>
/// <param name="Rules">How results are compared with undisturbed runs; null when only the test's invariant decides.</param>
internal sealed record SweepSubject(IReadOnlyList<Func<CancellationToken, Task>> Actions, Instance? Application, VerdictRules? Rules);
