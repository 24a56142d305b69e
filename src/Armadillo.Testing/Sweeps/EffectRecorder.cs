using System.Collections.Concurrent;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Instances;

namespace Armadillo.Testing.Sweeps;

/// <summary>Finds the effects that an action has in every run.</summary>
/// <param name="host">The fixture.</param>
/// <param name="session">The connections.</param>
/// <param name="application">The application; null for the test process.</param>
/// <param name="actionAsync">The action.</param>
/// <param name="recoveryTimeout">How long a broken invariant is retried after a failure.</param>
internal sealed class EffectRecorder(
    SweepHost host, WireSession session, Instance? application, Func<CancellationToken, Task> actionAsync, TimeSpan recoveryTimeout)
{
    /// <summary>A test may give the recovery no time, and still have an action whose work ends late.</summary>
    private static readonly TimeSpan _minInvariantTimeout = TimeSpan.FromSeconds(5);

    /// <summary>How long an application must do nothing to count as waiting for a held request.</summary>
    private static readonly TimeSpan _stillTime = TimeSpan.FromMilliseconds(300);

    /// <summary>An application that polls fast never stops using the CPU.</summary>
    private static readonly TimeSpan _maxComputingTime = TimeSpan.FromMilliseconds(1500);

    /// <summary>How long slow motion waits for an effect of the first recording, after the action has ended.</summary>
    private static readonly TimeSpan _lateEffectTimeout = TimeSpan.FromSeconds(3);

    private const int MaxStillChecks = 10;

    private readonly ConcurrentDictionary<string, bool> _housekeepingMarks = [];

    private WireWatch Wire => session.Wire;

    /// <summary>Records the action twice, and a third time if the two differ.</summary>
    /// <param name="isCrash">Whether the points are for crashes, which needs the overlaps and the marked failure points.</param>
    public async Task<List<RecordedEffect>> RecordAsync(bool isCrash)
    {
        await host.PrepareAsync().ConfigureAwait(false);
        await LearnHousekeepingAsync().ConfigureAwait(false);
        var first = await RecordOnceAsync([], isCrash).ConfigureAwait(false);
        session.FindBypasses(application is null ? [] : [application]);
        await host.PrepareAsync().ConfigureAwait(false);
        var second = await RecordAgainAsync(first, isCrash).ConfigureAwait(false);
        if (first.Select(effect => effect.Id).ToHashSet().SetEquals(second.Select(effect => effect.Id)))
        {
            return Merge([second, first]);
        }

        // Every try but the first meets a new process, which remembers nothing.
        if (isCrash)
        {
            await application!.RestartAsync(host.CancellationToken).ConfigureAwait(false);
            await session.WaitUntilIdleAsync().ConfigureAwait(false);
        }

        await host.PrepareAsync().ConfigureAwait(false);

        // The holds may have changed the action, for example by letting a lease expire, so only one of the three has them.
        var third = await RecordOnceAsync([], isCrash).ConfigureAwait(false);
        var held = first.Select(effect => effect.Id).Intersect(second.Select(effect => effect.Id)).ToHashSet();

        // The overlaps of the other effects are unknown, so each gets both points.
        var effects = Merge([second, third, first]);
        return effects.ConvertAll(effect => held.Contains(effect.Id) ? effect : effect with { FollowsResponse = true });
    }

    /// <summary>Waits until the application has done all that it can while requests are held, which is not an idle system.</summary>
    public async Task WaitUntilStillAsync(EffectRun run)
    {
        for (var checks = 0; checks < MaxStillChecks; checks++)
        {
            var progress = Wire.Invoke(() => run.Progress);
            var pause = Task.Delay(_stillTime, TimeProvider.System, host.CancellationToken);
            await IdleWait.WaitAsync(application!, host.Deadlines.Scale(_maxComputingTime), host.CancellationToken).ConfigureAwait(false);
            await pause.ConfigureAwait(false);
            if (Wire.Invoke(() => run.Progress) == progress)
            {
                return;
            }
        }
    }

    private async Task LearnHousekeepingAsync()
    {
        application?.FailurePoints.Passed += OnPassed;
        try
        {
            await session.LearnHousekeepingAsync().ConfigureAwait(false);
        }
        finally
        {
            application?.FailurePoints.Passed -= OnPassed;
        }

        void OnPassed(FailurePointHit hit)
        {
            if (IsMarked(hit) && Wire.Invoke(() => Wire.Housekeeping.IsLearning))
            {
                _housekeepingMarks[hit.Name] = true;
            }
        }
    }

    private bool IsMarked(FailurePointHit hit) => !application!.Plan.Spec.ObservesActivities || !ActivitySweep.IsActivity(hit.Group);

    private async Task<List<RecordedEffect>> RecordAgainAsync(List<RecordedEffect> earlier, bool isCrash)
    {
        var toHold = earlier.FindAll(effect => isCrash && !effect.Id.IsMarked);
        try
        {
            return await RecordOnceAsync(toHold, isCrash).ConfigureAwait(false);
        }
        catch (SweepException) when (toHold.Count > 0)
        {
            // The holds may have run into a timeout of the application. The overlaps are unknown then, so each effect gets both points.
            await session.WaitUntilIdleAsync().ConfigureAwait(false);
            await host.PrepareAsync().ConfigureAwait(false);
            var effects = await RecordOnceAsync([], isCrash).ConfigureAwait(false);
            session.AddGap("the orders of effects that overlap, because the action fails when its requests are delayed");
            return effects.ConvertAll(effect => effect with { FollowsResponse = true });
        }
    }

    private async Task<List<RecordedEffect>> RecordOnceAsync(List<RecordedEffect> toHold, bool isCrash)
    {
        host.ShowProgress("sweep", "recording the action");
        var run = new Recording(session, application?.Name, toHold);
        Wire.Invoke(() => Wire.Run = run);
        application?.FailurePoints.Passed += OnPassed;
        try
        {
            var action = ActAsync(run);
            await PlaySlowlyAsync(run, action).ConfigureAwait(false);
            if (await action.ConfigureAwait(false) is { } actionFailure)
            {
                throw new SweepException($"The action fails even without a failure: {host.Describe(actionFailure)}", [], actionFailure);
            }

            var timeout = recoveryTimeout > _minInvariantTimeout ? recoveryTimeout : _minInvariantTimeout;
            if (await session.JudgeAsync(timeout).ConfigureAwait(false) is { } failure)
            {
                throw new SweepException($"The invariant is broken even without a failure: {host.Describe(failure)}", [], failure);
            }

            return Wire.Invoke(run.ListEffects);
        }
        finally
        {
            application?.FailurePoints.Passed -= OnPassed;
            Wire.Invoke(() =>
            {
                run.EndSlowMotion();
                Wire.Run = null;
            });
        }

        void OnPassed(FailurePointHit hit)
        {
            if (isCrash && IsMarked(hit) && !_housekeepingMarks.ContainsKey(hit.Name))
            {
                Wire.Invoke(() => run.AddMarkedPoint(hit.Name));
            }
        }
    }

    private async Task<Exception?> ActAsync(Recording run)
    {
        var failure = await host.TryCallAsync("The action", actionAsync).ConfigureAwait(false);
        Wire.Invoke(run.OnActionEnded);
        return failure;
    }

    private async Task PlaySlowlyAsync(Recording run, Task action)
    {
        var token = host.CancellationToken;
        while (true)
        {
            await Wire.WaitUntilAsync(() => run.IsHolding || action.IsCompleted, Timeout.InfiniteTimeSpan, token).ConfigureAwait(false);
            var timeout = host.Deadlines.Scale(_lateEffectTimeout);
            await Wire.WaitUntilAsync(() => run.IsHolding || !run.IsIncomplete, timeout, token).ConfigureAwait(false);
            if (!Wire.Invoke(() => run.IsHolding))
            {
                Wire.Invoke(run.EndSlowMotion);
                return;
            }

            await WaitUntilStillAsync(run).ConfigureAwait(false);
            Wire.Invoke(run.ReleaseNewest);
        }
    }

    /// <summary>Returns the effects that at least two recordings have, in the order of the one at full speed.</summary>
    /// <param name="recordings">The one in slow motion first, and the earliest last.</param>
    private List<RecordedEffect> Merge(List<List<RecordedEffect>> recordings)
    {
        var byId = recordings.SelectMany(recording => recording).ToLookup(effect => effect.Id);
        var ids = Enumerable.Reverse(recordings).SelectMany(recording => recording).Select(effect => effect.Id).Distinct().ToList();
        if (ids.Where(id => byId[id].Count() == 1).Select(id => id.Name).Distinct().ToList() is [_, ..] irregular)
        {
            session.AddGap($"effects that only one of three recordings had: {string.Join("; ", irregular)}");
        }

        if (Wire.Invoke(() => Wire.Housekeeping.Effects.Concat(_housekeepingMarks.Keys).ToList()) is [_, ..] housekeeping)
        {
            session.AddGap($"housekeeping, which also happens without the action: {string.Join("; ", housekeeping)}");
        }

        var effects = new List<RecordedEffect>();
        foreach (var id in ids.Where(id => byId[id].Count() > 1))
        {
            // The slow recording comes first, and only it knows the overlaps.
            var effect = byId[id].First();
            effect.Overlaps.UnionWith([.. byId[id].SelectMany(same => same.Overlaps)]);
            effect.Overlaps.RemoveWhere(other => byId[other].Count() == 1);
            effects.Add(effect with { IsInBackground = byId[id].Any(same => same.IsInBackground) });
        }

        return effects;
    }
}
