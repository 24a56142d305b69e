namespace Armadillo.Testing.ArangoDb;

/// <summary>
/// Timing of elections and of the supervision. The short default election timeouts apply to the emulator and with
/// <see cref="ClusterSpec.FastElections"/>. Otherwise a real arangod gets its own defaults, 1 s and 5 s, unless you change one of the two.
/// </summary>
public sealed record AgencyTiming
{
    /// <summary>Time between two heartbeats of an emulated server with <see cref="ClusterSpec.FastFailover"/>.</summary>
    internal static readonly TimeSpan EmulatedHeartbeatInterval = TimeSpan.FromSeconds(0.1);

    /// <summary>Time between two heartbeats of a real server; not an option of arangod.</summary>
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(1);

    /// <summary>Minimum time without a message from the leader before an agent starts an election. Default: 0.25 s; at least 0.15 s.</summary>
    public TimeSpan ElectionTimeoutMin { get; init; } = TimeSpan.FromSeconds(0.25);

    /// <summary>Maximum of the time before an agent starts an election. Default: 1 s; more than twice <see cref="ElectionTimeoutMin"/>.</summary>
    public TimeSpan ElectionTimeoutMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Time between two rounds of the supervision. Default: 1 s.</summary>
    public TimeSpan SupervisionFrequency { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Age of a heartbeat up to which a server is GOOD. Default: 5 s.</summary>
    public TimeSpan SupervisionOkThreshold { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Age of a heartbeat from which a server is FAILED. Default: 10 s. Heartbeats come each second.</summary>
    public TimeSpan SupervisionGracePeriod { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Whether log entries are synced to disk before they are acknowledged. Default: no, which is faster and loses entries only when the machine crashes.</summary>
    public bool WaitForSync { get; init; }

    /// <summary>
    /// The timing for <see cref="ClusterSpec.FastFailover"/>. Each threshold is a multiple of the time between two heartbeats, so that a late one
    /// on a busy machine does not fail a server. A real supervision keeps the time of the last one in whole seconds, which costs up to
    /// one more.
    /// </summary>
    internal AgencyTiming ForFastFailover(bool isEmulator)
    {
        var heartbeat = isEmulator ? EmulatedHeartbeatInterval : HeartbeatInterval;
        return this with
        {
            SupervisionFrequency = isEmulator ? EmulatedHeartbeatInterval : HeartbeatInterval / 2,
            SupervisionOkThreshold = heartbeat * 3,
            SupervisionGracePeriod = heartbeat * (isEmulator ? 6 : 5),
        };
    }

    /// <summary>With short timeouts, real agents on a busy machine hold needless elections, and each delays FAILED by up to 55 s.</summary>
    internal AgencyTiming ForRealAgents()
    {
        var defaults = new AgencyTiming();
        if (ElectionTimeoutMin != defaults.ElectionTimeoutMin || ElectionTimeoutMax != defaults.ElectionTimeoutMax)
        {
            return this;
        }

        return this with { ElectionTimeoutMin = TimeSpan.FromSeconds(1), ElectionTimeoutMax = TimeSpan.FromSeconds(5) };
    }

    /// <summary>Returns whether times were set that <see cref="ClusterSpec.FastFailover"/> would override.</summary>
    internal bool HasCustomSupervisionTimes()
    {
        var defaults = new AgencyTiming();
        return (SupervisionFrequency, SupervisionOkThreshold, SupervisionGracePeriod)
            != (defaults.SupervisionFrequency, defaults.SupervisionOkThreshold, defaults.SupervisionGracePeriod);
    }

    internal static IEnumerable<string> FindAgentCountProblems(int agentCount) =>
        agentCount >= 1 && agentCount % 2 == 1 ? [] : [$"Agents is {agentCount}; it must be an odd number, because a Raft group needs a majority. Use 1, 3 or 5."];

    internal IEnumerable<string> FindProblems()
    {
        if (ElectionTimeoutMin < TimeSpan.FromSeconds(0.15))
        {
            yield return $"AgencyTiming.ElectionTimeoutMin is {ElectionTimeoutMin.TotalSeconds} s; it must be at least 0.15 s.";
        }

        if (ElectionTimeoutMax <= ElectionTimeoutMin * 2)
        {
            yield return $"AgencyTiming.ElectionTimeoutMax is {ElectionTimeoutMax.TotalSeconds} s; it must be more than twice ElectionTimeoutMin ({ElectionTimeoutMin.TotalSeconds} s).";
        }

        if (SupervisionFrequency <= TimeSpan.Zero)
        {
            yield return $"AgencyTiming.SupervisionFrequency is {SupervisionFrequency.TotalSeconds} s; it must be more than zero.";
        }

        if (SupervisionGracePeriod < SupervisionOkThreshold)
        {
            yield return $"AgencyTiming.SupervisionGracePeriod is {SupervisionGracePeriod.TotalSeconds} s; it must not be less than SupervisionOkThreshold ({SupervisionOkThreshold.TotalSeconds} s).";
        }
    }
}
