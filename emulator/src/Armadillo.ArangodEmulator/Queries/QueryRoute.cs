using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Parsing;
using Armadillo.ArangodEmulator.Queries.Values;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Queries;

/// <summary>/_api/query: reads a query without running it, and tells of those that run on this server or were slow.</summary>
internal sealed class QueryRoute(ServerContext server) : DataRoute(server)
{
    private const string Slow = "slow";

    public override IEnumerable<string> Paths => ["/_api/query"];

    protected override Task<Reply> AnswerAsync(ServerRequest request, JsonNode? body) => request is { Method: "POST", Suffixes: [] }
        ? QueryThread.RunAsync(() => Parse(BodyObject(body)))
        : Task.FromResult(Answer(request, body));

    private Reply Answer(ServerRequest request, JsonNode? body) => (request.Method, request.Suffixes) switch
    {
        ("GET", ["properties"]) => Reply.Ok(Server.Queries.Options(request.Database).ToJson()),
        ("PUT", ["properties"]) => Reply.Ok(Server.Queries.Change(request.Database, BodyObject(body)).ToJson()),
        ("GET", ["current" or Slow]) => new Reply(200, Server.Queries.List(Wanted(request), request.Suffixes[0] == Slow)),
        ("DELETE", [var id]) => Removed(request, id),
        ("GET", ["rules" or "registry"]) => throw NotHere(request),
        ("GET", [var type]) => throw new DataError(404, 404, $"unknown type '{type}', expecting 'slow', 'current', or 'properties'"),
        ("GET", _) => throw new DataError(400, 400, "expecting GET /_api/query/<type>"),
        ("PUT", _) => throw new DataError(400, 400, "expecting PUT /_api/query/properties"),
        ("POST", _) => throw new DataError(400, 400, "expecting POST /_api/query"),
        ("DELETE", _) => throw new DataError(400, 400, "expecting DELETE /_api/query/<id> or /_api/query/slow"),
        _ => throw NotHere(request),
    };

    private static Reply Parse(JsonObject body)
    {
        if (JsonValues.FromJson(body["query"]).AsString is not { Length: > 0 } text)
        {
            throw new DataError(400, 1502, "query is empty");
        }

        try
        {
            var query = QueryParser.Parse(text);
            var collections = query.Collections.Where(static use => !use.Collection.IsParameter).Select(static use => use.Collection.Text);
            return Reply.Ok(new JsonObject
            {
                ["parsed"] = true,
                ["collections"] = AqlValue.Array(collections.Distinct()).ToJson(),
                ["bindVars"] = AqlValue.Array(query.Parameters.Distinct()).ToJson(),
                ["ast"] = QueryTree.Of(query),
                ["warnings"] = new JsonArray(),
            });
        }
        catch (QueryError e)
        {
            throw e.ToDataError(phase: null);
        }
    }

    /// <summary>The database of the request, or null for all of them.</summary>
    private static string? Wanted(ServerRequest request) =>
        !request.QueryFlag("all") ? request.Database
        : request.Database != "_system" ? throw new DataError(403, 1230, "operation only allowed in system database")
        : !request.Identity.IsSuperuser ? throw new DataError(403, 11, "only superusers are allowed to perform actions on all queries")
        : null;

    private Reply Removed(ServerRequest request, string id)
    {
        if (id == Slow)
        {
            Server.Queries.ClearSlow(Wanted(request));
        }
        else
        {
            Server.Queries.Kill(Wanted(request), id);
        }

        return Reply.Ok([]);
    }
}
