using static Armadillo.Testing.Sweeps.Scheduler;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>Holds the background jobs at their polls before the first step.</summary>
internal static class JobWait
{
    public static IEnumerable<Wait> UntilHeld(RaceRun run)
    {
        var traffic = run.Traffic;
        traffic.WantedPolls.UnionWith(run.Knowledge.SharedPolls);
        traffic.WantedPolls.UnionWith(run.Plan.Steps.Select(step => run.FindPollOf(step.Actor)).OfType<RequestPattern>());
        var areOfOneLoop = run.Knowledge.Loops.AreOfOneLoop(traffic.WantedPolls);
        yield return Until(() => traffic.AreWantedPollsHeld || (areOfOneLoop && IsOneHeld()), run.Timing.PollTimeout);
        if (traffic.WantedPolls.Count > 1 && IsOneHeld())
        {
            run.Knowledge.Loops.Add(traffic.WantedPolls, traffic.AreWantedPollsHeld);
        }

        // The serial orders find out which polls the actions share, so there the fast ones must not arrive after an action has started.
        if (run.Plan.IsSerial && run.Knowledge.Housekeeping.Requests.Count > 0)
        {
            yield return Do(UntilNoFurtherPoll(run));
        }

        bool IsOneHeld() => traffic.WantedPolls.Any(poll => traffic.FindPoll(poll) is not null);
    }

    /// <summary>A job on a timer never stops sending, although its polls are held.</summary>
    private static IEnumerable<Wait> UntilNoFurtherPoll(RaceRun run)
    {
        var limit = run.Timing.PollInterval;
        var deadline = run.Now + limit;
        var count = -1;
        while (count < run.Traffic.PollCount)
        {
            if (run.Now >= deadline)
            {
                run.AddTimerDecision($"the background jobs counted as held after {SweepTiming.Format(limit)}, although polls kept coming");
                yield break;
            }

            count = run.Traffic.PollCount;
            yield return Until(() => run.Traffic.PollCount > count, run.Timing.Delivery);
        }
    }
}
