using static Armadillo.Testing.Sweeps.Scheduler;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>Waits for a request that a step has released to its server.</summary>
internal static class ServerWait
{
    /// <summary>Waits until the server has responded to a request, or makes it wait.</summary>
    public static IEnumerable<Wait> UntilSettled(RaceRun run, RaceRequest request)
    {
        var timing = run.Timing;
        request.IsWaiting = false;
        if (request.IsOverdue || request.Request.MayWait)
        {
            yield return Until(IsSettled, timing.Reaction);
            yield break;
        }

        // Most responses come sooner than a probe's, which also takes time from the server.
        var delay = run.Knowledge.Waiters.Contains(request.Request.Pattern) ? timing.Burst / 2 : timing.Reaction;
        yield return Until(IsSettled, request.HasWaited ? TimeSpan.Zero : delay);
        if (!IsSettled() && request.Request.HasLockProbe)
        {
            run.Emit(new SweepCommand.WatchLock(request.Request.Id));
        }

        var timeout = request.Request.HasLockProbe ? timing.LockTimeout : timing.Silence;
        yield return Until(IsSettled, timeout);
        if (!IsSettled())
        {
            request.IsOverdue = true;
            run.AddTimerDecision($"{RaceRun.Name(request)} counted as waiting for a lock after {SweepTiming.Format(timeout)}");
        }

        bool IsSettled() => request.State != RaceRequestState.InServer || request.IsWaiting;
    }
}
