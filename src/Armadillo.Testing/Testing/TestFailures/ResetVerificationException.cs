namespace Armadillo.Testing.Diagnostics;

/// <summary>
/// The exception that is thrown when a server differs from its baseline after the reset. It requires <see cref="TestOptions.VerifyReset"/>.
/// </summary>
public sealed class ResetVerificationException : Exception
{
    internal ResetVerificationException(string topology, IReadOnlyList<string> differences)
        : base($"Topology '{topology}' differs from its baseline after the reset (- is missing, + is new). Either an application writes "
            + $"in the background, or the kit has missed a change.{Environment.NewLine}{string.Join(Environment.NewLine, differences)}") =>
        Differences = differences;

    /// <summary>The first lines that differ between the dumps, each with the name of its server.</summary>
    public IReadOnlyList<string> Differences { get; }
}
