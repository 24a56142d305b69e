using System.Diagnostics;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// A sweep whose points are the effects on the connections. At each, it crashes the application or breaks the connection.
/// </summary>
internal sealed class EffectSweep
{
    /// <summary>A timer of the application, or a cache in its memory, can keep a try from reaching its point.</summary>
    private const int MaxAttempts = 2;

    /// <summary>Any test of the process can empty the connection pools, so even the run after a login may have another.</summary>
    private const int MaxRehearsals = 5;

    private readonly SweepSession _session;
    private readonly SweepOptions _options;
    private readonly EffectSetting _setting;
    private readonly EffectReport _report;
    private readonly CollectedFindings? _collected;
    private readonly bool _repeatsAfterFindings;

    /// <summary>The unreadable requests that a complete run has shown with another size than the recording.</summary>
    private readonly HashSet<EffectId> _variableSizes = [];

    private List<RecordedEffect> _effects = [];

    /// <summary>Whether the last run has missed its point, but has filled a connection pool or has shown which sizes vary.</summary>
    private bool _wasRehearsal;

    private EffectSweep(SweepSession session, SweepOptions options, bool isCrash, SweepSubject subject)
    {
        (_session, _options, _collected, _repeatsAfterFindings) = (session, options, subject.Collected, subject.RepeatsAfterFindings);
        _setting = new EffectSetting(Host.Timing, session.Housekeeping, session.Application?.Name, isCrash);
        _report = new EffectReport(session, options, isCrash);
    }

    private SweepHost Host => _session.Host;

    /// <returns>The summary, which is also the list of the points that were tried.</returns>
    public static async Task<SweepSummary> RunAsync(SweepHost host, SweepSubject subject, SweepOptions options, bool isCrash)
    {
        var session = await SweepSession.BeginAsync(host, subject).ConfigureAwait(false);
        await using var endsSession = session.ConfigureAwait(false);
        return await new EffectSweep(session, options, isCrash, subject).RunAsync().ConfigureAwait(false);
    }

    private async Task<SweepSummary> RunAsync()
    {
        var recorder = new EffectRecorder(_session, _setting, _options.RecoveryTimeout);
        _report.Effects = _effects = await recorder.RecordAsync().ConfigureAwait(false);
        foreach (var (server, reason) in _session.Wire.Invoke(_session.Wire.Unreadable.ToList))
        {
            if (_effects.Exists(effect => effect.IsUnreadable && effect.Id.Server == server))
            {
                _session.Coverage.AddGap(
                    GapKind.Traffic, $"what the requests to {server} mean, because {reason}; each of them is a point");
            }
        }

        var all = _setting.IsCrash ? SweepPoint.ForCrashes(_effects) : SweepPoint.ForLostResponses(_effects);
        var points = all.FindAll(point => _options.Only is null ? !point.IsFolded : point.Id == _options.Only);
        if (points.Count == 0 || _effects.TrueForAll(effect => effect.Id.IsUncommitted))
        {
            throw _report.CreateRefusal(points.Count == 0 ? all.FindAll(point => !point.IsFolded) : []);
        }

        if (_options.Only is null && all.Count > points.Count)
        {
            _session.Coverage.AddGap(
                GapKind.Points, $"{SweepText.Count(all.Count - points.Count, "point")} in the middle of a series of equal requests");
        }

        if (_session.Controls is { } controls)
        {
            await controls.LearnAsync(_options.RecoveryTimeout).ConfigureAwait(false);
        }

        await _session.EndFirstRunsAsync().ConfigureAwait(false);
        foreach (var (index, point) in points.Index())
        {
            var step = $"point {index + 1} of {points.Count}, {point.Id}";
            var outcome = await TryAndExplainAsync(point, step).ConfigureAwait(false);
            if (outcome is null && _effects.Exists(effect => effect.Id == point.Effect && effect.Outline is { IsOnNewConnection: true }))
            {
                _report.AddUnrecognized(point);
                continue;
            }

            // An application may note a visit only now and then.
            if (outcome is null && _collected is not null
                && _effects.Exists(effect => effect.Id == point.Effect && _report.IsIgnored(effect)))
            {
                continue;
            }

            AddToReport(point, outcome);
            await LookBehindAsync(point, step, outcome).ConfigureAwait(false);
            if (_report.HasFailed && _options.StopAtFirstFailure)
            {
                break;
            }
        }

        _collected?.AddGaps(_session.Coverage);
        return _report.Finish(points.Count);
    }

