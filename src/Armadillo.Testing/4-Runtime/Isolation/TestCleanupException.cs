namespace Armadillo.Testing;

/// <summary>The topology of a test could not be cleaned up after it. Later tests do not get this topology.</summary>
public sealed class TestCleanupException : Exception
{
    internal TestCleanupException(string topology, string message, Exception cause)
        : base($"Topology '{topology}' could not be cleaned up after the test: {message}", cause)
    {
    }
}
