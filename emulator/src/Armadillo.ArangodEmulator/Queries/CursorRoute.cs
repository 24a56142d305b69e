using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Collections;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Documents;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Recording;
using Armadillo.ArangodEmulator.Server;
using Armadillo.ArangodEmulator.Users;

namespace Armadillo.ArangodEmulator.Queries;

/// <summary>/_api/cursor of a single server or a coordinator. A cursor lives until it is read or deleted, or nobody asks for its time to live.</summary>
internal sealed class CursorRoute(ServerContext server) : DataRoute(server)
{
    public override IEnumerable<string> Paths => ["/_api/cursor"];

    protected override bool MayBeInTransaction(ServerRequest request) => true;

    protected override async Task<Reply> AnswerAsync(ServerRequest request, JsonNode? body) => (request.Method, request.Suffixes) switch
    {
        ("POST", []) => await CreateAsync(request, body as JsonObject ?? []),
        ("POST" or "PUT", [var id]) => Next(id),
        ("POST", [var id, var batch]) => Numbered(Server.Cursors.Get(id), batch),
        ("DELETE", [var id]) => Delete(id),
        ("PUT" or "DELETE", []) => throw new DataError(400, 400, $"expecting {(request.Method == "PUT" ? "POST" : "DELETE")} /_api/cursor/<cursor-id>"),
        _ => throw NotHere(request),
    };

    private async Task<Reply> CreateAsync(ServerRequest request, JsonObject body)
    {
        if (body["query"] is not JsonValue text || !text.TryGetValue<string>(out var query) || query.Trim().Length == 0)
        {
            throw new DataError(400, 1502, "query is empty");
        }

        Server.Cursors.CountQuery();
        Server.Recordings.Queries.Add(new RecentRequest(Server.Time.GetUtcNow(), request.Database, query, BindVars: body["bindVars"]?.ToJsonString()));
        var collections = CollectionsOf(request);
        var execution = new QueryExecution(Server, new QueryRequest(query, body, request.Database, request.Identity.User)
        {
            Open = (name, writes) => OpenAsync(request, collections, name, writes),
            IsInStreamTransaction = IsInTransaction(request),
            OnListed = request.Context.Features.Get<QueryStart>() is { } start ? start.End : null,
        });
        return Batch(await QueryThread.RunAsync(() => execution.Run(request.Aborted)), 201);
    }

    private async Task<IDocuments> OpenAsync(ServerRequest request, ICollections collections, string name, bool writes)
    {
        if (writes)
        {
            CheckWritable();
        }

        if (Server.State.Role == ServerRole.Single && request.Database == Database.System && name == UserDocument.Collection)
        {
            if (!request.Identity.IsAdmin)
            {
                throw new DataError(403, 11, "forbidden");
            }

            return new UserDocuments(Server.Users);
        }

        BuiltInCollections.Provide(Server, request.Database, name);
        var documents = await collections.FindAsync(request.Database, name, request.Aborted);
        CheckRights(request.Identity, request.Database, documents.CollectionName, writes);
        return documents;
    }

    private Reply Next(string id) => Batch(Server.Cursors.Get(id), 200);

    /// <summary>The next batch by its number; the last one once more for a query that allows it.</summary>
    private Reply Numbered(Cursor cursor, string batch)
    {
        if (batch == $"{cursor.Batches + 1}" && cursor.HasMore)
        {
            return Batch(cursor, 200);
        }

        return batch == $"{cursor.Batches}" && cursor.LastBatch is { } last
            ? new Reply(200, last.DeepClone())
            : throw new DataError(404, 1600, "cursor not found");
    }

    private Reply Delete(string id)
    {
        Server.Cursors.Remove(Server.Cursors.Get(id));
        return new Reply(202, new JsonObject { ["id"] = id, ["error"] = false, ["code"] = 202 });
    }

    /// <summary>Recorded, and for streams from the source: what stands after the rows changes its place when more is to come.</summary>
    private static string[] Order(Cursor cursor, bool more) => (cursor.IsStream, more) switch
    {
        (false, true) => ["extra", "cached", "nextBatchId"],
        (true, true) => ["nextBatchId", "cached"],
        _ => ["cached", "extra"],
    };

    private Reply Batch(Cursor cursor, int status)
    {
        var rows = new JsonArray([.. cursor.Take(out var batches)]);
        var more = cursor.HasMore;
        var body = new JsonObject { ["result"] = rows, ["hasMore"] = more };
        if (more)
        {
            body["id"] = cursor.Id;
        }

        if (cursor.ShowCount)
        {
            body["count"] = cursor.Count;
        }

        foreach (var key in Order(cursor, more))
        {
            body[key] = key switch { "extra" => cursor.Extra.DeepClone(), "cached" => false, _ => $"{batches + 1}" };
        }

        body["error"] = false;
        body["code"] = status;

        // Who may ask again for the last batch says himself when he is done with it.
        if (more || (cursor.AllowsRetry && cursor.Batches > 1))
        {
            cursor.LastBatch = cursor.AllowsRetry ? (JsonObject)body.DeepClone() : null;
            Server.Cursors.Keep(cursor);
        }
        else
        {
            Server.Cursors.Remove(cursor);
        }

        return new Reply(status, body);
    }
}
