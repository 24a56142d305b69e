using System.Collections.Concurrent;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Sweeps;

/// <summary>Finds the effects that an action has in every run.</summary>
/// <param name="session">The sweep.</param>
/// <param name="setting">What all its runs have in common.</param>
/// <param name="recoveryTimeout">How long a broken invariant is retried after a failure.</param>
internal sealed class EffectRecorder(SweepSession session, EffectSetting setting, TimeSpan recoveryTimeout)
{
    private const string AdviceOnMemory = " The first run was correct, so the application probably remembers something that a reset does "
        + "not clear, such as a cache or the ids of messages. Use new ids in each run, or clear that memory in Arrange.";

    /// <summary>An action that logs in so often in a row has no pool, or the reset empties it.</summary>
    private const int MaxRunsWithLogin = 3;

    private readonly ConcurrentDictionary<string, bool> _housekeepingMarks = [];

    /// <summary>The number of unreadable connections that the action opens in every run.</summary>
    private int _usualLoginCount;

    private bool _hasRecorded;

    private SweepHost Host => session.Host;

    private Instance? Application => session.Application;

    private static string AdviceOnResources => ResourceOwner.Current?.Resources is [var resource, ..]
        ? $" A sweep resets the servers first. If that has removed the test's {resource.GetType().Name}, use the fixture's instead."
        : "";

    /// <summary>Records the action twice, and a third time if the two differ.</summary>
    public async Task<List<RecordedEffect>> RecordAsync()
    {
        await session.PrepareAsync().ConfigureAwait(false);
        await LearnHousekeepingAsync().ConfigureAwait(false);
        var first = await RecordOnceAsync([], isPrepared: true).ConfigureAwait(false);
        session.FindBypasses(Application is null ? [] : [Application]);
        var second = await RecordSlowlyAsync(first).ConfigureAwait(false);
        if (session.LearnNames(first.Select(effect => effect.Pattern), second.Select(effect => effect.Pattern)))
        {
            first = await RecordOnceAsync([]).ConfigureAwait(false);
            second = await RecordSlowlyAsync(first).ConfigureAwait(false);
        }

        if (first.Select(effect => effect.Id).ToHashSet().SetEquals(second.Select(effect => effect.Id)))
        {
            return Merge([second, first]);
        }

        // Every try but the first meets a new process, which remembers nothing.
        if (setting.IsCrash)
        {
            await Application!.RestartAsync(Host.CancellationToken).ConfigureAwait(false);
            await session.WaitUntilIdleAsync().ConfigureAwait(false);
        }

        // The holds may have changed the action, for example by letting a lease expire, so only one of the three has them.
        var third = await RecordOnceAsync([]).ConfigureAwait(false);
        var held = first.Select(effect => effect.Id).Intersect(second.Select(effect => effect.Id)).ToHashSet();

        // The overlaps of the other effects are unknown, so each gets both points.
        var effects = Merge([second, third, first]);
        return effects.ConvertAll(effect => held.Contains(effect.Id) ? effect : effect with { FollowsResponse = true });
    }

    private async Task LearnHousekeepingAsync()
    {
        Application?.FailurePoints.Passed += OnPassed;
        try
        {
            await session.LearnHousekeepingAsync().ConfigureAwait(false);
        }
        finally
        {
            Application?.FailurePoints.Passed -= OnPassed;
        }

        void OnPassed(FailurePointHit hit)
        {
            if (IsMarked(hit) && session.Wire.Invoke(() => session.Wire.Activity.IsLearning))
            {
                _housekeepingMarks[hit.Name] = true;
            }
        }
    }

    private bool IsMarked(FailurePointHit hit) => !Application!.Plan.Spec.ObservesActivities || !ActivitySweep.IsActivity(hit.Group);

    private async Task<List<RecordedEffect>> RecordSlowlyAsync(List<RecordedEffect> earlier)
    {
        var toHold = earlier.Where(effect => setting.IsCrash && !effect.Id.IsMarked).Select(effect => effect.Id).ToHashSet();
        try
        {
            return await RecordOnceAsync(toHold).ConfigureAwait(false);
        }
        catch (SweepException) when (toHold.Count > 0)
        {
            // The holds may have run into a timeout of the application. The overlaps are unknown then, so each effect gets both points.
            await session.WaitUntilIdleAsync().ConfigureAwait(false);
            var effects = await RecordOnceAsync([]).ConfigureAwait(false);
            session.Coverage.AddGap(
                GapKind.Points, "the orders of effects that overlap, because the action fails when its requests are delayed");
            return effects.ConvertAll(effect => effect with { FollowsResponse = true });
        }
    }

