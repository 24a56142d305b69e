using System.Diagnostics;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>Tries two actions in their serial orders, and then in those with one preemption, two, and so on.</summary>
internal sealed class RaceSweep
{
    /// <summary>A try is repeated when it has left its plan, or has shown something new about the actions.</summary>
    private const int MaxAttempts = 4;

    private readonly SweepHost _host;
    private readonly WireSession _session;
    private readonly RaceOptions _options;
    private readonly RaceContext _context;
    private readonly RaceOrders _orders;
    private readonly RaceReport _report;

    /// <summary>Whether the actions start work that ends after them, so that every check must wait for an idle system.</summary>
    private bool _hasLateEffects;

    private RaceSweep(SweepHost host, WireSession session, RaceContext context, RaceOptions options)
    {
        (_host, _session, _context, _options) = (host, session, context, options);
        _orders = new RaceOrders(options.MaxPreemptions, action => context.Actions[action - 'A'].HasWritten);
        _report = new RaceReport(host, session, context.Actions, options);
    }

    private WireWatch Wire => _session.Wire;

    public static async Task<RaceSweepResult> RunAsync(
        SweepHost host, IReadOnlyList<Func<CancellationToken, Task>> actions, RaceOptions options)
    {
        // Replicas and connection poolers are clients too, and only they make it necessary to look up callers.
        var servers = host.Topology.Instances.Where(instance => instance.Plan.Spec.CreateProtocol is not null).ToList();
        var names = servers.ConvertAll(server => server.Name);
        var shared = servers.FindAll(server => servers.Exists(other => other != server
            && (other.Plan.Spec.Scheme == server.Plan.Spec.Scheme || host.Topology.GetUsersOf(server).Contains(other))));
        var session = await WireSession.BeginAsync(host, NeedsCaller, allowsOvertaking: true).ConfigureAwait(false);
        await using var endsSession = session.ConfigureAwait(false);
        var context = new RaceContext(host, session.Wire, [new RaceAction('A', actions[0]), new RaceAction('B', actions[1])], IsScheduled);
        return await new RaceSweep(host, session, context, options).RunAsync().ConfigureAwait(false);

        bool NeedsCaller(LinkTarget target) => !target.IsForTests && shared.Exists(server => server.Name == target.Server);

        bool IsScheduled(ConnectionTap connection) =>
            connection.Target.Protocol is not null && !(connection.Caller is { IsInstance: true } caller && names.Contains(caller.Name));
    }

    private async Task<RaceSweepResult> RunAsync()
    {
        await _host.PrepareAsync().ConfigureAwait(false);
        await _session.LearnHousekeepingAsync().ConfigureAwait(false);
        await RunFreelyAsync(_context.Actions[0], _context.Actions[1]).ConfigureAwait(false);
        await RunFreelyAsync(_context.Actions[1], _context.Actions[0]).ConfigureAwait(false);
        _session.FindBypasses(_host.Topology.Instances.Where(instance => Dependents.IsApplication(_host.Topology, instance)));
        foreach (var action in _context.Actions)
        {
            await TryAsync([new RaceStep(action.Name, Pattern: null)]).ConfigureAwait(false);
        }

        _report.ThrowIfActionsNeverMeet();
        if (_options.Only is { } only)
        {
            await TryAsync([.. only.Select(action => new RaceStep(action, Pattern: null))]).ConfigureAwait(false);
            return _report.Finish(isExhausted: false, skippedCount: 0);
        }

        while (_orders.TakeNext() is { } plan)
        {
            if (_report.PlanCount >= _options.MaxOrders)
            {
                return _report.Finish(isExhausted: false, _orders.SkippedCount);
            }

            await TryAsync(plan).ConfigureAwait(false);
        }

        return _report.Finish(isExhausted: true, _orders.SkippedCount);
    }

