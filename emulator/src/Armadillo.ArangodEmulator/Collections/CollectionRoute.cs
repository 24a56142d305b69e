using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Documents;
using Armadillo.ArangodEmulator.Graphs;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Schemas;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Collections;

/// <summary>/_api/collection of a single server.</summary>
internal sealed class CollectionRoute(ServerContext server) : LocalDataRoute(server)
{
    public override IEnumerable<string> Paths => ["/_api/collection"];

    /// <summary>What changes a collection as a whole waits for the transactions that write it.</summary>
    protected override async Task PrepareAsync(ServerRequest request)
    {
        if (request.Suffixes is [var name, ..])
        {
            BuiltInCollections.Provide(Server, request.Database, name);
        }

        if (request is not ({ Method: "DELETE", Suffixes: [_] } or { Method: "PUT", Suffixes: [_, "truncate" or "rename"] }))
        {
            return;
        }

        Collection collection;
        lock (Server.Data.Gate)
        {
            collection = Server.Data.Get(request.Database).Get(request.Suffixes[0]);
        }

        if (request.Method == "DELETE")
        {
            await new GraphStore(Server).CheckUnusedAsync(request.Database, collection.Properties.Name, request.Aborted);
        }

        await Server.Data.Locks.QuietAsync(collection.Id, request.Aborted);
    }

    protected override bool MayBeInTransaction(ServerRequest request) => WholeCollection.Takes(request);

    protected override async Task<Reply> AnswerInTransactionAsync(ServerRequest request)
    {
        if (!request.IsGet)
        {
            CheckWritable();
        }

        var name = request.Suffixes[0];
        var documents = await CollectionsOf(request).FindAsync(request.Database, name, request.Aborted);
        CollectionRights.Check(request, documents.CollectionName);
        var count = request.IsGet ? await WholeCollection.CountAsync(documents, request.Aborted) : 0;
        if (!request.IsGet)
        {
            await WholeCollection.TruncateAsync(documents, request.Aborted);
        }

        lock (Server.Data.Gate)
        {
            var database = Server.Data.Get(request.Database);
            return request.IsGet ? Counted(database, name, count) : Truncated(database, name);
        }
    }

    protected override Reply Answer(ServerRequest request, DataStore data, Database database, JsonNode? body)
    {
        if (request.Suffixes is [var named, ..])
        {
            CollectionRights.Check(request, database.Get(named).Properties.Name);
        }

        if (!request.IsGet)
        {
            CheckWritable();
        }

        switch (request.Method, request.Suffixes)
        {
            case ("GET" or "HEAD", []):
                return List(request, database);
            case ("POST", []):
                CheckRights(request, database.Name);
                return Create(data, database, BodyObject(body));
            case ("GET" or "HEAD", [var name]):
                return Reply.Ok(database.Get(name).Properties.Summary());
            case ("DELETE", [var name]):
                return Drop(data, database.Get(name), request.QueryFlag("isSystem"));
            case ("GET" or "HEAD", [var name, "properties"]):
                return Located(database, name, "properties", Full(database.Get(name)));
            case ("GET" or "HEAD", [var name, "count"]):
                return Counted(database, name, database.Get(name).Count);
            case ("PUT", [var name, "properties"]):
                return Change(data, database, name, BodyObject(body));
            case ("GET" or "HEAD", [var name, "figures"]):
                return Figures(database, name, request.QueryFlag("details"));
            case ("GET" or "HEAD", [var name, "revision"]):
                var revised = database.Get(name);
                return Located(database, name, "revision", revised.Properties.FullWithRevision(revised.LastValue, revised.Revision));
            case ("GET" or "HEAD", [var name, "checksum"]):
                var summed = database.Get(name);
                var checksum = CollectionChecksum.Of(summed, request.QueryFlag("withRevisions"), request.QueryFlag("withData"));
                var shown = CollectionChecksum.ToAnswer(summed.Properties.Summary(), summed.Revision, checksum);
                return Located(database, name, "checksum", shown);
            case ("PUT", [var name, "rename"]):
                return Rename(data, database, name, BodyObject(body));
            case ("PUT", [var name, "load"]):
                return Load(database, name);
            case ("PUT", [var name, "loadIndexesIntoMemory"]):
                return Located(database, name, "loadIndexesIntoMemory", new JsonObject { ["result"] = database.Get(name) is not null });
            case ("PUT", [var name, "unload" or "compact"]):
                return Located(database, name, request.Suffixes[1], database.Get(name).Properties.Summary());
            case ("PUT", [var name, "recalculateCount"]):
                return Located(database, name, "recalculateCount", new JsonObject { ["result"] = true, ["count"] = database.Get(name).Count });
            case ("PUT", [var name, "truncate"]):
                var truncated = database.Get(name);
                data.Truncate(truncated);
                return Truncated(database, name);
            default:
                throw NotHere(request);
        }
    }

