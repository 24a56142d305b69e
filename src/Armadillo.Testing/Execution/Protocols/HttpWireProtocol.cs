namespace Armadillo.Testing.Protocols;

/// <summary>Reads HTTP/1.1. The kit of a server with an HTTP API derives from it to say what the requests mean.</summary>
public class HttpWireProtocol : IWireProtocol
{
    /// <inheritdoc/>
    public ProtocolReader CreateReader() => new HttpReader(this);

    /// <summary>Returns what a request means. Default: a request whose method is not a safe one has an effect.</summary>
    /// <param name="request">The request as HTTP alone describes it.</param>
    /// <param name="body">Its body; <see langword="null"/> when it is too long, or was not read because no sweep is running.</param>
    protected internal virtual ProtocolRequest Describe(ProtocolRequest request, string? body) => request;
}
