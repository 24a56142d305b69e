namespace Armadillo.Testing.ArangoDb;

/// <summary>
/// A failure point could not be set or cleared. If the reason is a build without them, a test that does not catch the exception is skipped.
/// </summary>
public sealed class FailurePointException : Exception
{
    internal FailurePointException(string message)
        : base(message)
    {
    }

    internal FailurePointException(TestSkippedException skip)
        : base(skip.Message, skip)
    {
    }
}
