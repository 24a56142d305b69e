namespace Armadillo.Testing.Chaos;

/// <summary>
/// The schedule and the limits of a chaos run. Timeouts are multiplied by the option TimeoutMultiplier; durations are not.
/// </summary>
public sealed record ChaosOptions
{
    /// <summary>The seed of the schedule. Default: that of <c>ARMADILLO_CHAOS_SEED</c>, or else a random one.</summary>
    public int? Seed { get; init; }

    /// <summary>The average time for which a fault lasts; each takes 0.5 to 1.5 times this. More than zero. Default: 3 s.</summary>
    public TimeSpan FaultDuration { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The average time without a fault, from the moment when the system works again. At least zero. Default: 1 s.</summary>
    public TimeSpan QuietDuration { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The average pause of a client between two operations. At least zero. Default: 5 ms.</summary>
    public TimeSpan OperationInterval { get; init; } = TimeSpan.FromMilliseconds(5);

    /// <summary>When a client gives up an operation, whose outcome is then unknown. More than zero. Default: 1 s.</summary>
    public TimeSpan OperationTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long the system may take to work again after a fault, and the most time that a last read gets. More than zero. Default: 60 s.
    /// </summary>
    public TimeSpan RecoveryTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Whether each client must succeed before the first fault, after each fault and in the last reads, which finds a server that stays
    /// broken. Turn it off where a client may stay with a server that refuses it; the report then names such clients. Default: yes.
    /// </summary>
    public bool EveryClientMustRecover { get; init; } = true;

    /// <summary>How long missing values or messages may take to appear before they count as lost. At least zero. Default: 3 s.</summary>
    public TimeSpan SettleTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Returns whether an exception proves that its operation had no effect, as a refused connection or a rolled-back transaction does.
    /// It is not asked about timeouts. Default: none does, so every exception leaves the outcome unknown.
    /// </summary>
    public Func<Exception, bool>? HadNoEffect { get; init; }

    /// <summary>With fewer successful operations since the first fault, the run is inconclusive. At least 1. Default: 10.</summary>
    public int MinSuccesses { get; init; } = 10;

    /// <summary>The same for the share of each kind of operation that has succeeded, from 0 to 1. Default: 0.05.</summary>
    public double MinSuccessShare { get; init; } = 0.05;

    /// <summary>The limits of the checker. At one of them, the run is inconclusive.</summary>
    public CheckLimits Limits { get; init; } = new();

    /// <summary>
    /// How long a schedule that has failed is run again with fewer faults, to find the fewest that still fail. Default: it is not shrunk.
    /// </summary>
    public TimeSpan? ShrinkTimeout { get; init; }

    /// <summary>
    /// Puts the data into its initial state. Is called before the run, and before each run that shrinks it. Default: nothing.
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
