namespace Armadillo.Testing.FailurePoints;

/// <summary>How a sweep runs.</summary>
public sealed record SweepOptions
{
    /// <summary>Creates what the action needs, after each reset. Its calls are not swept. Default: nothing.</summary>
    public Func<CancellationToken, Task>? Arrange { get; init; }

    /// <summary>Whether each point throws instead of crashing the process. Default: no.</summary>
    public bool Throw { get; init; }

    /// <summary>Time that the application gets to restore the invariant. Default: 10 s, times the option TimeoutMultiplier.</summary>
    public TimeSpan RecoveryTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The only point to try, as a failed sweep names it, for example <c>after Npgsql #1</c>. Default: all.</summary>
    public string? Only { get; init; }
}
