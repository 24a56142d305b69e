namespace Armadillo.Testing.Chaos;

/// <summary>How a chaos run has ended.</summary>
public enum ChaosVerdict
{
    /// <summary>The run shows nothing: a nemesis had no effect, hardly any operation succeeded, or the checker reached a limit.</summary>
    Inconclusive,

    /// <summary>The run's faults took effect, the system recovered, and the history is correct.</summary>
    Passed,

    /// <summary>The history is wrong. This verdict takes precedence over all others.</summary>
    Violated,

    /// <summary>The system did not recover from a fault in time.</summary>
    NoProgress,

    /// <summary>A server exited unexpectedly.</summary>
    Crashed,
}
