using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Readiness;

/// <summary>
/// One wait for one condition. Checks at once, then whenever a probe is notified of a change, and otherwise with growing pauses.
/// </summary>
internal sealed class ConditionWait : IDisposable
{
    /// <summary>
    /// A check without an answer, for example from a suspended server, is cancelled and repeated. The next one gets twice the time, because a
    /// command may need it.
    /// </summary>
    private static readonly TimeSpan FirstCheckTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Limits how often a noisy log triggers a check: a refused connection is cheap, a request to a busy server is not.</summary>
    private const int PauseToCheckRatio = 4;

    private static readonly TimeSpan MinCheckTimeout = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan MaxPauseAfterActivity = TimeSpan.FromMilliseconds(10);

    private readonly Condition _condition;
    private readonly TimeProvider _time;
    private readonly AsyncAutoResetEvent _wake = new();
    private readonly ConditionProbe _probe;
    private readonly Action<Observation>? _onChange;
    private readonly long _startTimestamp;
    private readonly IDisposable[] _logSubscriptions;
    private bool _wasNotified;
    private bool _sawActivity;

    public ConditionWait(
        Condition condition,
        IInstanceInfo? target,
        IReadOnlyList<IInstanceInfo> instances,
        HttpClient http,
        TimeProvider time,
        Action<Observation>? onChange,
        double timeoutMultiplier = 1)
    {
        _condition = condition;
        _time = time;
        _onChange = onChange;
        _startTimestamp = time.GetTimestamp();

        // Servers log when something changes, so a log line triggers a check.
        var watched = target is null ? instances : [target];
        _logSubscriptions = [.. watched.Select(t => t.Log.SubscribeToActivity(OnLogActivity))];
        try
        {
            _probe = condition.CreateProbe(new ConditionContext(target, instances, http, time, OnNotified) { TimeoutMultiplier = timeoutMultiplier });
        }
        catch
        {
            Unsubscribe();
            throw;
        }
    }

    /// <summary>Longest pause between two checks. Default: 500 ms.</summary>
    public TimeSpan LongestPause { get; init; } = PollSchedule.LongestPause;

    /// <summary>Waits until the condition is met, or until its own timeout or <paramref name="deadline"/> passes.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<ConditionOutcome> RunAsync(Deadline deadline, CancellationToken cancellationToken)
    {
        var schedule = default(PollSchedule);
        var checkTimeout = FirstCheckTimeout;
        Observation? last = null;
        var lastCheckedAt = _startTimestamp;
        while (true)
        {
            var checkedAt = _time.GetTimestamp();
            var (observation, wasCutOff) = await CheckAsync(Deadline.After(checkTimeout, _time).LimitTo(deadline), cancellationToken).ConfigureAwait(false);
            if (wasCutOff && deadline.HasPassed && last is not null && !observation.IsMet)
            {
                // On a busy machine there was no time for an answer, and the one before says more.
                return new ConditionOutcome(last, _time.GetElapsedTime(lastCheckedAt), _time.GetElapsedTime(_startTimestamp));
            }

            if (_time.GetElapsedTime(checkedAt) >= checkTimeout)
            {
                checkTimeout *= 2;
            }

            if (observation.Summary != last?.Summary)
            {
                _onChange?.Invoke(observation);
            }

            (last, lastCheckedAt) = (observation, checkedAt);
            if (observation.IsMet || observation.HasTimedOut || deadline.HasPassed)
            {
                return new ConditionOutcome(observation, _time.GetElapsedTime(checkedAt), _time.GetElapsedTime(_startTimestamp));
            }

            await PauseAsync(deadline.Clamp(schedule.Next(LongestPause)), checkedAt, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Completes with a notification, soon after a log line, or after the pause.</summary>
    private async Task PauseAsync(TimeSpan pause, long checkedAt, CancellationToken cancellationToken)
    {
        var checkEndTimestamp = _time.GetTimestamp();
        var requiredPause = _time.GetElapsedTime(checkedAt, checkEndTimestamp) * PauseToCheckRatio;
        requiredPause = requiredPause < MinPause ? MinPause : requiredPause > MaxPauseAfterActivity ? MaxPauseAfterActivity : requiredPause;
        // Timers truncate to whole milliseconds, so a fraction of one would be no pause at all.
        var roundedPause = TimeSpan.FromMilliseconds(Math.Ceiling(pause.TotalMilliseconds));
        await _wake.WaitAsync(roundedPause, _time, cancellationToken).ConfigureAwait(false);
        var sinceCheck = _time.GetElapsedTime(checkEndTimestamp);
        if (!Interlocked.Exchange(ref _wasNotified, false) && Interlocked.Exchange(ref _sawActivity, false) && sinceCheck < requiredPause)
        {
            await Task.Delay(requiredPause - sinceCheck, _time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Checks once, until the deadline at the latest.</summary>
    public async Task<Observation> CheckOnceAsync(Deadline deadline, CancellationToken cancellationToken) =>
        (await CheckAsync(deadline, cancellationToken).ConfigureAwait(false)).Observation;

    private void OnNotified()
    {
        _wasNotified = true;
        _wake.Set();
    }

    private void OnLogActivity()
    {
        _sawActivity = true;
        _wake.Set();
    }

    public void Dispose()
    {
        Unsubscribe();
        _probe.Dispose();
    }

    private void Unsubscribe()
    {
        foreach (var subscription in _logSubscriptions)
        {
            subscription.Dispose();
        }
    }

    /// <summary>Returns the time limit of the next check. The last one before the deadline still gets some time, otherwise a short wait could end without any observation.</summary>
    internal static Deadline GetCheckLimit(Deadline deadline, TimeProvider time) =>
        deadline.Remaining is var remaining && remaining != Timeout.InfiniteTimeSpan && remaining < MinCheckTimeout ? Deadline.After(MinCheckTimeout, time) : deadline;

    private async Task<(Observation Observation, bool WasCutOff)> CheckAsync(Deadline deadline, CancellationToken cancellationToken)
    {
        LibraryWork.Enter();
        using var source = GetCheckLimit(deadline, _time).CreateTokenSource(cancellationToken);
        var observation = await _probe.CheckAsync(_condition, source.Token).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return (observation, source.IsCancellationRequested);
    }
}

/// <summary>How a wait ended.</summary>
/// <param name="LastObservation">The last observation.</param>
/// <param name="TimeSinceLastCheck">Time since the last check.</param>
/// <param name="Duration">Time since the wait began.</param>
internal sealed record ConditionOutcome(Observation LastObservation, TimeSpan TimeSinceLastCheck, TimeSpan Duration);
