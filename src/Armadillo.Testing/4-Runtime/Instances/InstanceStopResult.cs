namespace Armadillo.Testing;

/// <summary>Result of the stop of one instance.</summary>
/// <param name="Name">The instance.</param>
/// <param name="Exit">Exit of its process; <see langword="null"/> if it was never launched.</param>
/// <param name="IsClean">Whether it stopped gracefully within the grace period.</param>
/// <param name="WasForced">Whether it was killed because it did not stop in time.</param>
/// <param name="Duration">Time between the stop request and the exit.</param>
public sealed record InstanceStopResult(string Name, ProcessExit? Exit, bool IsClean, bool WasForced, TimeSpan Duration)
{
    /// <summary>What it was doing when it had to be killed; <see langword="null"/> when it stopped by itself.</summary>
    public InstanceStacks? StacksBeforeKill { get; init; }

    /// <summary>Sanitizer reports that were new when the process exited. With the option <c>Crashes:Sanitizers</c> at its default, such a stop is not clean.</summary>
    public IReadOnlyList<SanitizerReport> SanitizerReports { get; init; } = [];

    /// <inheritdoc/>
    public override string ToString()
    {
        var end = $"{Name}: {(WasForced ? "did not end by itself, " : "")}{Exit?.ToString() ?? "never launched"}{(IsClean ? "" : " (not clean)")}";
        IEnumerable<object> findings = StacksBeforeKill?.CurrentFrame is null ? SanitizerReports : [StacksBeforeKill, .. SanitizerReports];
        return string.Join("; ", findings.Prepend(end));
    }
}
