namespace Armadillo.Testing.Protocols;

/// <summary>
/// Finds the requests and responses in the bytes of one connection. It must accept any slicing of the two streams, keep a bounded amount
/// of memory, and never block.
/// </summary>
/// <remarks>
/// A reader that cannot follow a connection, for example because it switches to TLS, throws an <see cref="InvalidDataException"/> with the
/// reason. The connection keeps working, and a crash sweep treats everything that the client sends from then on as an effect.
/// <para>
/// A reader of SQL creates an <c>SqlConversation</c> with its <c>SqlDialect</c>, and passes each text to <c>AddStatements</c>, or with its
/// parameters to <c>AddPreparedStatements</c>, which makes the statements. One of HTTP derives from <c>HttpWireProtocol</c>, and returns a
/// request with <c>ReadStatements</c> from <c>Describe</c>; <c>DescribeResponse</c> can read the response. Any other sets
/// <c>ReadStatements</c> on each request.
/// </para>
/// <para>
/// <c>ReadStatements</c> is called only when the details are needed, so give it a copy of what the client has sent. It returns a
/// <c>RequestStatement</c> for each command, with a <c>TableAccess</c> for each table or group of keys. For example, <c>put prices/tea
/// 5</c> is a <c>Write</c> with an <c>Overwrite</c> of <c>prices</c>, whose condition is <c>key</c> = <c>prices/tea</c>. Leave out what the
/// reader does not know, because the defaults mean unknown. Without <c>ReadStatements</c>, the library guesses the statements from the
/// <c>Text</c> of a request.
/// </para>
/// <para>
/// Give a response its <c>ErrorCode</c>, <c>RowCount</c> and <c>Number</c>. If transactions outlive connections, set <c>TransactionId</c>
/// on their requests and on the response to the begin, and pass the same id to <c>ActivitySample.AddOpenTransaction</c>. Declare what the
/// server generates in <c>RecordTable.SequenceField</c>, <c>RecordTable.KeyPrefix</c> and <c>RecordReader.FindRevisions</c>.
/// </para>
/// <para>
/// A reader decides at once what the scheduler needs: the type of a request, its name, its footprint (the tables that it reads and writes)
/// and its role in a transaction. The <c>Statements</c>, with their tables, filters and values, are read from what the client has sent when
/// something first asks for them. The <c>Text</c> of a request is for reports and may be cut, so no rule parses it. Like all text in a
/// report, it is scanned only for secrets. For a reader that provides no statements, <c>PrintedRequests</c> guesses them from that text.
/// </para>
/// </remarks>
public abstract class ProtocolReader
{
    /// <summary>The number of subscriptions through which the server delivers messages to this connection.</summary>
    public virtual int ConsumerCount => 0;

    /// <summary>Whether a sweep, a failure point or a recording is active. Otherwise a reader can skip what only they need.</summary>
    public bool NeedsDetails { get; internal set; } = true;

    /// <summary>Whether those details include footprints and effects without rows, which a recording does not use.</summary>
    public bool NeedsFootprints { get; internal set; } = true;

    /// <summary>Whether a failure point is active, which can replace a request only if it gets all of its bytes at once.</summary>
    public bool NeedsWholeRequests { get; internal set; }

    /// <summary>Null unless the reader belongs to a link.</summary>
    internal IDeclarationListener? DeclarationListener { get; set; }

    /// <summary>Reads what the client has sent, up to the end of the next request.</summary>
    /// <param name="data">The bytes. The reader removes those that it has read.</param>
    /// <returns>The request; <see langword="null"/> when all bytes are read and no request has ended.</returns>
    public abstract ProtocolRequest? ReadRequest(ref ReadOnlySpan<byte> data);

    /// <summary>Reads what the server has sent, up to the end of the response to a request.</summary>
    /// <param name="data">The bytes. The reader removes those that it has read.</param>
    /// <param name="request">The oldest request that awaits its response; <see langword="null"/> when none does.</param>
    /// <returns>The response to that request; <see langword="null"/> when all bytes are read and it has not ended.</returns>
    public abstract ProtocolResponse? ReadResponse(ref ReadOnlySpan<byte> data, ProtocolRequest? request);

    /// <summary>Reports the objects that a request creates unless they exist, so that a reset can remove those of tests.</summary>
    /// <param name="names">The names by which the kit's baseline asks for them.</param>
    /// <param name="request">
    /// What <see cref="DriverTracing.NameDeclaration"/> returns for the request. Each such request must be reported, also without names,
    /// and counts as a test's only after <see cref="NoteHandshake"/>. Default: the sender is whoever has opened the connection, which
    /// counts as a test's only after <see cref="NoteClosedByClient"/>.
    /// </param>
    protected void NoteDeclarations(IReadOnlyList<string> names, string? request = null) => DeclarationListener?.OnDeclared(names, request);

    /// <summary>Reports an object that the client relies on without creating it. It stays unless the client is a test.</summary>
    /// <param name="name">The name, as for <see cref="NoteDeclarations"/>.</param>
    protected void NoteReliance(string name) => DeclarationListener?.OnRelied(name);

    /// <summary>Reports that the client itself closes the connection. That of an application outlives a test.</summary>
    protected void NoteClosedByClient() => DeclarationListener?.OnClosedByClient();

    /// <summary>Reports how the client has introduced itself. That of a test has no name.</summary>
    /// <param name="sessionId">The number of the connection, as in <see cref="DriverTracing.SessionIdTags"/>.</param>
    /// <param name="isNamed">Whether it has given any name, such as that of <see cref="IWireProtocol.AddApplicationName"/>.</param>
    protected void NoteHandshake(long sessionId, bool isNamed) => DeclarationListener?.OnHandshake(sessionId, isNamed);
}

/// <summary>Gets what a reader reports about the objects of its server.</summary>
internal interface IDeclarationListener
{
    void OnDeclared(IReadOnlyList<string> names, string? request);

    void OnDeclared(IEnumerable<string> names, bool isOfTest);

    void OnRelied(string name);

    void OnHandshake(long sessionId, bool isNamed);

    void OnClosedByClient();

    /// <summary>Notes that the client may have declared anything.</summary>
    void OnUnreadable();
}
