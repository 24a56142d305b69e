using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Says in plain words which difference a tolerance has accepted. Its name follows, to look it up in the manual.</summary>
internal static class ToleranceText
{
    /// <summary>Calls that could not be compared are among the gaps of the row already.</summary>
    public static IEnumerable<string> List(SweepTolerances used) => Enum.GetValues<SweepTolerances>()
        .Where(tolerance => tolerance != SweepTolerances.UncomparedCall)
        .Where(tolerance => (used & tolerance) != 0).Select(tolerance => $"{Describe(tolerance)} ({tolerance})");

    private static string Describe(SweepTolerances tolerance) => tolerance switch
    {
        SweepTolerances.RefusedAction => "a request that was refused and changed nothing",
        SweepTolerances.OtherResponse => "an error that was reported with a status below 400",
        SweepTolerances.RepeatedAction => "another response to a repeated request",
        SweepTolerances.RepeatedMessage => "a message that was published again after a failure",
        SweepTolerances.IdempotentMethod => "a PUT or DELETE that was sent again after a failure",
        SweepTolerances.IdempotencyKey => "a call that was sent again with the same idempotency key",
        SweepTolerances.RelayedCall => "a call that a background job sent again after a failure",
        SweepTolerances.EvictedKey => "a missing cache entry",
        SweepTolerances.JobRecords => "differences in the tables of a job library",
        SweepTolerances.Housekeeping => "differences in rows that background work changes too",
        SweepTolerances.OccasionalRows => "rows that the request writes only sometimes",
        SweepTolerances.ClockTick => "a time that moved on during the run",
        SweepTolerances.WorkAtStartup => "what the application writes at every start",
        SweepTolerances.AssumedKey => "a number that seems to be the id of a new row",
        SweepTolerances.CallOrder => "the same calls in another order",
        SweepTolerances.Headers => "other HTTP or message headers",
        SweepTolerances.KeyOrder => "new rows that got their ids or times in another order",
        SweepTolerances.SafeCall => "differences in calls that change nothing, such as GET",
        SweepTolerances.UnsentCall => "that a fake misses a call when the response to the commit is lost, and the caller gets an error",
        _ => "a difference",
    };
}
