namespace Armadillo.Testing.Recordings;

/// <summary>An assertion of a <see cref="RequestRecording"/> has failed, or cannot be decided.</summary>
public sealed class RequestAssertionException : Exception
{
    internal RequestAssertionException(string message)
        : base(message)
    {
    }
}
