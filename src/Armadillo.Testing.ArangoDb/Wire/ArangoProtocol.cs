using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>Tells sweeps and failure points what the requests to ArangoDB mean: documents, queries, cursors and transactions.</summary>
internal sealed class ArangoProtocol : HttpWireProtocol, IWireProtocol
{
    private const int MaxTextLength = 2000;

    private readonly StreamTransactions _transactions = new();

    /// <inheritdoc/>
    ServerAddressing IWireProtocol.Addressing => new()
    {
        ProductName = "ArangoDB",
        DefaultPort = 8529,
        IsConnectionString = static keywords => (keywords.ContainsKey("Database") || keywords.ContainsKey("Realm"))
            && keywords.GetValueOrDefault("Server", "").StartsWith("http", StringComparison.OrdinalIgnoreCase),
    };

    /// <inheritdoc/>
    StatementRoles IWireProtocol.RolesWithoutDatabase => StatementRoles.Login;

    protected override ProtocolRequest Describe(ProtocolRequest request, string? body)
    {
        var call = new ApiCall(request, body);
        if (call is { Method: "POST" or "PUT" or "DELETE", Route: ["cursor", _, ..] })
        {
            return DescribeBatch(call);
        }

        // The headers are read only for a sweep, a failure point or a recording, and one of them names the transaction.
        if (request.Headers.Count == 0)
        {
            return request;
        }

        if (call is { Method: "POST", Route: ["cursor"] })
        {
            return DescribeQuery(call);
        }

        if (DocumentCall.Find(call) is { } documents)
        {
            return DescribeDocuments(call, documents);
        }

        return _transactions.Describe(call) ?? SchemaRequests.Describe(call) ?? AgencyCalls.Describe(call)
            ?? LoginRequests.Describe(call) ?? request;
    }

    protected override string FindDatabase(HttpRequestTarget target) => ApiPath.Parse(target.Path).DatabaseName;

    protected override string? FindPathInDatabase(HttpRequestTarget target)
    {
        var path = ApiPath.Parse(target.Path);
        if (path is { VersionPrefix: "", Database: null } or { Route: [] })
        {
            return null;
        }

        return $"/{string.Join('/', path.Route)}{(target.Path.EndsWith('/') ? "/" : "")}";
    }

    protected override bool ReadsResponseBody(ProtocolRequest request) => request is ArangoRequest or CursorBatch { CountsRows: true };

    protected override string? FindRowsMember(ProtocolRequest request) =>
        request is CursorBatch or ArangoRequest { IsCounted: true, Kind: RequestKind.Read } ? "result" : null;

    protected override ProtocolResponse? DescribeResponse(ProtocolRequest request, int status, string? body) =>
        (request as ArangoRequest)?.Describe(status, body);

    protected override bool MayDeclare(string path) => DeclaredObjects.MayDeclare(path);

    protected override IReadOnlyList<string>? ReadDeclarations(HttpRequestTarget target, string? response) =>
        DeclaredObjects.Read(target, response);

    /// <summary>A streaming query reads and writes while the client fetches batches. Its first request counts as the write.</summary>
    private static CursorBatch DescribeBatch(ApiCall call) => new(call.Name)
    {
        CountsRows = call.Method != "DELETE" && call.Request.Headers.Count > 0,
        Text = call.Text,
        TransactionId = call.TransactionId,
        ReadStatements = static () => [new RequestStatement(StatementOperation.Read) { ContinuesCursor = true }],
    };

    private static RequestFootprint CreateFootprint(IReadOnlyList<TableAccess> accesses)
    {
        return new RequestFootprint(ListNames(accesses), ListNames(accesses.Where(access => access.Kind != TableAccessKind.Read)))
        {
            DependsOnSchema = true,
        };

        static string[] ListNames(IEnumerable<TableAccess> some) => [.. some.Select(access => access.Table.ToLowerInvariant()).Distinct()];
    }

    private ArangoRequest DescribeQuery(ApiCall call)
    {
        var query = AqlQuery.Parse(call.Body);
        var outline = query?.ReadOutline() ?? new RequestStatement(StatementOperation.Unknown);
        var isWrite = outline.Operation != StatementOperation.Read;
        var role = _transactions.Join(call.TransactionId, outline);
        var text = string.Join(' ', (query?.Text ?? call.Text).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        return new ArangoRequest(isWrite ? RequestKind.Write : RequestKind.Read, call.Name)
        {
            Text = RequestNames.Cut(text + query?.ShowParameters(), MaxTextLength),
            ShortText = query is null ? call.Name : RequestNames.Cut(text, MaxTextLength),
            Pattern = query is null ? call.Name : RequestNames.Cut(query.WritePattern(), MaxTextLength),
            MayHaveEffect = isWrite && role == TransactionRole.None,
            TransactionRole = role,
            TransactionId = call.TransactionId,
            Footprint = outline.AreTablesComplete ? CreateFootprint(outline.Tables) : null,
            Content = query is null ? call.Request.Content : null,
            Headers = query is null ? call.Request.Headers : [],
            IsJob = call.IsJob,
            IsQuery = true,
            IsCounted = outline.Operation != StatementOperation.Unknown,
            ReadStatements = () => [query?.Read() ?? outline],
        };
    }

    private ArangoRequest DescribeDocuments(ApiCall call, DocumentCall documents)
    {
        var outline = documents.ReadOutline();
        var isWrite = outline.Operation != StatementOperation.Read;

        // An import ignores the header of a transaction.
        var transaction = call.Route[0] == "import" ? null : call.TransactionId;
        var role = _transactions.Join(transaction, outline);
        return new ArangoRequest(isWrite ? RequestKind.Write : RequestKind.Read, call.Name)
        {
            Text = call.Text,
            MayHaveEffect = isWrite && role == TransactionRole.None,
            TransactionRole = role,
            TransactionId = transaction,
            Footprint = outline.AreTablesComplete ? CreateFootprint(outline.Tables) with { IsComplete = true } : null,
            Content = call.Request.Content,
            Headers = call.Request.Headers,
            IsJob = call.IsJob,
            HasDocuments = call.Route[0] == "document" && call.IsOn("silent") != true,
            ReadStatements = documents.Read,
        };
    }

    private sealed class CursorBatch(string name) : ProtocolRequest(RequestKind.Read, name)
    {
        public bool CountsRows { get; init; }
    }
}
