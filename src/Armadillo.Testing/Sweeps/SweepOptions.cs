namespace Armadillo.Testing.FailurePoints;

/// <summary>How a sweep runs.</summary>
public sealed record SweepOptions
{
    /// <summary>Creates what the action needs, after each reset. Its calls are not swept. Default: nothing.</summary>
    public Func<CancellationToken, Task>? Arrange { get; init; }

    /// <summary>
    /// Whether each point throws instead of crashing the process. The points are then activities and marked failure points, and never
    /// those of the connections. Default: no.
    /// </summary>
    public bool Throw { get; init; }

    /// <summary>Time that the application gets to restore the invariant. Default: 10 s, times the option TimeoutMultiplier.</summary>
    public TimeSpan RecoveryTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The only point to try, as a failed sweep names it, for example <c>after INSERT orders</c>. Default: all.</summary>
    public string? Only { get; init; }

    /// <summary>Whether the sweep ends at the first point that breaks the invariant. Default: no.</summary>
    public bool StopAtFirstFailure { get; init; }

    /// <summary>
    /// Gets the progress and the summary of a sweep that has passed. Default: the summary goes to the output of the test, and a long sweep
    /// shows its progress on the console.
    /// </summary>
    public Action<string>? Output { get; init; }
}
