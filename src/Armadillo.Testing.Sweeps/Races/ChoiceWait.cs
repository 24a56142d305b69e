using static Armadillo.Testing.Sweeps.Scheduler;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>Waits before each step until it is clear which actors can take it, and at least one can.</summary>
/// <param name="run">The run.</param>
/// <param name="chooser">Knows which actors are ready.</param>
/// <param name="sequels">Collects the requests of an action.</param>
internal sealed class ChoiceWait(RaceRun run, StepChooser chooser, SequelWait sequels)
{
    private RaceTraffic Traffic => run.Traffic;

    public IEnumerable<Wait> UntilClear()
    {
        // The last step may have released a lock in a server.
        foreach (var request in Traffic.Actors.Select(actor => actor.Next).Where(next => next?.State == RaceRequestState.InServer).ToList())
        {
            yield return Do(ServerWait.UntilSettled(run, request!));
        }

        foreach (var action in Traffic.Actions.Where(action => action != Traffic.Running))
        {
            yield return Until(() => !action.IsSilentAfterTurn, run.Timing.Reaction);
        }

        yield return Do(UntilPlannedActorIsReady());
        yield return Do(UntilOneCanGoOn());
        foreach (var action in Traffic.Actions.Where(action => action.HasWoken))
        {
            yield return Do(sequels.CollectFurtherRequests(action, action.Profile.IsParallel ? run.Timing.Reaction : TimeSpan.Zero));
            action.HasWoken = false;
        }
    }

    private IEnumerable<Wait> UntilPlannedActorIsReady()
    {
        var planned = chooser.Planned;
        var action = Traffic.Actions.FirstOrDefault(candidate => candidate.Profile.Letter == planned?.Action);
        var maySendMore = action is { IsSilent: true } or { IsStarted: true, Profile.IsParallel: true };
        if (maySendMore)
        {
            yield return Until(() => chooser.ListReady().Exists(actor => actor.Name == planned!.Actor), run.GetStallTime(action!));
        }
    }

    private IEnumerable<Wait> UntilOneCanGoOn()
    {
        var deadline = run.Now + run.Timing.Standstill;
        while (!chooser.CanGoOn() && run.Now < deadline)
        {
            var silent = Traffic.Actions.Where(action => action.IsSilent).ToList();
            if (!HasWaitedAlready(silent))
            {
                yield return Until(chooser.CanGoOn, silent.Select(run.GetStallTime).Append(run.Timing.Silence).Max());
            }

            if (!chooser.CanGoOn())
            {
                Traffic.DropUnansweredTurns(isAlone: run.Plan.IsSerial);
            }

            if (!chooser.CanGoOn())
            {
                TurnToJobs(silent);
            }
        }
    }

    /// <summary>Returns whether only the action of the last step is silent, and that step has waited for it in vain.</summary>
    private bool HasWaitedAlready(List<RaceAction> silent)
    {
        if (silent is not [var only] || only != Traffic.Running)
        {
            return false;
        }

        return !only.LastActor!.IsSpinning && !Traffic.AreJobsRunning;
    }

    /// <summary>The server ends a deadlock by itself. Anything else that all wait for may be up to a background job.</summary>
    private void TurnToJobs(List<RaceAction> silent)
    {
        var wasPollOfAction = silent.Where(action => action.IsSilent).Any(Traffic.TryClaimPoll);
        if (!wasPollOfAction)
        {
            Traffic.RunJobs();
        }
    }
}
