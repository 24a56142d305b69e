namespace Armadillo.Testing.FailurePoints;

/// <summary>The exception that is thrown when a failure point that a test set never triggered.</summary>
public sealed class FailurePointNotHitException : Exception
{
    internal FailurePointNotHitException(ActiveFailurePoint point)
        : base($"The {point} was never hit. {point.ExplainMiss()}".TrimEnd() + $" If that may happen, add {nameof(Fail.AllowNoEffect)}().")
    {
    }
}
