namespace Armadillo.Testing.Protocols;

/// <summary>One request of a client. A reader may derive from it to remember what it needs for the response.</summary>
/// <param name="kind">What it does.</param>
/// <param name="name">A short name without values that change from run to run, for example <c>INSERT orders</c>.</param>
public class ProtocolRequest(RequestKind kind, string name)
{
    private string? _content;
    private IReadOnlyList<RequestStatement>? _statements;
    private IReadOnlyList<RequestStatement>? _newStatements;

    /// <summary>Stands for bytes that pass at once and get no response of their own, such as a part of a login.</summary>
    public static ProtocolRequest Passing { get; } = new(RequestKind.Session, "") { HasResponse = false };

    /// <summary>What it does.</summary>
    public RequestKind Kind => kind;

    /// <summary>A short name without values that change from run to run. The points of a crash sweep are named after it.</summary>
    public string Name { get; } = name.ReplaceLineEndings(" ");

    /// <summary>What reports show, for example the SQL text, on one line. It may be cut. Default: <see cref="Name"/>.</summary>
    public string Text { get => field ?? Name; init => field = value?.ReplaceLineEndings(" "); }

    /// <summary>What a report shows where it has little room. Default: <see cref="Name"/>.</summary>
    public string ShortText { get => field ?? Name; init => field = value?.ReplaceLineEndings(" "); }

    /// <summary>What all requests from the same place in an application have in common. Default: <see cref="Name"/>.</summary>
    public string Pattern { get => field ?? Name; init => field = value?.ReplaceLineEndings(" "); }

    /// <summary>
    /// Returns the <see cref="Statements"/>. It is called only when they are needed, perhaps much later and on any thread, so it must use
    /// no state of the reader. Default: none, so they are guessed from <see cref="Text"/> and <see cref="Footprint"/>.
    /// </summary>
    public Func<IReadOnlyList<RequestStatement>>? ReadStatements { get; init; }

    /// <summary>What it does in detail: one statement for each that the server runs. They are read on first use.</summary>
    public IReadOnlyList<RequestStatement> Statements => _statements ??= ReadOrUnknown(ReadStatements);

    /// <summary>Returns the <see cref="NewStatements"/>, like <see cref="ReadStatements"/>. Default: none, so all are new.</summary>
    public Func<IReadOnlyList<RequestStatement>>? ReadNewStatements { get; init; }

    /// <summary>
    /// The statements that failure points can select: those that its own bytes carry. They lack what earlier requests have brought, such
    /// as the queued commands of a commit.
    /// </summary>
    public IReadOnlyList<RequestStatement> NewStatements =>
        _newStatements ??= ReadNewStatements is null ? Statements : ReadOrUnknown(ReadNewStatements);

    /// <summary>The method and the address of an HTTP request; <see langword="null"/> for other protocols.</summary>
    public HttpRequestTarget? HttpTarget { get; internal set; }

    /// <summary>
    /// Whether it may have a lasting effect, like a commit, and unlike a statement inside a transaction. Without a response, it is assumed
    /// to have one. Default: no.
    /// </summary>
    public bool MayHaveEffect { get; init; }

    /// <summary>Whether the server responds to it. Default: yes.</summary>
    public bool HasResponse { get; init; } = true;

    /// <summary>Whether it may change rows, but asks for no response that would count them. Default: no.</summary>
    public bool IsUnacknowledgedWrite { get; init; }

    /// <summary>Whether the server delays its response until there is something to return, as for a blocking pop. Default: no.</summary>
    public bool MayWait { get; init; }

    /// <summary>
    /// Whether it neither uses nor changes the state of its connection. A race sweep lets such requests overtake each other, because some
    /// clients send those of all callers through one connection. Default: no.
    /// </summary>
    public bool IsIndependent { get; init; }

    /// <summary>The server's number for the connection, which the kit's lock probe gets. Default: none.</summary>
    public long? SessionId { get; init; }

    /// <summary>What it is to a transaction. A sweep of lost responses also breaks the connection there. Default: nothing.</summary>
    public TransactionRole TransactionRole { get; init; }

    /// <summary>
    /// The server's identifier for its transaction, if that outlives connections. After a sweep has broken the request's connection, it
    /// does not wait for that transaction to end. Default: none.
    /// </summary>
    public string? TransactionId { get; init; }

    /// <summary>
    /// An object that is the same for all requests of its transaction, for recordings. A reader needs it only if neither
    /// <see cref="TransactionId"/> nor <see cref="ProtocolResponse.IsInTransaction"/> shows the transaction. Default: none.
    /// </summary>
    public object? TransactionKey { get; init; }

    /// <summary>
    /// Whether the outcome of its statements comes with the response to the next request that is not deferred, as that of a queued command
    /// does. Default: no.
    /// </summary>
    public bool IsDeferred { get; init; }

    /// <summary>The databases that it uses besides the one that it addresses, for their recordings. Default: none.</summary>
    public IReadOnlyList<string> FurtherDatabases { get; init; } = [];

