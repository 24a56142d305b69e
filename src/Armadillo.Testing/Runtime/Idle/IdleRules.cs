using System.Collections.Immutable;

namespace Armadillo.Testing.Idle;

/// <summary>The durations of one wait for an idle system, and what may count as a heartbeat in it.</summary>
/// <param name="QuietPeriod">How long nothing may happen.</param>
/// <param name="Timeout">How long activity may go on after the first quiet period could have ended.</param>
internal sealed record IdleRules(TimeSpan QuietPeriod, TimeSpan Timeout)
{
    /// <summary>How often something must have happened to count as a heartbeat.</summary>
    public const int MinBeats = 3;

    /// <summary>How many times the timeout a start gets while its data grows.</summary>
    public const int SeedFactor = 4;

    /// <summary>Ends the wait for a start whose application never gets a CPU.</summary>
    public static readonly TimeSpan MaxCpuWait = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan _writesPatience = TimeSpan.FromSeconds(2);

    /// <summary>An ORM can take seconds to build its model.</summary>
    private static readonly TimeSpan _computingPatience = TimeSpan.FromSeconds(10);

    /// <summary>What the applications were doing without being asked when the baseline was captured.</summary>
    public ImmutableHashSet<string> Heartbeats { get; init; } = [];

    /// <summary>Whether the wait is for applications to start. No test has asked for anything, so what repeats is a heartbeat.</summary>
    public bool IsStartup { get; init; }

    /// <summary>A stalled test process takes few samples, and must not mistake its own pause for that of the system.</summary>
    public int MinQuietRounds { get; init; } = 3;

    /// <summary>A slower heartbeat leaves room for a quiet period, and need not be recognized.</summary>
    public TimeSpan LongestBeatInterval => QuietPeriod + _writesPatience;

    /// <summary>Returns how long something must repeat without any progress until it is ignored; null for never.</summary>
    public TimeSpan? GetPatience(ActivityMarkKind kind)
    {
        // Connections come and go with a poller that has no pool. Its queries count as little as those on a pooled connection.
        if (!IsStartup && kind != ActivityMarkKind.Connections)
        {
            return null;
        }

        return kind == ActivityMarkKind.Computing ? _computingPatience : _writesPatience;
    }

    /// <summary>Returns whether activity at this time after the beginning of the wait makes it fail.</summary>
    public bool IsTooLate(TimeSpan time)
    {
        // A start also needs the time to see a heartbeat whose interval is almost the quiet period.
        var quietPeriods = IsStartup ? MinBeats + 1 : 1;
        return Timeout != System.Threading.Timeout.InfiniteTimeSpan && time - (QuietPeriod * quietPeriods) > Timeout;
    }

    /// <summary>Returns the same for a start whose data is growing.</summary>
    public bool IsTooLateForSeed(TimeSpan time) => IsTooLate(time) && time - LongestBeatInterval > Timeout * SeedFactor;
}