    /// <summary>Runs a serial order without holding anything. That also warms the application up.</summary>
    private async Task RunFreelyAsync(RaceAction earlier, RaceAction later)
    {
        _host.ShowProgress("race sweep", $"{earlier.Name}, then {later.Name}");
        await _host.PrepareAsync().ConfigureAwait(false);
        Wire.Invoke(() => Wire.Run = new FreeRun());
        foreach (var action in new[] { earlier, later })
        {
            var start = Stopwatch.GetTimestamp();
            var failure = await _host.TryCallAsync($"Action {action.Name}", action.RunAsync).ConfigureAwait(false);
            action.Duration = Stopwatch.GetElapsedTime(start);
            _report.AddFailureOfAction(action.Name, failure);
        }

        var effectCount = Wire.Invoke(() => Wire.EffectCount);
        await _session.WaitUntilIdleAsync().ConfigureAwait(false);
        _hasLateEffects |= Wire.Invoke(() => Wire.EffectCount) != effectCount;
        Wire.Invoke(() => Wire.Run = null);
        if (await _host.WaitForInvariantAsync(_options.RecoveryTimeout).ConfigureAwait(false) is { } broken)
        {
            throw _report.CreateSerialFailure(earlier.Name, broken);
        }
    }

    /// <exception cref="SweepException">The order breaks the invariant.</exception>
    private async Task TryAsync(IReadOnlyList<RaceStep> plan)
    {
        _host.ShowProgress("race sweep", $"order {_report.PlanCount + 1}, which begins with {RaceStep.Format(plan)}");
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            var run = new RaceRun(_context, plan);
            if (await RunAndJudgeAsync(run).ConfigureAwait(false) is { } failure)
            {
                if (plan.Count == 1 && run.Steps[^1].Preemptions == 0 && !run.HasNeededBackground && run.LongPauses.Count == 0)
                {
                    throw _report.CreateSerialFailure(plan[0].Action, failure);
                }

                await ConfirmAsync(run, failure).ConfigureAwait(false);
                _report.AddTimedOut(RaceStep.Format(run.Steps));
                return;
            }

            if (!run.HasDiverged && !run.HasLearned)
            {
                _orders.AddBranches(run.Steps, plan.Count);
                _report.AddTried(run);
                return;
            }
        }

        _report.AddUnfollowed(RaceStep.Format(plan));
    }

    /// <summary>Returns only when the invariant broke because the sweep held one action until the other gave up waiting for it.</summary>
    /// <exception cref="SweepException">The failure is real.</exception>
    private async Task ConfirmAsync(RaceRun run, Exception failure)
    {
        var replay = new RaceRun(_context, run.Steps);
        var again = await RunAndJudgeAsync(replay).ConfigureAwait(false);
        if (again is null && run.LongPauses.Count == 0)
        {
            throw _report.CreateFailure(run, failure, hasRecurred: false);
        }

        // A pause that was long only once is the work of the JIT compiler, or of a busy machine.
        var pauses = again is null ? run.LongPauses : [.. run.LongPauses.Intersect(replay.LongPauses)];
        if (pauses.Count == 0)
        {
            throw _report.CreateFailure(replay, again!, hasRecurred: true);
        }

        var hurried = new RaceRun(_context, run.Steps) { HurriedPauses = pauses };
        if (await RunAndJudgeAsync(hurried).ConfigureAwait(false) is not null)
        {
            throw _report.CreateFailure(run, failure, hasRecurred: true);
        }
    }

    /// <returns>How the invariant is broken; null when it holds.</returns>
    private async Task<Exception?> RunAndJudgeAsync(RaceRun run)
    {
        await _host.PrepareAsync().ConfigureAwait(false);
        await run.RunAsync().ConfigureAwait(false);
        if (!_hasLateEffects && await _host.CheckInvariantAsync().ConfigureAwait(false) is null)
        {
            return null;
        }

        // A background job that was held may still repair it.
        return await _session.JudgeAsync(_options.RecoveryTimeout).ConfigureAwait(false);
    }

    /// <summary>Lets everything pass.</summary>
    private sealed class FreeRun : IWireRun
    {
        public bool HoldsRequest(WireExchange exchange) => false;

        public void OnDelivered(WireExchange exchange)
        {
        }

        public bool HoldsResponse(WireExchange exchange) => false;
    }
}
