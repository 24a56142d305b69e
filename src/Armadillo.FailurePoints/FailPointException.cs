namespace Armadillo.FailurePoints;

/// <summary>The exception that a failure point throws when a test has told it to.</summary>
public sealed class FailPointException : Exception
{
    internal FailPointException(string message)
        : base(message)
    {
    }
}
