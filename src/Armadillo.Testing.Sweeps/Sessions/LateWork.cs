using Armadillo.Testing.Kits;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Sweeps;

/// <summary>The effects that follow an action only after the system has looked idle, as those of a job with a long interval do.</summary>
/// <param name="session">The sweep.</param>
internal sealed class LateWork(SweepSession session)
{
    private readonly HashSet<string> _known = [];
    private readonly HashSet<string> _examined = [];

    /// <summary>The effects for which a control is waiting, to see whether they come without a failure too.</summary>
    private HashSet<string> _suspected = [];

    private TimeSpan _patience;

    /// <summary>Whether each run must wait for late effects.</summary>
    public bool IsExpected => _known.Count + _suspected.Count > 0;

    /// <summary>Makes a control that waits for effects, unless one has done so before.</summary>
    /// <param name="effects">The names of the effects.</param>
    /// <param name="recoveryTimeout">How long the test lets a disturbed run wait.</param>
    /// <param name="runControlAsync">Makes the control.</param>
    /// <returns>Whether one of them has come, so that the earlier controls were too short.</returns>
    public async Task<bool> ExamineAsync(IEnumerable<string> effects, TimeSpan recoveryTimeout, Func<Task> runControlAsync)
    {
        _suspected = [.. effects.Where(_examined.Add)];
        if (_suspected.Count == 0)
        {
            return false;
        }

        var timing = session.Host.Timing;
        _patience = SweepTiming.Max(session.Host.Deadlines.Scale(recoveryTimeout), timing.Backoff) + timing.Silence;
        await runControlAsync().ConfigureAwait(false);
        var start = session.Actions.Outcomes.Min(outcome => outcome!.EndTimestamp);
        var found = ListEffectsSince(start).Intersect(_suspected).ToList();
        _suspected = [];
        _known.UnionWith(found);
        foreach (var name in found)
        {
            var text = $"failures and races at {name}, which comes long after the action";
            session.Coverage.AddGap(new SweepGap(GapKind.Points, text)
            {
                Observation = $"{text}; raise Tests:QuietPeriod above its delay",
                Subjects = [$"late {name}"],
                Advice = "Raise the setting Tests:QuietPeriod above its delay.",
            });
        }

        return found.Count > 0;
    }

    /// <summary>Waits until a late effect has followed the last action, or until the time for one has passed.</summary>
    public async Task WaitAsync()
    {
        if (!IsExpected)
        {
            return;
        }

        var start = session.Actions.Outcomes.Max(outcome => outcome?.EndTimestamp ?? 0);
        var awaited = _suspected.Count > 0 ? _suspected : _known;
        var (deadline, schedule) = (Deadline.After(_patience, TimeProvider.System), default(PollSchedule));
        while (!ListEffectsSince(start).Any(awaited.Contains) && !deadline.HasPassed)
        {
            var pause = deadline.Clamp(schedule.Next(PollSchedule.LongestPause));
            await Task.Delay(pause, TimeProvider.System, session.Host.CancellationToken).ConfigureAwait(false);
        }
    }

    private IEnumerable<string> ListEffectsSince(long timestamp) =>
        session.ListRequests().Where(logged => logged.HasEffect && logged.Timestamp > timestamp).Select(logged => logged.Name);
}
