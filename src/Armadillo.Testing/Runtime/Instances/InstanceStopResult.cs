namespace Armadillo.Testing.Diagnostics;

/// <summary>The result of the stop of one instance.</summary>
/// <param name="Name">The instance.</param>
/// <param name="Exit">The exit of the instance's process, or <see langword="null"/> if the instance was never launched.</param>
/// <param name="IsClean">Whether the server stopped gracefully within the grace period.</param>
/// <param name="WasForced">Whether the server was killed because it did not stop in time.</param>
/// <param name="Duration">The time between the stop request and the exit.</param>
public sealed record InstanceStopResult(string Name, ProcessExit? Exit, bool IsClean, bool WasForced, TimeSpan Duration)
{
    /// <summary>The server's stacks before it had to be killed, or <see langword="null"/> if it stopped in time.</summary>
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
