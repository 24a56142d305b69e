namespace Armadillo.Testing.ArangoDb;

/// <summary>
/// The agency refused a request or did not respond in time. The message contains its response or the state of every agent.
/// </summary>
public sealed class AgencyException : ArangoRequestException
{
    /// <summary>Creates the exception with its message.</summary>
    public AgencyException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with its message and cause.</summary>
    public AgencyException(string message, Exception? innerException)
        : base(message, innerException)
    {
    }

    /// <summary>
    /// Id of a write whose result is unknown, because no agent responded before the deadline; <see cref="IAgency.InquireAsync"/> finds out
    /// later. <see langword="null"/> when nothing was written.
    /// </summary>
    public string? UnconfirmedWriteId { get; init; }
}
