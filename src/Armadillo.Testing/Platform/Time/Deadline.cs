using System.ComponentModel;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Kits;

/// <summary>
/// A monotonic point in time that every wait inside an operation is clamped to. Changing the wall clock does not move it, and
/// the time that somebody spends at a breakpoint does not count.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly struct Deadline : IEquatable<Deadline>
{
    /// <summary>No timer can be set for longer.</summary>
    internal static readonly TimeSpan LongestTimer = TimeSpan.FromDays(49);

    private readonly TimeProvider? _time;
    private readonly long _timestamp;

    private Deadline(TimeProvider time, long timestamp)
    {
        _time = time;
        _timestamp = timestamp;
    }

    /// <summary>A deadline that never passes.</summary>
    public static Deadline Never => default;

    /// <summary>Remaining time, never negative; <see cref="Timeout.InfiniteTimeSpan"/> for <see cref="Never"/>.</summary>
    public TimeSpan Remaining
    {
        get
        {
            if (_time is null)
            {
                return Timeout.InfiniteTimeSpan;
            }

            var remaining = _time.GetElapsedTime(_time.GetTimestamp(), _timestamp);
            return remaining > TimeSpan.Zero ? remaining : TimeSpan.Zero;
        }
    }

    /// <summary>Whether the deadline has passed.</summary>
    public bool HasPassed => _time is not null && Remaining == TimeSpan.Zero;

    /// <summary>The point <paramref name="timeout"/> from now.</summary>
    /// <param name="timeout">Zero or more; <see cref="Timeout.InfiniteTimeSpan"/> gives <see cref="Never"/>.</param>
    /// <param name="time">The clock.</param>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative.</exception>
    public static Deadline After(TimeSpan timeout, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(time);
        if (timeout == Timeout.InfiniteTimeSpan)
        {
            return Never;
        }

        ArgumentOutOfRangeException.ThrowIfLessThan(timeout, TimeSpan.Zero);
        time = GetClock(time);
        var ticks = timeout.TotalSeconds * time.TimestampFrequency;
        return new Deadline(time, ticks >= long.MaxValue / 2 ? long.MaxValue / 2 : time.GetTimestamp() + (long)ticks);
    }

    /// <summary>Returns the clock for other timeouts than deadlines. It stands still while somebody is at a breakpoint.</summary>
    /// <param name="time">The clock of the service container. Any other than the system's is returned as it is.</param>
    public static TimeProvider GetClock(TimeProvider time) => time == TimeProvider.System ? DebuggerClock.Shared : time;

    /// <summary>The earlier of two deadlines of the same clock.</summary>
    public Deadline LimitTo(Deadline other)
    {
        if (_time is null)
        {
            return other;
        }

        return other._time is null || _timestamp <= other._timestamp ? this : other;
    }

    /// <summary>The shorter of <paramref name="duration"/> and what is left.</summary>
    public TimeSpan Clamp(TimeSpan duration)
    {
        var remaining = Remaining;
        return remaining == Timeout.InfiniteTimeSpan || (duration != Timeout.InfiniteTimeSpan && duration < remaining) ? duration : remaining;
    }

    /// <summary>A source that is cancelled when the deadline passes or <paramref name="cancellationToken"/> is; dispose it.</summary>
    public CancellationTokenSource CreateTokenSource(CancellationToken cancellationToken)
    {
        if (_time is null)
        {
            return CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        }

        var remaining = Remaining;
        return new LinkedTimer(remaining < LongestTimer ? remaining : LongestTimer, _time, cancellationToken);
    }

    /// <inheritdoc/>
    public bool Equals(Deadline other) => ReferenceEquals(_time, other._time) && _timestamp == other._timestamp;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is Deadline other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(_time, _timestamp);

    /// <summary>Whether both are the same point of the same clock.</summary>
    public static bool operator ==(Deadline left, Deadline right) => left.Equals(right);

    /// <summary>Whether they differ.</summary>
    public static bool operator !=(Deadline left, Deadline right) => !left.Equals(right);

    /// <summary>Frees the timer and the registration together.</summary>
    private sealed class LinkedTimer : CancellationTokenSource
    {
        private readonly CancellationTokenRegistration _fromCaller;

        public LinkedTimer(TimeSpan delay, TimeProvider time, CancellationToken caller)
            : base(delay, time) => _fromCaller = caller.UnsafeRegister(static self => ((LinkedTimer)self!).Cancel(), this);

        protected override void Dispose(bool disposing)
        {
            if (disposing)
            {
                _fromCaller.Dispose();
            }

            base.Dispose(disposing);
        }
    }
}
