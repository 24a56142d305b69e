namespace Armadillo.Testing.Diagnostics;

/// <summary>The exception that is thrown when alerts were raised during a test and the option <c>Tests:FailOnAlerts</c> is set.</summary>
public sealed class AlertException : Exception
{
    internal AlertException(IReadOnlyList<string> alerts)
        : base($"The test raised {(alerts.Count == 1 ? "an alert" : $"{alerts.Count} alerts")}: {string.Join("; ", alerts)}.")
    {
    }
}
