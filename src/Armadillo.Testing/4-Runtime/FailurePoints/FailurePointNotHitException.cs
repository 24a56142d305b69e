namespace Armadillo.Testing.FailurePoints;

/// <summary>A test has passed although a failure point that it set never acted.</summary>
public sealed class FailurePointNotHitException : Exception
{
    internal FailurePointNotHitException(ActiveFailurePoint point)
        : base($"The {point} was never hit. {point.ExplainMiss()}".TrimEnd() + $" If that may happen, add {nameof(Fail.AllowNoEffect)}().")
    {
    }
}
