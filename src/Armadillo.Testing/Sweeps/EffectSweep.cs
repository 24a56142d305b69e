using System.Globalization;
using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps;

/// <summary>A sweep whose points are the effects on the connections. At each, it crashes the application or loses the response.</summary>
internal sealed class EffectSweep
{
    /// <summary>A timer of the application, or a cache in its memory, can keep a try from reaching its point.</summary>
    private const int MaxAttempts = 2;

    /// <summary>How long a try waits for its point after the action has ended.</summary>
    private static readonly TimeSpan _latePointTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The time that a server gets for a request to which it does not respond.</summary>
    private static readonly TimeSpan _settleTime = TimeSpan.FromMilliseconds(100);

    /// <summary>How long interrupted work may take to be resumed, even if the test gives a broken invariant no time.</summary>
    private static readonly TimeSpan _minResumptionTimeout = TimeSpan.FromSeconds(10);

    private readonly SweepHost _host;
    private readonly WireSession _session;
    private readonly EffectRecorder _recorder;
    private readonly EffectSweepRequest _request;

    private EffectSweep(SweepHost host, WireSession session, EffectSweepRequest request)
    {
        (_host, _session, _request) = (host, session, request);
        _recorder = new EffectRecorder(host, session, request.Application, request.Action, request.Options.RecoveryTimeout);
    }

    private WireWatch Wire => _session.Wire;

    private Instance? Application => _request.Application;

    /// <returns>The points that were tried.</returns>
    public static async Task<IReadOnlyList<string>> RunAsync(SweepHost host, EffectSweepRequest request)
    {
        var session = await WireSession.BeginAsync(host, _ => request.Application is not null, allowsOvertaking: false)
            .ConfigureAwait(false);
        await using var endsSession = session.ConfigureAwait(false);
        return await new EffectSweep(host, session, request).RunAsync().ConfigureAwait(false);
    }

    private async Task<IReadOnlyList<string>> RunAsync()
    {
        var effects = await _recorder.RecordAsync(_request.IsCrash).ConfigureAwait(false);
        foreach (var (server, reason) in Wire.Invoke(() => Wire.Unreadable.Where(entry => IsUsed(entry.Key)).ToList()))
        {
            _session.AddGap($"what the requests to {server} mean, because {reason}; each of them is a point");
        }

        var all = _request.IsCrash ? SweepPoint.ForCrashes(effects) : SweepPoint.ForLostResponses(effects);
        var points = all.FindAll(point => _request.Options.Only is null || point.Id == _request.Options.Only);
        var report = new EffectReport(_host, _request, _session.ListGaps);
        if (points.Count == 0)
        {
            throw report.CreateRefusal(all);
        }

        foreach (var (index, point) in points.Index())
        {
            _host.ShowProgress("sweep", $"point {index + 1} of {points.Count}, {point.Id}");
            var outcome = await TryAsync(point, effects).ConfigureAwait(false);
            report.Add(point, outcome);
            if (outcome?.Failure is not null && _request.Options.StopAtFirstFailure)
            {
                break;
            }
        }

        return report.Finish(points.Count);

        bool IsUsed(string server) => effects.Exists(effect => effect.IsUnreadable && effect.Id.Server == server);
    }

    /// <returns>Null when the point was not reached.</returns>
    private async Task<PointOutcome?> TryAsync(SweepPoint point, List<RecordedEffect> effects)
    {
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            if (attempt > 1 && Application is not null)
            {
                await Application.RestartAsync(_host.CancellationToken).ConfigureAwait(false);
                await _session.WaitUntilIdleAsync().ConfigureAwait(false);
            }

            await _host.PrepareAsync().ConfigureAwait(false);
            var run = new StrikeRun(_session, Application?.Name, point, effects, _request.IsCrash);
            Wire.Invoke(() => Wire.Run = run);
            try
            {
                if (await TryOnceAsync(point, run, effects).ConfigureAwait(false) is { } outcome)
                {
                    return outcome;
                }
            }
            finally
            {
                Wire.Invoke(() =>
                {
                    run.End();
                    Wire.Run = null;
                });
            }
        }

