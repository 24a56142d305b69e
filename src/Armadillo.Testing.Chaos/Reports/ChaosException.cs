namespace Armadillo.Testing.Chaos;

/// <summary>The exception that is thrown when a chaos run does not pass.</summary>
public sealed class ChaosException : Exception
{
    internal ChaosException(ChaosReport report, Exception? cause)
        : base(report.ToString(), cause) => Report = report;

    /// <summary>The verdict and what led to it. After shrinking, those of the smallest run that has failed.</summary>
    public ChaosReport Report { get; }
}
