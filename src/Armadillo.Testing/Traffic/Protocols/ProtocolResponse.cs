namespace Armadillo.Testing.Protocols;

/// <summary>The response to one request.</summary>
/// <param name="Text">The outcome in a few words, for example <c>1 row</c> or <c>error 40001</c>.</param>
public sealed record ProtocolResponse(string Text)
{
    /// <summary>Whether the request has had a lasting effect, or may have had one. Default: no.</summary>
    public bool HasEffect { get; init; }

    /// <summary>Whether the connection is inside a transaction afterwards. Default: no.</summary>
    public bool IsInTransaction { get; init; }

    /// <summary>Whether the server asks for the data of a bulk import, which the client sends as its next request. Default: no.</summary>
    public bool AsksForData { get; init; }

    /// <summary>The <see cref="ProtocolRequest.TransactionId"/> of a transaction that the request has begun. Default: none.</summary>
    public string? TransactionId { get; init; }
}