    /// <summary>An entry that accepts unfinished work can match only after the repetition has shown that it is no worse.</summary>
    private void AddToReport(SweepPoint point, PointOutcome? outcome)
    {
        var isAccepted = outcome?.Failure is FindingException { NeedsRetry: true } finding
            && _session.Verdict!.IsAccepted?.Invoke(finding) == true;
        _report.Add(point, isAccepted ? outcome! with { Failure = null } : outcome);
    }

    /// <summary>
    /// Tries a broken point again as if its finding were accepted. The run then goes on to a late retry, which may do other harm.
    /// </summary>
    private async Task LookBehindAsync(SweepPoint point, string step, PointOutcome? outcome)
    {
        if (_collected is null)
        {
            return;
        }

        if (outcome is null)
        {
            _collected.Gaps.Add(new SweepGap(GapKind.Points, $"a failure '{point.Id}', because its copy did not get there again"));
        }

        while (outcome?.Failure is FindingException finding && _collected.Skip(finding))
        {
            outcome = await TryAndExplainAsync(point, step).ConfigureAwait(false);
            if (outcome?.Failure is FindingException hidden && !_collected.IsKnown(hidden))
            {
                AddToReport(point, outcome);
            }
        }

        // The report counts every point that has such a finding.
        _collected.SkipNone();
    }

    /// <summary>Tries a point, and has further controls made if its result is wrong.</summary>
    /// <returns>Null when the point was not reached.</returns>
    private async Task<PointOutcome?> TryAndExplainAsync(SweepPoint point, string step)
    {
        while (true)
        {
            Host.ShowProgress("sweep", step);
            var outcome = await TryAsync(point).ConfigureAwait(false);
            if (outcome?.Failure is not FindingException finding)
            {
                return outcome;
            }

            if (await _session.Controls!.ExplainAsync(finding).ConfigureAwait(false) is { NeedsRepetition: false } explanation)
            {
                if (explanation.Failure is FindingException remaining && outcome.AfterRepetition is { } repeated)
                {
                    remaining.NeedsRetry = _session.Verdict!.IsCompleted(remaining, repeated);
                }

                return outcome with { Failure = explanation.Failure };
            }
        }
    }

    /// <returns>Null when the point was not reached.</returns>
    private async Task<PointOutcome?> TryAsync(SweepPoint point)
    {
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            if (attempt > 1 && _session.Application is { } application)
            {
                await application.RestartAsync(Host.CancellationToken).ConfigureAwait(false);
                await _session.WaitUntilIdleAsync().ConfigureAwait(false);
            }

            PointOutcome? outcome;
            var rehearsals = 0;
            do
            {
                _wasRehearsal = false;
                await _session.PrepareAsync().ConfigureAwait(false);
                outcome = await TryAndWatchAsync(point).ConfigureAwait(false);
            }
            while (_session.Verdict is { HasMissedData: true } || (outcome is null && _wasRehearsal && ++rehearsals <= MaxRehearsals));

            if (outcome is not null)
            {
                return outcome;
            }
        }