    /// <summary>An unreadable login looks like the action's requests, so a recording is repeated on the pooled connection.</summary>
    private async Task<List<RecordedEffect>> RecordOnceAsync(HashSet<EffectId> toHold, bool isPrepared = false)
    {
        var effects = await RecordRunAsync(toHold, isPrepared).ConfigureAwait(false);
        for (var runs = 1; runs < MaxRunsWithLogin && CountLogins(effects) > _usualLoginCount; runs++)
        {
            effects = await RecordRunAsync(toHold, isPrepared: false).ConfigureAwait(false);
        }

        _usualLoginCount = CountLogins(effects);
        return effects;
    }

    private static int CountLogins(List<RecordedEffect> effects) =>
        effects.Where(effect => effect.Outline is { IsOnNewConnection: true }).DistinctBy(effect => effect.Outline!.Connection).Count();

    /// <summary>The numbers of unreadable requests shift between runs, so all outlines of a server come from the same recording.</summary>
    private static RequestOutline? FindOutline(List<List<RecordedEffect>> recordings, EffectId id)
    {
        var byLength = recordings.OrderBy(recording => recording.Count(effect => effect.IsUnreadable && effect.Id.Server == id.Server));
        return byLength.ElementAt(recordings.Count / 2).Find(effect => effect.Id == id)?.Outline;
    }

    private async Task<List<RecordedEffect>> RecordRunAsync(HashSet<EffectId> toHold, bool isPrepared)
    {
        Host.ShowProgress("sweep", "recording the action");
        if (!isPrepared)
        {
            await session.PrepareAsync().ConfigureAwait(false);
        }

        var scheduler = new RecordingScheduler(setting, toHold);
        Application?.FailurePoints.Passed += OnPassed;
        try
        {
            using var run = new ScheduledRun(session, scheduler);
            await run.ContinueAsync().ConfigureAwait(false);
            await CheckAsync(isUndisturbed: toHold.Count == 0).ConfigureAwait(false);
        }
        finally
        {
            Application?.FailurePoints.Passed -= OnPassed;
        }

        foreach (var server in scheduler.PolledServers)
        {
            session.Coverage.AddGap(
                GapKind.Points, $"the requests to {server} that have the size of a poll, although the action may send such a request");
        }

        _hasRecorded = true;
        return scheduler.ListEffects();

        void OnPassed(FailurePointHit hit)
        {
            if (setting.IsCrash && IsMarked(hit) && !_housekeepingMarks.ContainsKey(hit.Name))
            {
                session.Wire.Send(scheduler, new SweepEvent.MarkPassed(hit.Name));
            }
        }
    }

    private async Task CheckAsync(bool isUndisturbed)
    {
        var advice = _hasRecorded ? AdviceOnMemory : AdviceOnResources;
        if (session.Actions.Outcomes[0]!.Exception is { } thrown)
        {
            throw new SweepException($"The action fails even without a failure: {Host.Describe(thrown)}{advice}", [], thrown)
            {
                Observation = $"its copy failed with {thrown.GetType().Name} although nothing was disturbed",
            };
        }

        // A test may give the recovery no time, and still have an action whose work ends late.
        var timeout = SweepTiming.Max(recoveryTimeout, Host.Timing.Backoff / Host.Timing.Multiplier);
        if (await session.JudgeAsync(timeout).ConfigureAwait(false) is { } failure)
        {
            throw new SweepException($"The invariant is broken even without a failure: {Host.Describe(failure)}{advice}", [], failure);
        }

        if (isUndisturbed && session.Controls is { } controls)
        {
            await controls.AddAsync("A").ConfigureAwait(false);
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
            session.Coverage.AddGap(
                GapKind.IrregularWork, $"effects that only one of three recordings had: {string.Join("; ", irregular)}");
        }

        if (session.Housekeeping.Effects.Concat(_housekeepingMarks.Keys).ToList() is [_, ..] housekeeping)
        {
            session.Coverage.AddGap(
                GapKind.IrregularWork, $"housekeeping, which also happens without the action: {string.Join("; ", housekeeping)}");
        }

        var effects = new List<RecordedEffect>();
        foreach (var id in ids.Where(id => byId[id].Count() > 1))
        {
            // The slow recording comes first, and only it knows the overlaps.
            var effect = byId[id].First();
            effect.Overlaps.UnionWith([.. byId[id].SelectMany(same => same.Overlaps)]);
            effect.Overlaps.RemoveWhere(other => byId[other].Count() == 1);
            effects.Add(effect with
            {
                Outline = effect.IsUnreadable ? FindOutline(recordings, id) : null,
                IsInBackground = byId[id].Any(same => same.IsInBackground),
                CanBeHeld = byId[id].All(same => same.CanBeHeld),
            });
        }

        return effects;
    }
}
