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

    /// <summary>
    /// Returns whether <see cref="DescribeResponse"/> is called for a request. Its response then counts only when the body has ended.
    /// Default: no.
    /// </summary>
    /// <param name="request">A result of <see cref="Describe"/>.</param>
    protected internal virtual bool ReadsResponseBody(ProtocolRequest request) => false;

    /// <summary>Returns what a response means; <see langword="null"/> for what HTTP alone says, which is the default.</summary>
    /// <param name="request">A request for which <see cref="ReadsResponseBody"/> has returned <see langword="true"/>.</param>
    /// <param name="status">The status of the response.</param>
    /// <param name="body">Its body; <see langword="null"/> when it is too long or has no known end.</param>
    protected internal virtual ProtocolResponse? DescribeResponse(ProtocolRequest request, int status, string? body) => null;

    /// <summary>
    /// Returns the member of a JSON response whose elements are its rows, so that they are counted in a body of any size. Default: none.
    /// </summary>
    /// <param name="request">A request for which <see cref="ReadsResponseBody"/> has returned <see langword="true"/>.</param>
    protected internal virtual string? FindRowsMember(ProtocolRequest request) => null;

    /// <summary>Returns the database that a request addresses, for the failure points of one database. Default: none.</summary>
    /// <param name="target">The address of the request.</param>
    protected internal virtual string? FindDatabase(HttpRequestTarget target) => null;

    /// <summary>Returns the path without the part that names the database, for the selections of one database. Default: none.</summary>
    /// <param name="target">The address of the request.</param>
    protected internal virtual string? FindPathInDatabase(HttpRequestTarget target) => null;

    /// <summary>Returns whether a POST or PUT to a path may declare an object whose creator the reset asks for. Default: no.</summary>
    /// <param name="path">The path, with its escapes.</param>
    protected internal virtual bool MayDeclare(string path) => false;

    /// <summary>Returns the names of the objects that such a request has declared; <see langword="null"/> when unknown.</summary>
    /// <param name="target">The address of the request, which has succeeded.</param>
    /// <param name="response">The body of its response; <see langword="null"/> when it is too long or has no known end.</param>
    protected internal virtual IReadOnlyList<string>? ReadDeclarations(HttpRequestTarget target, string? response) => null;
}
