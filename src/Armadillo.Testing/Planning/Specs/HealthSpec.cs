namespace Armadillo.Testing;

/// <summary>Describes how the health of an instance is monitored. Checks pause while the instance is suspended or not running.</summary>
public sealed record HealthSpec
{
    /// <summary>Disables health checks. Only the exit of the process is monitored.</summary>
    public static HealthSpec None { get; } = new() { Condition = Condition.Launched };

    /// <summary>The condition that a healthy instance meets.</summary>
    public required Condition Condition { get; init; }

    /// <summary>The time between two checks. Default: 5 s.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The timeout of one check. Default: 3 s; multiplied by the option TimeoutMultiplier.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The number of consecutive failures that make an instance unhealthy, at least 1. Default: 3.</summary>
    public int Retries { get; init; } = 3;

    /// <summary>The time after readiness in which failures do not count until the first success. Default: none.</summary>
    public TimeSpan StartPeriod { get; init; }

    /// <summary>
    /// Whether an unhealthy instance is killed and started again, within its <see cref="InstanceSpec.Restart"/> policy. Default: false.
    /// </summary>
    public bool RestartWhenUnhealthy { get; init; }

    /// <summary>Whether it follows from the readiness condition. The first check then comes after the first interval.</summary>
    internal bool IsDefault { get; private init; }

    /// <summary>Returns the health check of an instance whose spec names none.</summary>
    internal static HealthSpec CreateDefault(InstanceSpec instance) => new() { Condition = instance.Readiness.HealthPart ?? Condition.Launched, IsDefault = true };
}

/// <summary>A limit on restarts, with increasing delays between them.</summary>
public sealed record RestartPolicy
{
    /// <summary>Never restarts.</summary>
    public static RestartPolicy Never { get; } = new() { Limit = 0 };

    /// <summary>The maximum number of restarts, 0 or more. Default: 3.</summary>
    public int Limit { get; init; } = 3;

    /// <summary>The pause before the first restart. Default: 200 ms. Doubles each time.</summary>
    public TimeSpan FirstDelay { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>The longest pause. Default: 10 s.</summary>
    public TimeSpan MaxDelay { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Time after the first launch in which restarts after crashes do not count, also those of the start: what the program needs may still be
    /// starting. Default: none.
    /// </summary>
    internal TimeSpan SettlingTime { get; init; }

    /// <summary>Restarts after each failure, up to <paramref name="limit"/> times.</summary>
    public static RestartPolicy OnFailure(int limit) => new() { Limit = limit };
}
