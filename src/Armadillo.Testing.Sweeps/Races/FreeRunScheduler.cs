namespace Armadillo.Testing.Sweeps.Races;

/// <summary>
/// Starts all actions at once, for races that no proxy can schedule, such as one within a statement. It can hold the first of two
/// conflicting requests until the second has arrived, so that the server runs both at the same moment.
/// </summary>
/// <param name="timing">The durations.</param>
/// <param name="actionCount">The number of actions.</param>
/// <param name="meeting">The requests that are released together; none for a run in which nothing is held.</param>
/// <param name="delaysCommits">Whether both run before either commits, where the protocol allows that. It takes longer.</param>
internal sealed class FreeRunScheduler(SweepTiming timing, int actionCount, IReadOnlySet<RequestPattern> meeting, bool delaysCommits)
    : Scheduler(timing)
{
    private readonly List<WireRequest> _held = [];
    private int _endedCount;
    private bool _isOver;

    /// <summary>Whether two requests were released together.</summary>
    public bool HaveMet { get; private set; }

    protected override void Observe(SweepEvent happened)
    {
        _endedCount += happened is SweepEvent.ActionEnded ? 1 : 0;
        if (!_isOver && happened is SweepEvent.RequestArrived { Request: var request } && meeting.Contains(request.Pattern))
        {
            _held.Add(request);
            Emit(new SweepCommand.Hold(request.Id));
        }
    }

    protected override IEnumerable<Wait> Run()
    {
        for (var index = 0; index < actionCount; index++)
        {
            Emit(new SweepCommand.StartAction(index));
        }

        yield return Until(() => _held.Count > 0 || _endedCount == actionCount, Timing.Standstill);
        yield return Until(() => _held.Count > 1 || _endedCount >= actionCount - 1, Timing.Delivery);
        (_isOver, HaveMet) = (true, _held.Count > 1);
        if (HaveMet && delaysCommits && _held.TrueForAll(request => request.CommitsSeparately))
        {
            _held.ForEach(request => Emit(new SweepCommand.ReleaseUncommitted(request.Id)));
            yield return Pause(Timing.Processing);
        }

        _held.ForEach(request => Emit(new SweepCommand.Release(request.Id)));
        yield return Until(() => _endedCount == actionCount, Timing.Standstill);
        Emit(new SweepCommand.Finish());
    }
}