    /// <summary>
    /// Whether sweeps treat it as <see cref="Passing"/>, and failure points select it only by its <see cref="RequestStatement.Roles"/>. It
    /// must have no response. Default: no.
    /// </summary>
    public bool IsOnlyRecorded { get; init; }

    /// <summary>
    /// The number of its last bytes, if the server runs it before these arrive, and commits it only then. A race sweep holds them back to
    /// make two such requests overlap. Default: 0.
    /// </summary>
    public int CommitLength { get; init; }

    /// <summary>
    /// The data that it uses, which a recording may lack. Default: unknown, so it may conflict with every request to its server.
    /// </summary>
    public RequestFootprint? Footprint { get; init; }

    /// <summary>
    /// What it delivers to somebody else, as a published message does. A sweep without an invariant counts that as a result of the action.
    /// Default: nothing.
    /// </summary>
    public string? Content { get => _content; init => _content = value; }

    /// <summary>Where <see cref="Content"/> goes, with the values that <see cref="Name"/> leaves out. Default: the name.</summary>
    public string? Destination { get; init; }

    /// <summary>The headers or properties that go with <see cref="Content"/>. Reports never show their values. Default: none.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Headers { get; init; } = [];

    /// <summary>
    /// What it does that no stored record shows, in names without values, such as <c>CREATE SCHEMA</c>. A commit has those of its
    /// transaction. A sweep names them as not compared, unless the response is an error or has no effect. Default: nothing.
    /// </summary>
    public IReadOnlyList<string> EffectsWithoutRows { get; init; } = [];

    /// <summary>The texts of the only responses that confirm <see cref="EffectsWithoutRows"/>. Default: none, so any does.</summary>
    public IReadOnlyList<string> ConfirmingResponses { get; init; } = [];

    /// <summary>The calls and writes through which it may run the code of routines and triggers.</summary>
    internal IReadOnlyList<SqlEntry> SqlEntries { get; init; } = [];

    /// <summary>Whether it has SQL of which the text does not show what it does, such as the call of a function.</summary>
    internal bool HasUnknownSql { get; init; }

    /// <summary>Whether it has an insert, update or deletion that calls a function which is not known to be harmless.</summary>
    internal bool HasCallInWrite { get; init; }

    /// <summary>Whether it is known to be a query of the application, although it resembles those of a driver.</summary>
    internal bool IsOfApplication { get; set; }

    /// <summary>The key with which the receiver of an HTTP request recognizes a copy.</summary>
    internal string? IdempotencyKey { get; set; }

    /// <summary>Why the body of an HTTP request is unknown; null when it was read.</summary>
    internal string? UnreadBodyReason { get; set; }

    /// <summary>Whether the client waits for a first part of the response before it goes on.</summary>
    internal bool ExpectsInterimResponse { get; set; }

    /// <summary>Whether it follows a response that <see cref="ProtocolResponse.AsksForData"/>.</summary>
    internal bool CarriesImportData { get; init; }

    /// <summary>The database that it addresses; null when that is unknown.</summary>
    internal string? Database { get; set; }

    /// <summary>The path of an HTTP request without the part that names its database; null when it has no such part.</summary>
    internal string? PathInDatabase { get; set; }

    /// <summary>For SQL that ends a transaction, returns the statements that its connection has sent before, latest first.</summary>
    internal Func<IEnumerable<RequestStatement>>? ReadEarlierStatements { get; set; }

    /// <summary>Returns a request like <see cref="Passing"/> that failure points can select, such as a login.</summary>
    /// <param name="name">What messages call it.</param>
    /// <param name="roles">What it is to its connection.</param>
    /// <param name="subject">The name that the roles refer to.</param>
    public static ProtocolRequest CreatePassing(string name, StatementRoles roles, string subject) => new(RequestKind.Session, name)
    {
        HasResponse = false,
        IsOnlyRecorded = true,
        ReadStatements = () => [new RequestStatement(StatementOperation.Session) { Roles = roles, Subjects = [subject] }],
    };

    /// <summary>Returns a copy whose statements are freed with it. They take several times the memory of their request.</summary>
    internal ProtocolRequest Copy()
    {
        var copy = (ProtocolRequest)MemberwiseClone();
        copy._statements = null;
        copy._newStatements = null;
        return copy;
    }

    /// <summary>Returns the request without what only its reader needs.</summary>
    internal virtual ProtocolRequest CopyForRecording() => this;

    /// <summary>Adds the content that has followed the interim response, unless the request has none.</summary>
    internal void AppendContent(string text)
    {
        if (_content is not null)
        {
            _content += text;
        }
    }

    /// <summary>A request that is too odd for its reader must not break the sweep that looks at it.</summary>
    private IReadOnlyList<RequestStatement> ReadOrUnknown(Func<IReadOnlyList<RequestStatement>>? read)
    {
        try
        {
            return read?.Invoke() ?? PrintedRequests.Read(this);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return [new RequestStatement(StatementOperation.Unknown) { Values = [new StatementValue(Text)] }];
        }
    }
}
