using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>
/// An error that a failure point injects. A request that fails has no effect in ArangoDB, and leaves its stream transaction running, so
/// the server does not get it. See <c>generateTransactionError</c> in ArangoDB's RestVocbaseBaseHandler.cpp.
/// </summary>
/// <param name="name">What messages call it.</param>
/// <param name="status">Its HTTP status.</param>
/// <param name="number">Its <c>errorNum</c>.</param>
/// <param name="getMessage">Returns its <c>errorMessage</c> at a statement.</param>
internal sealed class ArangoError(string name, int status, int number, Func<RequestStatement, string> getMessage) : ServerError(name)
{
    public const int Conflict = 1200;
    public const int UniqueConstraint = 1210;

    private const int PreconditionFailed = 412;
    private const int ServiceUnavailable = 503;

    public override string ServerKind => "ArangoDB";

    /// <summary>Which requests can get it. Default: all.</summary>
    public ArangoErrorReach Reach { get; init; }

    public static HttpReply CreateReply(int status, JsonNode body) =>
        new(status, [new("Content-Type", "application/json; charset=utf-8"), new("Server", "ArangoDB")], body.ToJsonString());

    public override bool BelongsTo(IWireProtocol? protocol) => protocol is ArangoProtocol;

    public override string? FindReasonToIgnore(ErrorSite site)
    {
        var route = GetCall(site).Route;
        var operation = site.Statement.Operation;
        var isWrite = operation == StatementOperation.Write || (operation == StatementOperation.Unknown && route is ["cursor"]);
        return Reach switch
        {
            ArangoErrorReach.All => null,
            _ when route is ["agency", ..] => FindReasonToIgnoreInAgency(site),
            _ when site.Request is ArangoRequest { IsJob: true } => "with x-arango-async, ArangoDB responds before it runs the request",
            ArangoErrorReach.Documents when number == UniqueConstraint && OnlyRemoves(site.Statement) => "a removal violates no constraint",
            ArangoErrorReach.Locks when operation == StatementOperation.Begin => null,
            ArangoErrorReach.Locks when site.Request.TransactionId is not null => "a stream transaction takes its locks when it begins",
            ArangoErrorReach.Documents when route is ["collection", ..] => $"ArangoDB never responds to a truncation with '{this}'",
            _ when isWrite => null,
            _ => $"ArangoDB responds with '{this}' only to writes of documents",
        };
    }

    public override bool FailsStatementsSeparately(ErrorSite site) => Reach == ArangoErrorReach.Documents && DocumentBatch.Is(site);

    public override ErrorInjection Inject(ErrorSite site)
    {
        var call = GetCall(site);
        if (Reach == ArangoErrorReach.Documents && call.Route is ["agency", ..])
        {
            return HttpInjection.Respond(site, CreateReply(PreconditionFailed, new JsonObject { ["results"] = new JsonArray(0) }));
        }

        if (FailsStatementsSeparately(site))
        {
            return DocumentBatch.Fail(site, call, number, index => getMessage(site.Request.NewStatements[index]));
        }

        ThrowIfErrorIsCounted(site, call);
        var reply = CreateReply(site.Statement, call);
        if (site.Statement.Operation == StatementOperation.Commit && status != ServiceUnavailable)
        {
            // A commit that the server has tried ends its transaction.
            return HttpInjection.Substitute(site, "DELETE", body: "", aborted => aborted.Status == 200 ? reply : null);
        }

        return HttpInjection.Respond(site, reply);
    }

    private static bool OnlyRemoves(RequestStatement statement) => statement.Tables
        .Select(access => access.Kind).Where(kind => kind != TableAccessKind.Read).Distinct().ToList() is [TableAccessKind.Delete];

    private static ApiCall GetCall(ErrorSite site) => new(site.Request, body: null);

    /// <summary>In the agency, a write conflicts with another one if its precondition fails.</summary>
    private string? FindReasonToIgnoreInAgency(ErrorSite site)
    {
        if (number != Conflict || GetCall(site).Route is not [_, "write"])
        {
            return $"the agency never responds to it with '{this}'";
        }

        var transactions = AgencyCalls.ListTransactions(HttpInjection.ReadBody(site));
        if (transactions is not [var only])
        {
            throw new NotSupportedException("it has several transactions, each of which fails by itself");
        }

        // IAgency adds a precondition of its own to every write.
        var hasPrecondition = only.GetArrayLength() > 1 && only[1].ValueKind == JsonValueKind.Object
            && only[1].EnumerateObject().Any(key => !key.Name.StartsWith("/arango/.armadillo/", StringComparison.Ordinal));
        return hasPrecondition ? null : "in the agency, only a write with a precondition can conflict";
    }

    /// <summary>Some requests go on after the error of a document, and only count it.</summary>
    private void ThrowIfErrorIsCounted(ErrorSite site, ApiCall call)
    {
        if (Reach != ArangoErrorReach.Documents)
        {
            return;
        }

        if (call.Route is ["import"])
        {
            throw new NotSupportedException("an import only counts the documents that fail");
        }

        if (call.Route is ["cursor"] && site.Statement.Source?.Contains("ignoreErrors", StringComparison.Ordinal) == true)
        {
            throw new NotSupportedException("a query with ignoreErrors only counts the documents that fail");
        }
    }

    private HttpReply CreateReply(RequestStatement statement, ApiCall call)
    {
        var isQuery = call.Route is ["cursor", ..];
        var checksRevision = !isQuery && statement.Tables is [{ HasFurtherCondition: true }];
        var code = number == Conflict && Reach == ArangoErrorReach.Documents && checksRevision ? PreconditionFailed : status;
        var message = getMessage(statement);
        return CreateReply(code, new JsonObject
        {
            ["error"] = true,
            ["code"] = code,
            ["errorNum"] = number,
            ["errorMessage"] = isQuery && Reach == ArangoErrorReach.Documents ? $"AQL: {message} (while executing)" : message,
        });
    }
}

/// <summary>The requests that can get an error.</summary>
internal enum ArangoErrorReach
{
    All,

    /// <summary>Writes, as a whole.</summary>
    Writes,

    /// <summary>Each written document by itself.</summary>
    Documents,

    /// <summary>What takes the lock of a collection.</summary>
    Locks,
}
