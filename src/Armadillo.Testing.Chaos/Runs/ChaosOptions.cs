namespace Armadillo.Testing.Chaos;

/// <summary>
/// The schedule and the limits of a chaos run. Timeouts are multiplied by the option TimeoutMultiplier; durations are not.
/// </summary>
/// <remarks>Restarts and recoveries add to the duration of a run.</remarks>
public sealed record ChaosOptions
{
    /// <summary>The seed of the schedule. Default: that of <c>ARMADILLO_CHAOS_SEED</c>, or else a random one.</summary>
    public int? Seed { get; init; }

    /// <summary>The average time for which a fault lasts; each takes 0.5 to 1.5 times this. More than zero. Default: 3 s.</summary>
    public TimeSpan FaultDuration { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The average time without a fault, from the moment when the system works again. At least zero. Default: 1 s.</summary>
    public TimeSpan QuietDuration { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The average pause of a client between two operations. At least zero. Default: 5 ms.</summary>
    /// <remarks>After an error, a client waits up to 500 ms more.</remarks>
    public TimeSpan OperationInterval { get; init; } = TimeSpan.FromMilliseconds(5);

    /// <summary>
    /// The time after which a client abandons an operation, whose outcome is then unknown. It must be greater than zero. Default: 1 s.
    /// </summary>
    public TimeSpan OperationTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The time limit for the system's recovery after a fault, and for a last read. It must be greater than zero. Default: 60 s.
    /// </summary>
    /// <remarks>This also limits <c>Until</c>, a custom fault and <c>Arrange</c>.</remarks>
    public TimeSpan RecoveryTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Whether each client must succeed before the first fault, after each fault and in the last reads, which finds a server that stays
    /// broken. Turn it off where a client may stay with a server that refuses it; the report then names such clients. Default: true.
    /// </summary>
    public bool EveryClientMustRecover { get; init; } = true;

    /// <summary>How long missing values or messages may take to appear before they count as lost. At least zero. Default: 3 s.</summary>
    public TimeSpan SettleTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Returns whether an exception proves that its operation had no effect, as a refused connection or a rolled-back transaction does. The
    /// callback is not called for timeouts. By default, every exception leaves the outcome unknown.
    /// </summary>
    public Func<Exception, bool>? HadNoEffect { get; init; }

    /// <summary>
    /// The minimum number of successful operations since the first fault, at least 1. With fewer, the run is inconclusive. Default: 10.
    /// </summary>
    public int MinSuccesses { get; init; } = 10;

    /// <summary>
    /// The minimum share of successes for each kind of operation, from 0 to 1. With less, the run is inconclusive. Default: 0.05.
    /// </summary>
    public double MinSuccessShare { get; init; } = 0.05;

    /// <summary>The limits of the checker. Reaching one makes the run inconclusive.</summary>
    public CheckLimits Limits { get; init; } = new();

    /// <summary>
    /// The time for rerunning a failed schedule with fewer faults, to find the fewest that still fail. By default, the schedule is not
    /// shrunk.
    /// </summary>
    /// <remarks>
    /// <para>
    /// A failed schedule is rerun with fewer faults, until no fault can be left out or the time is up. A fault that is left out is replaced
    /// by a pause of the same length, and the first and last attempts have no fault at all. The message shows the smallest run that failed.
    /// In <c>ARMADILLO_CHAOS_SEED</c>, a value such as <c>1817104567:2,5</c> replays only its faults, and <c>1817104567:none</c> replays
    /// none.
    /// </para>
    /// <para>
    /// The attempts in between run only once, so a failure that depends on timing may keep faults that it does not need. <c>Invariant</c>,
    /// <c>Linearizable</c> and <c>Custom</c> need <c>Arrange</c> to restore their data. A <c>NoProgress</c> run is shrunk only with
    /// <c>Arrange</c>, and a run with a crash is never shrunk.
    /// </para>
    /// </remarks>
    public TimeSpan? ShrinkTimeout { get; init; }

    /// <summary>
    /// Puts the data into its initial state. The callback is called before the run, and before each attempt to shrink it. Default: none.
    /// </summary>
    public Func<CancellationToken, Task>? Arrange { get; init; }

    /// <summary>The value of the environment variable that replays a run.</summary>
    internal string? Replay { get; init; } = Environment.GetEnvironmentVariable(Reports.ReportText.SeedVariable);

    /// <exception cref="ArgumentException">Values are out of their ranges; the message names all.</exception>
    internal void Validate(string parameter)
    {
        var day = TimeSpan.FromDays(1);
        (bool IsValid, string Name, string Range)[] checks =
        [
            (FaultDuration > TimeSpan.Zero && FaultDuration <= day, nameof(FaultDuration), "more than zero and at most a day"),
            (QuietDuration >= TimeSpan.Zero && QuietDuration <= day, nameof(QuietDuration), "from zero to a day"),
            (OperationInterval >= TimeSpan.Zero && OperationInterval <= day, nameof(OperationInterval), "from zero to a day"),
            (OperationTimeout > TimeSpan.Zero && OperationTimeout <= day, nameof(OperationTimeout), "more than zero and at most a day"),
            (RecoveryTimeout > TimeSpan.Zero && RecoveryTimeout <= day, nameof(RecoveryTimeout), "more than zero and at most a day"),
            (!(ShrinkTimeout <= TimeSpan.Zero || ShrinkTimeout > day), nameof(ShrinkTimeout), "more than zero and at most a day"),
            (SettleTimeout >= TimeSpan.Zero && SettleTimeout <= day, nameof(SettleTimeout), "from zero to a day"),
            (MinSuccesses >= 1, nameof(MinSuccesses), "at least 1"),
            (MinSuccessShare is >= 0 and <= 1, nameof(MinSuccessShare), "from 0 to 1"),
            (Limits is not null, nameof(Limits), "set"),
        ];
        if (checks.Where(check => !check.IsValid).Select(check => $"{check.Name} must be {check.Range}.").ToList() is [_, ..] problems)
        {
            throw new ArgumentException(string.Join(' ', problems), parameter);
        }
    }
}
