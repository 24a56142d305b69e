namespace Armadillo.Testing.Protocols.Injection;

/// <summary>
/// The request at which a failure point injects an error. The server has responded to all earlier ones on its connection.
/// </summary>
/// <param name="Reader">The reader of the connection. It may have read later requests already.</param>
/// <param name="Request">The request.</param>
/// <param name="Bytes">All bytes of the request.</param>
/// <param name="Indexes">
/// The positions of the failing statements in <see cref="ProtocolRequest.NewStatements"/>. There are several only if
/// <see cref="ServerError.FailsStatementsSeparately"/> says so.
/// </param>
public sealed record ErrorSite(ProtocolReader Reader, ProtocolRequest Request, ReadOnlyMemory<byte> Bytes, IReadOnlyList<int> Indexes)
{
    /// <summary>The first statement that fails.</summary>
    public RequestStatement Statement => Request.NewStatements[Indexes[0]];

    /// <summary>The positions of the later statements that the point has selected, in case the server allows the first one.</summary>
    public IReadOnlyList<int> LaterIndexes { get; init; } = [];
}
