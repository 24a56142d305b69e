using System.Text;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.CallSites;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Idle;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps;

/// <summary>The time in which one sweep watches the connections. It resets, waits for an idle system, and judges the result then.</summary>
internal sealed class SweepSession : IAsyncDisposable
{
    /// <summary>An invariant that writes would otherwise be checked forever.</summary>
    private const int MaxChecks = 3;

    private readonly LinkGroup _links;
    private readonly CallSiteTracker _callSites;
    private readonly OutsideWrites _outsideWrites;
    private readonly bool _isKnownToBeQuiet;
    private readonly SilenceCheck? _silence;
    private readonly IgnoreList _ignored;

    /// <summary>The servers on which the actions have had an effect in the runs before this one.</summary>
    private readonly HashSet<string> _writtenServers = [];

    private IDisposable? _visit;
    private int _consumerCount;

    private SweepSession(SweepHost host, LinkGroup links, SweepSubject subject)
    {
        (Host, _links, Application) = (host, links, subject.Application);
        _isKnownToBeQuiet = subject.IsKnownToBeQuiet;
        _silence = subject.Silence;
        _ignored = subject.Ignored;
        Clients = new WireClients(host.Servers, subject.Application) { NameOfTestProcess = host.ApplicationName };
        Locks = new LockWaits(host.Servers, host.Timing);
        _callSites = new CallSiteTracker();
        Wire = new WireDriver(links, Clients, Locks.Servers) { AllowsOvertaking = subject.Actions.Count > 1, CallSites = _callSites };
        Wire.Names.HideSecrets = host.GetMask().ForRewritten(RequestNames.Generalize, RequestNames.MaxLength);
        Actions = new SweepActions(host, subject.Actions, Coverage, needsBodies: subject.Rules is not null)
        {
            IsRefusal = subject.Rules?.IsRefusal,
            OnStarting = () => RunningSilence?.ExpectNoTraffic(TrafficCount),
            OnReturned = action => RunningSilence?.OnReturned(action, TrafficCount, ListRequests(), Verdict!.Reader.MovesSequences),
        };
        _outsideWrites = new OutsideWrites(host, Coverage, _ignored);
        Data = new ServerData(host, Coverage);
        LateWork = new LateWork(this);
        if (subject.Rules is { } rules)
        {
            Verdict = new DerivedVerdict(host, new ResultReader(Data, Coverage, Clients.GetGroup), Coverage, rules)
            {
                IsAccepted = subject.IsAccepted,
            };
            Controls = new ControlRuns(this, Verdict);
        }
    }

    /// <summary>The name of the sweep in lines of progress.</summary>
    public string Name => Actions.Count > 1 ? "race sweep" : "sweep";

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

    /// <summary>Null when only the test's invariant decides.</summary>
    public ControlRuns? Controls { get; }

    public LateWork LateWork { get; }

    /// <summary>Whether the sweep has killed the application in some run.</summary>
    public bool HasCrashed { get; private set; }

    public SweepCoverage Coverage { get; } = new();

    /// <summary>Other threads may read it once <see cref="LearnHousekeepingAsync"/> has returned, because it no longer changes.</summary>
    public Housekeeping Housekeeping => Wire.Activity.Housekeeping;

    public long EffectCount => Wire.Invoke(() => Wire.Activity.EffectCount);

    /// <summary>The scheduler that is told of checks; null between two runs.</summary>
    public Scheduler? Scheduler { get; set; }

    private bool PostponesWaits => _silence is { PostponesWaits: true };

    private SilenceCheck? RunningSilence => _silence is { IsRunning: true } ? _silence : null;

    private long TrafficCount => Wire.Invoke(() => Wire.Activity.TrafficCount);

    /// <exception cref="InvalidOperationException">A fixture does not observe its connections, or another sweep is running.</exception>
    public static async Task<SweepSession> BeginAsync(SweepHost host, SweepSubject subject)
    {
        foreach (var topology in host.Servers.Topologies)
        {
            topology.Parts.Use.ThrowIfShared("A sweep");
            if (topology.Parts.ObservedLinks is null)
            {
                throw new InvalidOperationException(
                    $"The connections of topology '{topology.Name}' are not observed. {host.AdviceOnObserving}");
            }

            foreach (var server in topology.Instances)
            {
                topology.Parts.SkipIfClientsAreUnseen(server, new("A sweep", CoversAllServers: true));
            }
        }

        var links = host.Servers.CreateLinkGroup();
        var session = new SweepSession(host, links, subject);
        foreach (var server in session.ListServersWithoutReset())
        {
            session.Coverage.AddGap(DescribeLeftovers(server));
        }

        session._visit = subject.Application is { } application ? host.Servers.Introduce(application) : null;
        if (!await links.TrySetGateAsync(session.Wire).ConfigureAwait(false))
        {
            await session.DisposeAsync().ConfigureAwait(false);
            throw new InvalidOperationException("Another sweep is running on these servers. Await one sweep before you start the next.");
        }

        session._callSites.Listen(links);
        return session;
    }

