using System.Globalization;

namespace Armadillo.Testing.Sweeps;

/// <summary>All durations by which sweeps decide. Each is a multiple of one of the first three, so they scale together.</summary>
/// <param name="Multiplier">The option TimeoutMultiplier.</param>
/// <param name="QuietPeriod">The option QuietPeriod, which users raise above the interval of a slow poller.</param>
internal sealed record SweepTiming(double Multiplier = 1, TimeSpan QuietPeriod = default)
{
    /// <summary>The time in which an application that has got a response sends its next requests, unless it computes or sleeps.</summary>
    public TimeSpan Reaction => TimeSpan.FromMilliseconds(30) * Multiplier;

    /// <summary>An application or a server that is silent for so long is waiting for something.</summary>
    public TimeSpan Silence => TimeSpan.FromSeconds(1) * Multiplier;

    /// <summary>The longest interval of the polls and heartbeats that a sweep learns.</summary>
    public TimeSpan PollInterval => Max(Silence, QuietPeriod);

    /// <summary>Requests that an application sends together arrive within this time, on open connections.</summary>
    public TimeSpan Burst => Reaction / 6;

    /// <summary>The time that a server gets for a request to which it does not respond.</summary>
    public TimeSpan Processing => 3 * Reaction;

    /// <summary>An application that neither sends nor computes for so long can do no more without the requests that are held.</summary>
    public TimeSpan Stillness => 5 * Reaction;

    /// <summary>The time from a message to the first request of its consumer.</summary>
    public TimeSpan Delivery => 7 * Reaction;

    /// <summary>An application that polls fast never stops using the CPU, so it counts as still after this time.</summary>
    public TimeSpan Computing => 1.5 * Silence;

    /// <summary>How long the idle system is watched. It contains each poll at least once.</summary>
    public TimeSpan Learning => 1.2 * PollInterval;

    /// <summary>How long a poll that was learned may take to come again.</summary>
    public TimeSpan PollTimeout => 2 * PollInterval;

    /// <summary>How long a recording waits for an effect of the one before, after the action has ended.</summary>
    public TimeSpan LateEffect => 3 * PollInterval;

    /// <summary>How long a run waits for its point after the action has ended. A point is worth more patience than a recording.</summary>
    public TimeSpan LatePoint => Max(10 * Silence, LateEffect);

    /// <summary>
    /// After this time, a request counts as waiting for a lock even if the server denies it, which may not know every wait.
    /// </summary>
    public TimeSpan LockTimeout => 5 * Silence;

    /// <summary>The least time for a retry after a backoff, and for the late work of an undisturbed action.</summary>
    public TimeSpan Backoff => 5 * Silence;

    /// <summary>The least time for a consumer to reconnect, or for a lease to expire. Some clients wait five seconds first.</summary>
    public TimeSpan Resumption => 10 * Silence;

    /// <summary>An order in which nobody can take a step for so long is given up. A server ends a deadlock sooner.</summary>
    public TimeSpan Standstill => 30 * Silence;

    public static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    public static string Format(TimeSpan duration) => string.Create(CultureInfo.InvariantCulture, $"{duration.TotalSeconds:0.##} s");
}