        return null;
    }

    private async Task<PointOutcome?> TryOnceAsync(SweepPoint point, StrikeRun run, List<RecordedEffect> effects)
    {
        var marked = point.After is { IsMarked: true } mark ? SetMarkedPoint(mark) : null;
        var action = _host.TryCallAsync("The action", _request.Action);
        bool isStruck;
        try
        {
            isStruck = marked is null
                ? await StrikeOnWireAsync(point, run, action).ConfigureAwait(false)
                : await StrikeAtMarkAsync(point, run, action, marked).ConfigureAwait(false);
        }
        finally
        {
            Wire.Invoke(run.End);
            if (marked is not null)
            {
                await Application!.FailurePoints.RemoveAsync([marked], CancellationToken.None).ConfigureAwait(false);
            }
        }

        // What a new process does at its start is not the action's work.
        var hasBegun = Wire.Invoke(() => run.HasBegun);
        if (isStruck && _request.IsCrash)
        {
            // The action goes on meanwhile, so that a client that retries meets the new process.
            Wire.Invoke(() => run.AddRemark("restarts"));
            await Application!.RestartAsync(_host.CancellationToken).ConfigureAwait(false);
            Wire.Invoke(run.End);
        }

        if (await action.ConfigureAwait(false) is { } actionFailure)
        {
            Wire.Invoke(() => run.AddRemarkOfTest($"gets {actionFailure.GetType().Name}"));
        }

        if (!isStruck)
        {
            await _session.WaitUntilIdleAsync().ConfigureAwait(false);
            return null;
        }

        var failure = await _session.JudgeAsync(_request.Options.RecoveryTimeout).ConfigureAwait(false);
        if (failure is null && hasBegun && await WaitForInterruptedWorkAsync(point, run, effects).ConfigureAwait(false))
        {
            failure = await _session.JudgeAsync(_request.Options.RecoveryTimeout).ConfigureAwait(false);
        }

        return new PointOutcome(failure, failure is null ? [] : Wire.Invoke(run.ListRows));
    }

    /// <summary>
    /// Waits for the recorded effects that the failure has prevented. A job scheduler or an inbox resumes such work only when a lease has
    /// expired, and the system looks idle until then, so the duplicate would come after the verdict.
    /// </summary>
    /// <returns>Whether anything has happened meanwhile.</returns>
    private async Task<bool> WaitForInterruptedWorkAsync(SweepPoint point, StrikeRun run, List<RecordedEffect> effects)
    {
        // Nobody resumes the work of a request in an application that does nothing by itself.
        var hasPollers = Wire.Invoke(() => Wire.Housekeeping.Patterns.Count > 0);
        var resumable = effects.FindAll(effect => !effect.Id.IsMarked && !effect.IsUnreadable && (effect.IsInBackground || hasPollers));
        if (Wire.Invoke(FindMissing) is null)
        {
            return false;
        }

        var effectCount = Wire.Invoke(() => Wire.EffectCount);
        var recoveryTimeout = _request.Options.RecoveryTimeout;
        var timeout = _host.Deadlines.Scale(recoveryTimeout > _minResumptionTimeout ? recoveryTimeout : _minResumptionTimeout);
        await Wire.WaitUntilAsync(() => FindMissing() is null, timeout, _host.CancellationToken).ConfigureAwait(false);
        if (Wire.Invoke(FindMissing) is { } missing)
        {
            _session.AddGap(string.Create(
                CultureInfo.InvariantCulture,
                $"late recovery from '{point.Id}': {missing.Id.Name} did not follow within {timeout.TotalSeconds:0.#} s"));
        }

        return Wire.Invoke(() => Wire.EffectCount) != effectCount;

        RecordedEffect? FindMissing() => resumable.Find(effect => !run.HasHappened(effect.Id));
    }

    private ActiveFailurePoint SetMarkedPoint(EffectId mark) =>
        Application!.FailurePoints.Set(mark.Name, Fail.Pause.AfterSkipping(mark.Number - 1).Once(), hit => hit.Group == mark.Name);

    private async Task<bool> StrikeAtMarkAsync(SweepPoint point, StrikeRun run, Task action, ActiveFailurePoint marked)
    {
        if (!await WaitForPointAsync(() => !marked.WasMissed, run, action).ConfigureAwait(false))
        {
            return false;
        }

        await KillAsync(run, $"is killed at {point.Id}").ConfigureAwait(false);
        return true;
    }

    private async Task<bool> StrikeOnWireAsync(SweepPoint point, StrikeRun run, Task action)
    {
        // A late request that turns out to have no effect leaves the point to the next one with its name.
        var deadline = Deadline.Never;
        while (!Wire.Invoke(() => run.IsFrozen))
        {
            if (deadline.HasPassed || !await WaitForPointAsync(() => run.IsReached, run, action).ConfigureAwait(false))
            {
                return false;
            }

            if (Wire.Invoke(() => run.IsFrozen))
            {
                break;
            }

            await _recorder.WaitUntilStillAsync(run).ConfigureAwait(false);
            Wire.Invoke(point.After is null ? run.FreezeAll : run.ReleaseLate);
            deadline = deadline.LimitTo(Deadline.After(_host.Deadlines.Scale(_latePointTimeout), TimeProvider.System));
        }

        if (Wire.Invoke(() => run.Struck is { Request.HasResponse: false }))
        {
            await Task.Delay(_host.Deadlines.Scale(_settleTime), TimeProvider.System, _host.CancellationToken).ConfigureAwait(false);
        }

        if (_request.IsCrash)
        {
            await KillAsync(run, "is killed").ConfigureAwait(false);
        }
        else
        {
            Wire.Invoke(() => run.AddRemark($"loses its connection to {point.After!.Server}", RowStyle.Strike));
        }

        return true;
    }

    private async Task<bool> WaitForPointAsync(Func<bool> isReached, StrikeRun run, Task action)
    {
        // An action that waits for a withheld request does not end.
        var token = _host.CancellationToken;
        await Wire.WaitUntilAsync(() => isReached() || action.IsCompleted || run.IsHolding, Timeout.InfiniteTimeSpan, token)
            .ConfigureAwait(false);
        return await Wire.WaitUntilAsync(isReached, _host.Deadlines.Scale(_latePointTimeout), token).ConfigureAwait(false);
    }

    private Task KillAsync(StrikeRun run, string remark)
    {
        Wire.Invoke(() =>
        {
            if (!run.IsFrozen)
            {
                run.FreezeAll();
            }

            run.AddRemark(remark, RowStyle.Strike);
        });
        return Application!.KillAsync(_host.CancellationToken);
    }
}

/// <summary>What a test asks of a sweep of effects.</summary>
/// <param name="Application">The application; null for the test process.</param>
/// <param name="Action">The action.</param>
/// <param name="Options">The options.</param>
/// <param name="IsCrash">Whether the application crashes at each point. Otherwise the response is lost.</param>
internal sealed record EffectSweepRequest(Instance? Application, Func<CancellationToken, Task> Action, SweepOptions Options, bool IsCrash);

/// <summary>The result of a try that has reached its point.</summary>
/// <param name="Failure">How the invariant is broken; null when it holds.</param>
/// <param name="Rows">The story of a broken one.</param>
internal sealed record PointOutcome(Exception? Failure, IReadOnlyList<SequenceRow> Rows);
