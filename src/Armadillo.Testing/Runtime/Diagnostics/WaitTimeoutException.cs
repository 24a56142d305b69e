using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing;

/// <summary>
/// The exception that is thrown when a condition is not met in time. The message contains the last observation and the state of every
/// instance.
/// </summary>
public sealed class WaitTimeoutException(string message, Observation lastObservation) : TimeoutException(message)
{
    /// <summary>The result of the last check.</summary>
    public Observation LastObservation { get; } = lastObservation;
}
