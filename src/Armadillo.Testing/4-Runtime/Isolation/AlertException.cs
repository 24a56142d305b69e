namespace Armadillo.Testing;

/// <summary>Alerts were raised during a test, and the option <c>Tests:FailOnAlerts</c> makes them failures.</summary>
public sealed class AlertException : Exception
{
    internal AlertException(IReadOnlyList<string> alerts)
        : base($"The test raised {(alerts.Count == 1 ? "an alert" : $"{alerts.Count} alerts")}: {string.Join("; ", alerts)}.") => Alerts = alerts;

    /// <summary>What was seen, oldest first.</summary>
    public IReadOnlyList<string> Alerts { get; }
}
