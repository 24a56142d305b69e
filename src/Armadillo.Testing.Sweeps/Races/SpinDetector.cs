namespace Armadillo.Testing.Sweeps.Races;

/// <summary>
/// Finds the actors that only repeat a request until somebody else acts, as at a spin lock. An actor spins when it repeats a request more
/// often than in a serial order, although nobody else has done anything.
/// </summary>
/// <param name="run">The run.</param>
internal sealed class SpinDetector(RaceRun run)
{
    /// <summary>An action that repeats a request so often while nobody else can step waits for a background job.</summary>
    private const int MaxSpins = 3;

    /// <summary>Counts the request of a step, and lets the jobs run for an actor that spins alone.</summary>
    public void OnStep(RaceActor actor, RaceStep step)
    {
        var action = actor.Action;
        foreach (var other in run.Traffic.Actions.Where(other => other != action))
        {
            other.Uninterrupted.Clear();
        }

        if (step.Pattern is not { } pattern || step.IsResumption)
        {
            return;
        }

        var count = action.Counts.GetValueOrDefault(pattern) + 1;
        action.Counts[pattern] = count;
        action.Uninterrupted.Add(pattern);
        if (actor.IsSpinning && IsRepeatedTooOften(action, pattern))
        {
            run.Traffic.RunJobs();
        }
        else if (!actor.IsSpinning && run.Plan.IsSerial)
        {
            action.Profile.SerialCounts[pattern] = Math.Max(count, action.Profile.SerialCounts.GetValueOrDefault(pattern));
        }
    }

    /// <summary>Returns whether an earlier run has shown that the last response of an action makes it spin.</summary>
    public bool IsKnownToSpin(RaceAction action) => action.Last is { } last
        && action.Profile.Spins.Contains((last.Request.Pattern, last.Response?.Text)) && run.IsAnotherUnderWay(action);

    /// <summary>Decides whether the request that has followed a step is the next round of a spin.</summary>
    /// <param name="actor">The actor of the step.</param>
    /// <param name="last">The request of the step.</param>
    public void OnSequel(RaceActor actor, RaceRequest? last)
    {
        var action = actor.Action;
        if (actor.Next?.Request is not { } next || !IsRepetition(action, next))
        {
            return;
        }

        if (run.Plan.IsSerial)
        {
            // A serial order has nothing to compare with, but a loop that repeats the very same read waits for a job.
            var isSameRead = !next.MayHaveEffect && next.GetDigest() == last?.Request.GetDigest();
            actor.IsSpinning = isSameRead && IsRepeatedTooOften(action, next.Pattern);
            return;
        }

        actor.IsSpinning = action.Counts[next.Pattern] >= action.Profile.SerialCounts.GetValueOrDefault(next.Pattern);
        var followsItself = !next.IsTurn && last?.Request.Pattern == next.Pattern;
        if (actor.IsSpinning && followsItself && run.IsAnotherUnderWay(action))
        {
            action.Profile.Spins.Add((next.Pattern, last!.Response?.Text));
        }
    }

    private static bool IsRepetition(RaceAction action, WireRequest request)
    {
        // All turns have one pattern, so only its size shows that a turn is a repetition.
        var isNewTurn = request.IsTurn && action.Sent.Count(sent => sent.Request.Text == request.Text) == 1;
        return action.Uninterrupted.Contains(request.Pattern) && !isNewTurn;
    }

    private static bool IsRepeatedTooOften(RaceAction action, RequestPattern pattern) =>
        action.Uninterrupted.Count(pattern.Equals) > MaxSpins;
}
