namespace Armadillo.Testing.FailurePoints;

/// <summary>How a race sweep runs.</summary>
public sealed record RaceOptions
{
    /// <summary>Creates what the actions need, after each reset. Default: nothing.</summary>
    public Func<CancellationToken, Task>? Arrange { get; init; }

    /// <summary>How often an order may interrupt an action that could go on, 1 or more. Default: 2.</summary>
    public int MaxPreemptions { get; init; } = 2;

    /// <summary>The budget: the number of orders after which the sweep ends, 3 or more. Default: 200.</summary>
    public int MaxOrders { get; init; } = 200;

    /// <summary>
    /// How long a broken invariant is retried after the system has become idle. Default: zero; multiplied by the option TimeoutMultiplier.
    /// </summary>
    public TimeSpan RecoveryTimeout { get; init; }

    /// <summary>
    /// The only order to try after the serial ones, as a failed sweep names it, for example <c>ABBA</c>. Each letter is one step of the
    /// first or the second action. Default: all.
    /// </summary>
    public string? Only { get; init; }

    /// <inheritdoc cref="SweepOptions.Output"/>
    public Action<string>? Output { get; init; }

    /// <exception cref="ArgumentException">A value is invalid; the message lists all of them.</exception>
    internal void Validate(string parameter)
    {
        var problems = new List<string>();
        if (MaxPreemptions < 1)
        {
            problems.Add($"{nameof(MaxPreemptions)} is {MaxPreemptions}; it must be 1 or more.");
        }

        if (MaxOrders < 3)
        {
            problems.Add($"{nameof(MaxOrders)} is {MaxOrders}; it must be 3 or more, because two orders are serial.");
        }

        if (RecoveryTimeout < TimeSpan.Zero)
        {
            problems.Add($"{nameof(RecoveryTimeout)} is {RecoveryTimeout}; it must be zero or more.");
        }

        if (Only is not null && (Only.Length == 0 || Only.AsSpan().ContainsAnyExcept('A', 'B')))
        {
            problems.Add($"{nameof(Only)} is '{Only}'; it must consist of the letters A and B.");
        }

        if (problems.Count > 0)
        {
            throw new ArgumentException(string.Join(' ', problems), parameter);
        }
    }
}
