namespace Armadillo.Testing.ArangoDb;

/// <summary>A request to a server failed.</summary>
public class ArangoRequestException : Exception
{
    /// <summary>Creates the exception with its message.</summary>
    public ArangoRequestException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with its message and cause.</summary>
    public ArangoRequestException(string message, Exception? innerException)
        : base(message, innerException)
    {
    }

    /// <summary>The unusable response; <see langword="null"/> when there was none.</summary>
    public ArangoResponse? Response { get; init; }
}
