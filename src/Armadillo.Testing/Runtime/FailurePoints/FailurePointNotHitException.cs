namespace Armadillo.Testing.FailurePoints;

/// <summary>
/// The exception that is thrown when a failure point that a test set never triggered, less often than its count, or only for other work.
/// </summary>
public sealed class FailurePointNotHitException : Exception
{
    internal FailurePointNotHitException(ActiveFailurePoint point)
        : base(Describe(point))
    {
    }

    internal FailurePointNotHitException(string message)
        : base(message)
    {
    }

    private static string Describe(ActiveFailurePoint point)
    {
        var text = point.DescribeShortfall();
        var separator = text.Contains('\n', StringComparison.Ordinal) ? Environment.NewLine : " ";
        return $"{text}{separator}If that may happen, add {nameof(Fail.AllowNoEffect)}().";
    }
}