    /// <summary>Resets the servers, creates what the actions need, and forgets the run before.</summary>
    public async Task PrepareAsync()
    {
        _silence?.OnReset();
        NoteWrittenServers();
        await _outsideWrites.EndRunAsync().ConfigureAwait(false);
        var resetTime = TimeProvider.System.GetUtcNow();
        await Host.PrepareAsync().ConfigureAwait(false);
        await _outsideWrites.BeginRunAsync().ConfigureAwait(false);
        if (Verdict is not null)
        {
            await Verdict.ReadStartAsync(resetTime).ConfigureAwait(false);
        }

        Actions.Clear();
        Wire.Invoke(Wire.Log.Clear);
    }

    /// <summary>Watches the system while it has no work.</summary>
    public async Task LearnHousekeepingAsync()
    {
        var (isQuiet, trafficCount) = (_isKnownToBeQuiet, TrafficCount);
        if (!PostponesWaits)
        {
            // Until the housekeeping is known, its effects would keep the connections from being idle.
            await WatchUntilIdleAsync([.. Host.Servers.Topologies.Select(_ => new SilentProbe())]).ConfigureAwait(false);
            _silence?.BeginAfter(TrafficCount);

            // A worker may have begun to poll since. Its polls would count as endless work of an action.
            isQuiet &= TrafficCount == trafficCount;
        }

        Wire.Invoke(() => Wire.Activity.IsLearning = true);
        await Task.Delay(isQuiet ? TimeSpan.Zero : Host.Timing.Learning, TimeProvider.System, Host.CancellationToken)
            .ConfigureAwait(false);
        _consumerCount = Wire.Invoke(() =>
        {
            Wire.Activity.IsLearning = false;
            return Wire.Connections.Sum(connection => connection.ConsumerCount);
        });

        // A consumer gets its work without a request, and a reset drops the pending work of the services that it restarts.
        if (_consumerCount > 0 || Host.Servers.Topologies.Any(topology => !topology.Activity.HostedServices.IsEmpty))
        {
            _silence?.Break();
        }
    }

    public Task WaitUntilIdleAsync() => PostponesWaits ? Task.CompletedTask : WaitNowAsync();

    /// <summary>Ends the undisturbed runs with which a sweep begins, and makes up for the waits that they have postponed.</summary>
    /// <exception cref="SweepException">They have postponed a wait that was needed.</exception>
    public async Task EndFirstRunsAsync()
    {
        if (PostponesWaits)
        {
            await WaitNowAsync().ConfigureAwait(false);
        }

        _silence?.End(TrafficCount);
    }

    /// <summary>Waits until the system is idle, and the work that is known to come later still has been done.</summary>
    public async Task WaitUntilSettledAsync()
    {
        await LateWork.WaitAsync().ConfigureAwait(false);
        await WaitUntilIdleAsync().ConfigureAwait(false);
    }

    /// <summary>Checks the result on an idle system. It counts as correct only if nothing has happened since the system was idle.</summary>
    /// <param name="recoveryTimeout">How long a wrong result is checked again.</param>
    /// <returns>What is wrong; null for nothing.</returns>
    public async Task<Exception?> JudgeAsync(TimeSpan recoveryTimeout)
    {
        var wasWrong = false;
        await LateWork.WaitAsync().ConfigureAwait(false);
        for (var checks = 1; ; checks++)
        {
            await WaitUntilIdleAsync().ConfigureAwait(false);
            var effectCount = EffectCount;
            var failure = await Host.WaitForInvariantAsync(recoveryTimeout, CheckAndNoteAsync).ConfigureAwait(false);
            if (failure is null && wasWrong)
            {
                Coverage.AddTimerDecisions(
                    [$"the result of {Host.Step} was wrong on the idle system, and became right within RecoveryTimeout"]);
            }

            if (failure is not null || checks == MaxChecks || EffectCount == effectCount)
            {
                return failure;
            }
        }

        async Task<Exception?> CheckAndNoteAsync()
        {
            var failure = await CheckAsync().ConfigureAwait(false);
            wasWrong |= failure is FindingException;
            return failure;
        }
    }

