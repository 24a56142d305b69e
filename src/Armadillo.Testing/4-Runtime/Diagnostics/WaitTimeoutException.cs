namespace Armadillo.Testing;

/// <summary>A condition was not met in time. The message contains the last observation and the state of every instance.</summary>
public sealed class WaitTimeoutException(string message, Observation lastObservation) : TimeoutException(message)
{
    /// <summary>Result of the last check.</summary>
    public Observation LastObservation { get; } = lastObservation;
}
