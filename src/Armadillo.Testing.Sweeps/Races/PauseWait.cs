using static Armadillo.Testing.Sweeps.Scheduler;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>Waits while an action works within the application, and learns how long each of its pauses takes.</summary>
/// <param name="run">The run.</param>
internal sealed class PauseWait(RaceRun run)
{
    /// <summary>A stall that does not recur was a hiccup of the machine.</summary>
    private const int StallsUntilKnown = 2;

    /// <summary>The pauses in which the others go on at once, so that no timeout of the application can expire.</summary>
    public IReadOnlySet<ActionPause> ShortPauses { get; set; } = new HashSet<ActionPause>();

    /// <summary>The pauses that were much longer than in a serial order, while another action was held.</summary>
    public HashSet<ActionPause> LongPauses { get; } = [];

    public IEnumerable<Wait> WhileSilent(RaceAction action)
    {
        var pause = action.Pause;
        var start = run.Now;
        yield return Until(() => !action.IsSilent, GetPatience(action, pause));
        if (action.IsSilent)
        {
            run.Traffic.ClaimDoubtfulRequest();
        }

        if (action.IsSilent)
        {
            NoteStall(action, pause);
        }

        NoteDuration(action, pause, run.Now - start);
    }

    private TimeSpan GetPatience(RaceAction action, ActionPause pause)
    {
        // A turn that comes late would be taken for another action's, because nothing tells them apart.
        var isKnownStall = action.Profile.Stalls.GetValueOrDefault(pause) >= StallsUntilKnown && !action.IsSilentAfterTurn;
        var isCutShort = isKnownStall || ShortPauses.Contains(pause);
        if (isCutShort && run.IsAnotherUnderWay(action))
        {
            return (2 * action.Profile.SerialPauses.GetValueOrDefault(pause)) + run.Timing.Reaction;
        }

        return run.GetStallTime(action);
    }

    private void NoteStall(RaceAction action, ActionPause pause)
    {
        var profile = action.Profile;
        profile.Stalls[pause] = profile.Stalls.GetValueOrDefault(pause) + 1;
        var place = action.IsSilentAfterTurn ? "for a lock or within the application" : "within the application";
        run.AddTimerDecision($"{profile.Letter} counted as waiting {place} when it was silent after {RaceRun.Name(action.Last)}");
    }

    private void NoteDuration(RaceAction action, ActionPause pause, TimeSpan duration)
    {
        var usual = action.Profile.SerialPauses.GetValueOrDefault(pause);
        if (run.Plan.IsSerial)
        {
            var wasShorterBefore = usual > TimeSpan.Zero && usual < duration;
            action.Profile.SerialPauses[pause] = wasShorterBefore ? usual : duration;
        }
        else if (duration > (2 * usual) + run.Timing.Processing && run.IsAnotherUnderWay(action))
        {
            LongPauses.Add(pause);
        }
    }
}
