namespace Armadillo.Testing.Diagnostics;

/// <summary>The exception that is thrown when a topology cannot be cleaned up after a test. Later tests do not get this topology.</summary>
public sealed class TestCleanupException : Exception
{
    internal TestCleanupException(string topology, string message, Exception cause)
        : base($"Topology '{topology}' could not be cleaned up after the test: {message}", cause)
    {
    }
}
