namespace Armadillo.FailurePoints;

/// <summary>A test has made a failure point throw.</summary>
public sealed class FailPointException : Exception
{
    internal FailPointException(string message)
        : base(message)
    {
    }
}