    /// <summary>Checks the result once, as it is now.</summary>
    public async Task<Exception?> CheckAsync()
    {
        await _outsideWrites.EndRunAsync().ConfigureAwait(false);
        var finding = Verdict is null ? null : await Verdict.CheckAsync(Observe()).ConfigureAwait(false);
        var failure = await CheckInvariantAsync().ConfigureAwait(false);
        finding?.InvariantFailure = failure;
        return finding ?? failure;
    }

    public async Task<Exception?> CheckInvariantAsync()
    {
        SetChecking(true);
        var failure = await Host.CheckInvariantAsync(Actions.Outcomes).ConfigureAwait(false);
        SetChecking(false);
        return failure;
    }

    /// <summary>Returns what has happened since the last reset, without the housekeeping.</summary>
    public List<RunLogEntry> ListLog() =>
        Wire.Invoke(Wire.Log.List).FindAll(entry => entry is not LoggedRequest { Request.Kind: RequestKind.Session });

    public List<LoggedRequest> ListRequests() => [.. ListLog().OfType<LoggedRequest>()];

    /// <summary>The run includes the requests of the session that have an effect without rows.</summary>
    public ObservedRun Observe() => new([.. Wire.Invoke(Wire.Log.List).OfType<LoggedRequest>()], [.. Actions.Outcomes], Actions.IsRepeated);

    /// <summary>Notes that the application was killed, so that what it sends from now on may be the work of its start.</summary>
    public void NoteKill()
    {
        HasCrashed = true;
        Wire.Invoke(() => Wire.Log.HasKilled = true);
        AddRemark(Application!.Name, "restarts");
    }

    /// <summary>Returns what a sweep that has passed has compared, and what it has not.</summary>
    /// <exception cref="SweepException">A gap may hide a bug.</exception>
    public SweepSummary Summarize()
    {
        if (Housekeeping.Effects.Count > 0 && Actions.Count > 1)
        {
            Verdict?.Summary.AddNotCompared(
                GapKind.IrregularWork, $"what the idle system does too ({string.Join(", ", Housekeeping.Effects)})");
        }

        var summary = Verdict?.Summarize() ?? new SweepSummary();
        if (Host.NamesOptions)
        {
            NoteWrittenServers();
            new SweepDoubts(Host, _ignored, Verdict?.Allowed).ThrowIfAny([.. summary.Gaps, .. Coverage.Gaps, .. ListGapsOfResets()]);
        }

        return summary;
    }

    /// <summary>Appends the result of <see cref="Summarize"/> as text.</summary>
    public void AppendVerdict(StringBuilder text, SweepSummary summary) => Verdict?.Summary.AppendTo(text, Verdict.Allowed!, summary);

    /// <summary>Completes a summary, and writes it to the output of the test.</summary>
    public void Publish(SweepSummary summary, StringBuilder text)
    {
        summary.Text = Host.Mask(text.ToString().TrimStart());
        summary.Compared = [.. summary.Compared.Select(Host.Mask)];
        summary.Masked = [.. summary.Masked.Select(Host.Mask)];
        summary.WrittenAgain = [.. summary.WrittenAgain.Select(Host.Mask)];
        summary.Accepted = [.. summary.Accepted.Select(Host.Mask)];
        summary.BlindSpots = [.. summary.BlindSpots
            .Select(spot => spot with { Subject = Host.Mask(spot.Subject), Description = Host.Mask(spot.Description) })];
        summary.Gaps = [.. summary.Gaps.Concat(Coverage.Gaps)
            .Select(gap => gap with { Text = Host.Mask(gap.Text), Observation = Host.Mask(gap.Observation) })];
        summary.RegularEffects = Controls?.ListRegularEffects() ?? [];
        Host.Write(summary.Text);
    }

    public void AddRemark(string about, string text) => Wire.Invoke(() => Wire.Log.Add(new LoggedRemark(about, text)));

    /// <summary>Compares two runs to find the names with random identifiers, and returns whether there are new ones.</summary>
    public bool LearnNames(IEnumerable<RequestPattern> first, IEnumerable<RequestPattern> second) =>
        Wire.Invoke(() => Wire.Names.Learn(first, second));

