namespace Armadillo.Testing.Conformance;

/// <summary>A kit broke the reset contract. The message names the seed, the round, its changes and the difference.</summary>
public sealed class ResetConformanceException : Exception
{
    internal ResetConformanceException(string message, Exception? innerException = null)
        : base(message, innerException)
    {
    }
}
