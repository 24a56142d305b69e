using static Armadillo.Testing.Sweeps.Scheduler;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>Collects the requests that follow from a step. It waits for those that have followed it in earlier runs.</summary>
/// <param name="run">The run.</param>
/// <param name="pauses">Waits for the first of them.</param>
internal sealed class SequelWait(RaceRun run, PauseWait pauses)
{
    /// <summary>Whether workers in the application's memory take the work of all actions, whenever their own timers say so.</summary>
    private bool HasQueuesInMemory => !run.Knowledge.PassingReads.IsEmpty;

    /// <param name="action">The action that has taken the step.</param>
    /// <param name="order">The steps so far.</param>
    public IEnumerable<Wait> UntilComplete(RaceAction action, IReadOnlyList<RaceStep> order)
    {
        var pattern = action.Last?.Request.Pattern;
        var key = new StepKey(pattern, pattern is null ? 0 : action.Counts[pattern], action.Last?.Response?.Text, action.UnderWayCount)
        {
            Order = HasQueuesInMemory ? RaceStep.Format(order) : null,
        };
        var hadReturned = action.HasReturned;
        var canReturn = !hadReturned && key.OthersUnderWay == 0;
        var sentCount = action.Sent.Count;
        run.Traffic.IsCollecting = true;
        yield return Do(pauses.WhileSilent(action));
        if (!action.IsSilent)
        {
            yield return Do(HasQueuesInMemory ? UntilWorkersRest(action, key, GetSequel, hadReturned) : UntilKnown(action, key, GetSequel));
        }

        run.Traffic.IsCollecting = false;
        run.Traffic.AssignArrivals();

        StepSequel GetSequel() =>
            new([.. action.Sent.Skip(sentCount).Select(sent => sent.Request.Pattern)], returns: canReturn && action.HasReturned);
    }

    /// <summary>Waits until an action has sent nothing for some time.</summary>
    public IEnumerable<Wait> CollectFurtherRequests(RaceAction action, TimeSpan quietTime)
    {
        var deadline = run.Now + run.GetStallTime(action);
        var count = -1;
        while (count < CountRequests() && run.Now < deadline)
        {
            count = CountRequests();
            yield return Until(() => !run.Traffic.IsReadPassing, deadline - run.Now);
            yield return Until(() => CountRequests() > count, quietTime);
        }

        if (action.Profile.IsParallel)
        {
            run.AddTimerDecision(
                $"the parallel requests of {action.Profile.Letter} counted as complete when no further one came for a moment");
        }

        int CountRequests() => action.Sent.Count + run.Traffic.PassedCount;
    }

    /// <summary>Waits for what has followed a step in earlier runs. Only where these leave the end open does a timer decide.</summary>
    /// <param name="action">The action that has taken the step.</param>
    /// <param name="key">The step.</param>
    /// <param name="getSequel">Returns what has followed it so far.</param>
    private IEnumerable<Wait> UntilKnown(RaceAction action, StepKey key, Func<StepSequel> getSequel)
    {
        var profile = action.Profile;
        var wasMessage = action.Last is { Request.HasResponse: false };
        if (profile.Sequels.TryGetValue(key, out var known) && !profile.IsParallel)
        {
            yield break;
        }

        known ??= [];
        yield return Until(IsSettled, run.GetStallTime(action));
        if (!IsSettled())
        {
            known.RemoveAll(ListPossible().Contains);
            run.AddTimerDecision($"{profile.Letter} counted as having sent all requests after {key.Pattern?.Name ?? "its start"}, "
                + "although an earlier run had more");
        }
        else if (ListPossible().Count != 1)
        {
            yield return Do(CollectFurtherRequests(action, GetCollectingTime(action, wasMessage)));
            var isNewSequel = !ListPossible().Exists(IsComplete);
            var isWorthLearning = profile.IsParallel || wasMessage || run.Plan.IsSerial;
            if (isNewSequel && isWorthLearning)
            {
                profile.Sequels[key] = [.. known, getSequel()];
            }
        }

        List<StepSequel> ListPossible() => known.FindAll(sequel => sequel.Includes(getSequel()));

        bool IsSettled() => ListPossible() is var possible && (possible.Count == 0 || possible.Exists(IsComplete));

        bool IsComplete(StepSequel sequel)
        {
            var isReturnMissing = sequel.Returns && !action.HasReturned;
            return sequel.RequestCount == getSequel().RequestCount && !isReturnMissing;
        }
    }

    /// <summary>
    /// Waits for what has followed the same order before, and then until the workers are quiet. A worker may still be busy with passing
    /// reads when the sequel is complete, and the timer of a queue must elapse in the same step of every run.
    /// </summary>
    /// <param name="action">The action that has taken the step.</param>
    /// <param name="key">The step.</param>
    /// <param name="getSequel">Returns what has followed it so far.</param>
    /// <param name="hadReturned">Whether the action had returned before the step.</param>
    private IEnumerable<Wait> UntilWorkersRest(RaceAction action, StepKey key, Func<StepSequel> getSequel, bool hadReturned)
    {
        var profile = action.Profile;
        if (profile.Sequels.GetValueOrDefault(key) is [var known])
        {
            yield return Until(() => getSequel().RequestCount >= known.RequestCount, run.GetStallTime(action));
        }

        var hasJustReturned = action.HasReturned && !hadReturned;
        var mayStartWork = profile.HasLateWork && (hasJustReturned || action.IsDone);
        var quietTime = mayStartWork ? run.Timing.Delivery : run.Timing.Reaction;
        yield return Do(CollectFurtherRequests(action, quietTime * profile.Patience));
        profile.Sequels[key] = [getSequel()];
        if (mayStartWork)
        {
            run.AddTimerDecision($"the work that {profile.Letter} leaves to a queue counted as started when no request came for a moment");
        }
    }

    /// <summary>Returns how long nothing may come until the requests after a step that no run has taken before count as complete.</summary>
    private TimeSpan GetCollectingTime(RaceAction action, bool wasMessage)
    {
        var profile = action.Profile;
        var mayStartWork = profile.HasLateWork && action.IsDone;
        if (wasMessage || mayStartWork)
        {
            return run.Timing.Delivery * profile.Patience;
        }

        if (profile.IsParallel)
        {
            return run.Timing.Reaction * profile.Patience;
        }

        return run.Plan.IsSerial ? run.Timing.Burst : TimeSpan.Zero;
    }
}
