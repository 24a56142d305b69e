namespace Armadillo.Testing.Sweeps.Races;

/// <summary>What the parts of a <see cref="RaceScheduler"/> share during its run.</summary>
/// <param name="knowledge">What earlier runs have shown. This run adds to it.</param>
/// <param name="plan">The beginning of the order.</param>
/// <param name="emit">Takes the commands.</param>
/// <param name="getNow">Returns the time of the current event.</param>
/// <param name="timerDecisions">Gets what a timer has decided, where no event could.</param>
internal sealed class RaceRun(
    RaceKnowledge knowledge, RacePlan plan, Action<SweepCommand> emit, Func<TimeSpan> getNow, ISet<string> timerDecisions)
{
    public RaceKnowledge Knowledge => knowledge;

    public RacePlan Plan => plan;

    public RaceTraffic Traffic { get; } = new(knowledge, emit);

    public SweepTiming Timing => knowledge.Timing;

    public TimeSpan Now => getNow();

    public IEnumerable<RaceAction> ActionsAndJobs => Traffic.Actions.Append(Traffic.Jobs);

    /// <summary>Names a request in a timer's decision.</summary>
    public static string Name(RaceRequest? request) => request?.Request switch
    {
        null => "its start",
        { IsTurn: true } turn => $"a turn to {turn.Pattern.Server}",
        var readable => readable.Pattern.Name,
    };

    public void Emit(SweepCommand command) => emit(command);

    public void AddTimerDecision(string decision) => timerDecisions.Add(decision);

    /// <summary>Returns how long an action may be silent until it counts as waiting for another.</summary>
    public TimeSpan GetStallTime(RaceAction action) => Timing.Silence + (2 * action.Profile.Duration);

    public bool IsAnotherUnderWay(RaceAction action) =>
        ActionsAndJobs.Where(other => other != action).Any(other => other is { IsStarted: true, UnderWayCount: > 0 });

    /// <summary>Returns the poll with which a job begins; null for an actor that is no job.</summary>
    public RequestPattern? FindPollOf(string actor) =>
        knowledge.Polls.Where((_, index) => RaceKnowledge.GetJobName(index) == actor).FirstOrDefault()?.Pattern;
}
