namespace Armadillo.Testing.Sweeps.Races;

/// <summary>A run that has ended, with what a report needs if its result is wrong.</summary>
/// <param name="Scheduler">Its scheduler.</param>
/// <param name="Failure">What is wrong; null for nothing.</param>
internal sealed record JudgedRun<TScheduler>(TScheduler Scheduler, Exception? Failure)
    where TScheduler : Scheduler
{
    /// <summary>The requests in the order in which they were observed.</summary>
    public List<SequenceRow> Rows { get; private init; } = [];

    public IReadOnlyList<ActionOutcome?> Outcomes { get; private init; } = [];

    public string Events { get; private init; } = "";

    /// <summary>The requests that <see cref="Events"/> shows.</summary>
    public List<WireRequest> RequestsOfEvents { get; private init; } = [];

    public static JudgedRun<TScheduler> Of(SweepSession session, TScheduler scheduler, Exception? failure)
    {
        if (failure is null)
        {
            return new JudgedRun<TScheduler>(scheduler, failure);
        }

        return new JudgedRun<TScheduler>(scheduler, failure)
        {
            Rows = SequenceRow.Of(session.ListLog()),
            Outcomes = [.. session.Actions.Outcomes],
            Events = session.Wire.Invoke(session.Wire.Log.FormatEvents),
            RequestsOfEvents = session.Wire.Invoke(session.Wire.Log.ListRequestsOfEvents),
        };
    }
}