    /// <summary>Notes the traffic that has no link. Pooled connections stay open, so a look after an action finds them.</summary>
    public void FindBypasses(IEnumerable<Instance> applications) =>
        Bypasses.Find(Host.Servers, _links, applications).ForEach(Coverage.AddGap);

    public async ValueTask DisposeAsync()
    {
        _callSites.Dispose();
        await _links.RemoveGateAsync().ConfigureAwait(false);
        _visit?.Dispose();
        Wire.Dispose();
        await _outsideWrites.DisposeAsync().ConfigureAwait(false);
    }

    private static bool LacksReset(Instance server) => server.Plan.Spec.IsStartedByCallback && !CallbackBaseline.AppliesTo(server);

    private static SweepGap DescribeLeftovers(string server) =>
        new(GapKind.Leftovers, $"the data of {server}, which has no Reset callback, so each run finds what the runs before have left");

    private IEnumerable<string> ListServersWithoutReset() =>
        Host.Servers.Topologies.SelectMany(topology => topology.Instances).Where(LacksReset).Select(Host.Servers.GetName);

    private void NoteWrittenServers() => _writtenServers.UnionWith(
        from logged in ListRequests()
        where logged is { HasEffect: true, WasDuringCheck: false, Request.Route: RequestRoute.Store or RequestRoute.Stub }
        select logged.Request.Pattern.Server);

    /// <summary>Returns where a missing reset, or one that the test has not asked for, may have changed what the actions do.</summary>
    private IEnumerable<SweepGap> ListGapsOfResets()
    {
        foreach (var server in ListServersWithoutReset().Where(_writtenServers.Contains))
        {
            yield return DescribeLeftovers(server) with
            {
                Advice = "Give its spec a Reset. If it remembers nothing, or Arrange clears it, write Reset = _ => Task.CompletedTask.",
            };
        }

        foreach (var (topology, name) in Host.AddedFixtures)
        {
            if (!topology.Instances.Select(Host.Servers.GetName).Any(_writtenServers.Contains))
            {
                yield return new SweepGap(GapKind.Traffic, $"the writes to {name}, which ended once the sweep reset that fixture")
                {
                    Advice = $"Create its data in Arrange, or add it to the option {nameof(SweepOptions.OtherFixtures)}.",
                };
            }
        }
    }

    private void SetChecking(bool isRunning)
    {
        if (Scheduler is { } scheduler)
        {
            Wire.Send(scheduler, new SweepEvent.CheckChanged(isRunning));
        }

        Wire.Invoke(() => Wire.Log.IsChecking = isRunning);
    }

    private async Task WaitNowAsync()
    {
        var probes = Host.Servers.Topologies.Select(_ => new WireProbe(Wire, _consumerCount, Host.Timing)).ToList();
        if (await WatchUntilIdleAsync(probes).ConfigureAwait(false))
        {
            _silence?.Break();
        }

        Coverage.AddTimerDecisions(
            probes.SelectMany(probe => probe.GivenUp).Select(reason => $"the system counted as idle, although {reason}"));
    }

    /// <summary>Each topology has a wait of its own, and each wait sees the effects on the connections of all.</summary>
    /// <param name="probes">One for each topology.</param>
    /// <returns>Whether anything has moved meanwhile.</returns>
    private async Task<bool> WatchUntilIdleAsync(IReadOnlyList<ActivityProbe> probes)
    {
        Host.Cost.AddWait();
        try
        {
            var haveMoved = await Task.WhenAll(Host.Servers.Topologies.Zip(probes, WaitAsync)).ConfigureAwait(false);
            return haveMoved.Contains(true);
        }
        catch (WaitTimeoutException e)
        {
            // A message that is redelivered forever, or a transaction that stays open, may be the very defect that the invariant finds.
            Coverage.AddGap(new SweepGap(GapKind.UnfinishedRun, $"what happened after a wait had ended ({Host.Step}): {e.Message}")
            {
                Observation = "the end of a run, because the application kept working in the background",
                Advice = "Stop the work that keeps the system busy. If that work is only slow, raise the setting Tests:IdleTimeout.",
            });
            return true;
        }

        Task<bool> WaitAsync(Topology topology, ActivityProbe probe) => topology.Activity.WaitAsync(
            timeout: null, [new WatchedProbe("the connections", Instance: null, probe)], Host.CancellationToken);
    }

    private sealed class SilentProbe : ActivityProbe
    {
        public override Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