        return null;
    }

    /// <summary>An application that exits because a response was lost has failed at that point. It is started again for the next.</summary>
    private async Task<PointOutcome?> TryAndWatchAsync(SweepPoint point)
    {
        if (_setting.IsCrash || _session.Application is not { Plan.Spec: { External: null, IsStartedByCallback: false } } application)
        {
            return await TryOnceAsync(point).ConfigureAwait(false);
        }

        using var exit = Host.Topology.Parts.Crashes.Expect(application).AllowNoEffect();
        var run = application.Parts.Run;
        var outcome = await TryOnceAsync(point).ConfigureAwait(false);
        if (run?.Process.Exited.IsCompleted != true)
        {
            return outcome;
        }

        var report = await exit.WaitAsync(cancellationToken: Host.CancellationToken).ConfigureAwait(false);
        var rows = SequenceRow.Of(_session.ListLog());
        await application.RestartAsync(Host.CancellationToken).ConfigureAwait(false);
        await _session.WaitUntilIdleAsync().ConfigureAwait(false);
        return new PointOutcome(new ApplicationExitException(report), rows);
    }

    private async Task<PointOutcome?> TryOnceAsync(SweepPoint point)
    {
        var scheduler = new FailureScheduler(_setting, point, _effects, Host.Deadlines.Scale(_options.RecoveryTimeout))
        {
            Matcher = new RequestMatcher(_effects, _variableSizes),
        };
        using var mark = point.After is { IsMarked: true } id ? new MarkedPoint(_session, scheduler, id) : null;
        using var run = new ScheduledRun(_session, scheduler) { OnKilled = mark is null ? null : mark.RemoveAsync };
        try
        {
            await run.ContinueAsync().ConfigureAwait(false);
        }
        finally
        {
            await (mark?.RemoveAsync() ?? Task.CompletedTask).ConfigureAwait(false);
        }

        if (!scheduler.HasReachedPoint)
        {
            await _session.WaitUntilSettledAsync().ConfigureAwait(false);
            _wasRehearsal = _session.Wire.Invoke(() => LearnFromMiss(point, scheduler.Matcher));
            return null;
        }

        await RepeatIfFailedAsync().ConfigureAwait(false);

        // A sweep that has failed anyway does not spend the whole timeout again on each further point.
        var isHasty = _report.HasFailed && _options.RecoveryTimeout > Host.Timing.Silence;
        var timeout = isHasty ? Host.Timing.Silence / Host.Timing.Multiplier : _options.RecoveryTimeout;
        var waitStart = Stopwatch.GetTimestamp();
        var failure = await _session.JudgeAsync(timeout).ConfigureAwait(false);
        if (isHasty && failure is FindingException finding && _collected?.IsKnown(finding) == false)
        {
            // A new finding must be the one that a run with the earlier ones accepted would show.
            (isHasty, timeout) = (false, _options.RecoveryTimeout);
            failure = await _session.JudgeAsync(timeout).ConfigureAwait(false);
        }

        _report.HasSeenRequestInWait |= _session.ListRequests().Exists(logged => logged.Timestamp > waitStart);
        _report.HasWaitedInVain |= failure is not null && !isHasty;
        if (failure is null && (!_report.HasFailed || _collected is not null))
        {
            var effectCount = _session.EffectCount;
            run.Send(new SweepEvent.InvariantHeld());
            await run.ContinueAsync().ConfigureAwait(false);
            NoteUnresumedWork(point, scheduler);
            if (_session.EffectCount != effectCount || _session.Wire.Invoke(() => scheduler.HasSeenLateRetry))
            {
                failure = await _session.JudgeAsync(_options.RecoveryTimeout).ConfigureAwait(false);
            }
        }

        if (failure is null || IsExcused(point, scheduler, failure))
        {
            return new PointOutcome(Failure: null, Rows: []);
        }

        var outcome = new PointOutcome(failure, SequenceRow.Of(_session.ListLog()))
        {
            Log = _session.ListLog(),
            Told = _session.Actions.Outcomes[0],
            HadShortTimeout = isHasty,
            Events = _session.Wire.Invoke(_session.Wire.Log.FormatEvents),
            RequestsOfEvents = _session.Wire.Invoke(_session.Wire.Log.ListRequestsOfEvents),
        };
        return outcome with { AfterRepetition = await RepeatAfterFindingAsync(failure).ConfigureAwait(false) };
    }

    /// <summary>A scheduler repeats an interrupted job when its lease has expired, which may be after the verdict.</summary>
    private void NoteUnresumedWork(SweepPoint point, FailureScheduler scheduler)
    {
        if (_session.Wire.Invoke(() => scheduler.Unresumed) is not { } missing
            || _effects.Exists(effect => effect.Id == missing && _report.IsIgnored(effect)))
        {
            return;
        }

        var text = $"the rest of the background work that a failure '{point.Id}' has interrupted: {missing.Name} did not follow";
        _session.Coverage.AddGap(new SweepGap(GapKind.UnfinishedRun, text)
        {
            Subjects = [$"missing {missing.Name}"],
            Advice = $"The sweep waited {SweepTiming.Format(scheduler.ResumptionTimeout)}. If that work is resumed later, raise the option "
                + $"{nameof(SweepOptions.RecoveryTimeout)} above its lease or retry delay, or shorten that delay.",
        });
    }

    /// <returns>The result after the repetition; null when no caller would repeat the action.</returns>
    private async Task<RunResult?> RepeatAfterFindingAsync(Exception failure)
    {
        if (!_repeatsAfterFindings || failure is not FindingException finding
            || !new RetryJudge(finding, _session.Verdict!.Allowed!).IsExpected)
        {
            return null;
        }

        await _session.Actions.RunAsync(0).ConfigureAwait(false);
        await _session.WaitUntilSettledAsync().ConfigureAwait(false);
        return await _session.Verdict.ReadAsync(_session.Observe()).ConfigureAwait(false);
    }

    /// <returns>Whether the next run has a better chance to reach the point.</returns>
    private bool LearnFromMiss(SweepPoint point, RequestMatcher matcher)
    {
        var knownCount = _variableSizes.Count;
        _variableSizes.UnionWith(matcher.ListVariableSizes());
        return matcher.HasOtherLogins(point.Effect.Server) || _variableSizes.Count > knownCount;
    }

    private async Task RepeatIfFailedAsync()
    {
        var outcome = _session.Actions.Outcomes[0]!;
        if (outcome.IsSuccess)
        {
            return;
        }

        _session.AddRemark(_session.Clients.ActionCaller, $"gets {outcome.Status}");
        if (_options.CallerRepeats)
        {
            await _session.WaitUntilIdleAsync().ConfigureAwait(false);
            _session.AddRemark(_session.Clients.ActionCaller, "repeats the action");
            await _session.Actions.RunAsync(0).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// An invariant that expects the action to succeed is wrong about a transaction that was rolled back, if the caller has got the error.
    /// </summary>
    private bool IsExcused(SweepPoint point, FailureScheduler scheduler, Exception failure)
    {
        var isRolledBack = !_setting.IsCrash && point.After is null or { IsUncommitted: true }
            && _session.Wire.Invoke(() => scheduler is { HasActionFailed: true, HasBegun: false });
        if (!isRolledBack || _options.CallerRepeats || failure is FindingException)
        {
            return false;
        }

        _session.Coverage.AddGap(
            GapKind.Points, $"the invariant at '{point.Id}', which does not allow that the action fails without any effect");
        return true;
    }

    /// <summary>Pauses the application at a marked failure point, and tells the scheduler.</summary>
    private sealed class MarkedPoint : IDisposable
    {
        private readonly CancellationTokenSource _end = new();
        private readonly Instance _application;
        private readonly ActiveFailurePoint _point;

        public MarkedPoint(SweepSession session, Scheduler scheduler, EffectId mark)
        {
            _application = session.Application!;
            _point = _application.FailurePoints.Set(
                mark.Name, Fail.Pause.AfterSkipping(mark.Number - 1).Once(), hit => hit.Group == mark.Name);
            _ = _point.WaitForHitAsync(1, Timeout.InfiniteTimeSpan, _end.Token).ContinueWith(
                _ => session.Wire.Send(scheduler, new SweepEvent.MarkPassed(mark.Name)),
                CancellationToken.None,
                TaskContinuationOptions.OnlyOnRanToCompletion,
                TaskScheduler.Default);
        }

        public async Task RemoveAsync()
        {
            if (!_end.IsCancellationRequested)
            {
                await _end.CancelAsync().ConfigureAwait(false);
                await _application.FailurePoints.RemoveAsync([_point], CancellationToken.None).ConfigureAwait(false);
            }
        }

        public void Dispose() => _end.Dispose();
    }
}