    private static Reply List(ServerRequest request, Database database)
    {
        var shown = database.Collections.Select(static c => c.Properties)
            .Where(c => !(c.IsSystem && request.QueryFlag("excludeSystem")) && CollectionRights.CanRead(request, c.Name));
        return Reply.Ok(new JsonObject { ["result"] = new JsonArray([.. shown.Select(static c => c.Summary())]) });
    }

    private Reply Create(DataStore data, Database database, JsonObject body)
    {
        CollectionProperties.CheckedName(body, CollectionProperties.Flag(body, "isSystem", false), Server.Names);
        return Reply.Ok(Full(data.CreateCollection(database, body, Server.State.Id)));
    }

    private static Reply Drop(DataStore data, Collection collection, bool systemToo)
    {
        if (collection.Properties.IsSystem && !systemToo)
        {
            throw new DataError(403, 11, "forbidden");
        }

        data.DropCollection(collection);
        return Reply.Ok(new JsonObject { ["id"] = $"{collection.Id}" });
    }

    private static Reply Truncated(Database database, string name) => Located(database, name, "truncate", database.Get(name).Properties.Summary());

    private static Reply Counted(Database database, string name, long count)
    {
        var content = Full(database.Get(name));
        content["count"] = count;
        return Located(database, name, "count", content);
    }

    private Reply Rename(DataStore data, Database database, string name, JsonObject body)
    {
        var collection = database.Get(name);
        var wanted = CollectionProperties.CheckedName(body, collection.Properties.IsSystem, Server.Names);
        data.RenameCollection(database, collection, wanted);
        return Located(database, name, "rename", collection.Properties.Summary());
    }

    private static Reply Load(Database database, string name)
    {
        var collection = database.Get(name);
        var content = new JsonObject { ["count"] = collection.Count };
        foreach (var (key, value) in collection.Properties.Summary())
        {
            content[key] = value?.DeepClone();
        }

        return Located(database, name, "load", content);
    }

    private static Reply Figures(Database database, string name, bool details)
    {
        var collection = database.Get(name);
        return Located(database, name, "figures", CollectionFigures.Of(collection).ToAnswer(Full(collection), details));
    }

    private static Reply Change(DataStore data, Database database, string name, JsonObject body)
    {
        var collection = database.Get(name);
        if (body["computedValues"] is not (null or JsonArray { Count: 0 }))
        {
            throw DataError.NotEmulated("the collection property 'computedValues'");
        }

        var present = collection.Properties;
        data.ChangeCollection(collection, present with
        {
            WaitForSync = CollectionProperties.Flag(body, "waitForSync", present.WaitForSync),
            CacheEnabled = CollectionProperties.Flag(body, "cacheEnabled", present.CacheEnabled),
            Schema = body.TryGetPropertyValue("schema", out var schema) ? CollectionSchema.FromRequest(schema) : present.Schema,
        });
        return Located(database, name, "properties", Full(collection));
    }

    private static JsonObject Full(Collection collection) => collection.Properties.Full(collection.LastValue);

    private static Reply Located(Database database, string name, string part, JsonObject content)
    {
        var reply = Reply.Ok(content);
        reply.Headers["location"] = $"/_db/{database.Name}/_api/collection/{name}/{part}";
        return reply;
    }
}
