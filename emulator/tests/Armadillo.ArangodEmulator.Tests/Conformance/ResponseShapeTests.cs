using Armadillo.ArangodEmulator.Tests.Cluster;
using Armadillo.ArangodEmulator.Tests.Processes;

namespace Armadillo.ArangodEmulator.Tests.Conformance;

/// <summary>
/// Responses keep their recorded shape for other data than that of the transcripts, and on a coordinator as on a single server.
/// </summary>
public sealed class ResponseShapeTests(OneCluster cluster) : IClassFixture<OneCluster>
{
    private delegate Task<Answer> Send(HttpMethod method, string path, string? body = null, params (string, string)[] headers);

    [ConformanceFact]
    public async Task Database_responses_have_the_recorded_shape()
    {
        await using var server = await SingleServer.ReadyAsync("--server.authentication", "false");
        var send = CreateSender(server.Port);
        RecordedShape.Check("RestDatabaseCreate_single", await send(HttpMethod.Post, "/_api/database", """{"name":"example"}"""));
        RecordedShape.Check("RestDatabaseGetInfo_single", await send(HttpMethod.Get, "/_api/database/current"));
        await send(HttpMethod.Delete, "/_api/database/example");
        RecordedShape.Check("RestDatabaseGetUser_single", await send(HttpMethod.Get, "/_api/database/user"));
    }

    [ConformanceFact]
    public async Task Collection_responses_have_the_recorded_shape()
    {
        const string Path = "/_api/collection";
        await using var server = await SingleServer.ReadyAsync("--server.authentication", "false");
        var send = CreateSender(server.Port);
        var created = await send(HttpMethod.Post, Path, """{"name":"users","keyOptions":{"type":"autoincrement","increment":5}}""");
        RecordedShape.Check("RestCollectionCreateKeyopt_single", created);
        await send(HttpMethod.Post, Path, """{"name":"products","waitForSync":true}""");
        RecordedShape.Check("RestCollectionGetCollectionName_single", await send(HttpMethod.Get, $"{Path}/products/properties"));
        await send(HttpMethod.Post, "/_api/document/products", "[{},{},{}]");
        RecordedShape.Check("RestCollectionIdentifierTruncate_single", await send(HttpMethod.Put, $"{Path}/products/truncate"));
    }

    [ConformanceFact]
    public async Task The_shards_of_a_collection_have_the_recorded_shape()
    {
        var send = CreateSender(cluster.Running.Port("coordinator"), cluster.Running.Token);
        await send(HttpMethod.Post, "/_api/collection", """{"name":"sharded","numberOfShards":3}""");
        var shards = await send(HttpMethod.Get, "/_api/collection/sharded/shards?details=true");
        RecordedShape.Check("RestGetShardsWithDetails_cluster", shards, "shards");
    }

    [ConformanceFact]
    public async Task Document_responses_of_a_single_server_have_the_recorded_shape()
    {
        await using var server = await SingleServer.ReadyAsync("--server.authentication", "false");
        var send = CreateSender(server.Port);
        await send(HttpMethod.Post, "/_api/collection", """{"name":"products"}""");
        await CheckDocumentsAsync(send);
    }

    [ConformanceFact]
    public async Task Document_responses_of_a_coordinator_have_the_recorded_shape()
    {
        var send = CreateSender(cluster.Running.Port("coordinator"), cluster.Running.Token);
        await send(HttpMethod.Post, "/_api/collection", """{"name":"products","numberOfShards":3,"replicationFactor":2}""");
        await CheckDocumentsAsync(send);
    }

    [ConformanceFact]
    public async Task Cursor_responses_have_the_recorded_shape()
    {
        const string Path = "/_api/cursor";
        await using var server = await SingleServer.ReadyAsync("--server.authentication", "false");
        var send = CreateSender(server.Port);
        await send(HttpMethod.Post, "/_api/collection", """{"name":"products"}""");
        await send(HttpMethod.Post, "/_api/document/products", "[{},{},{}]");
        var limited = """{"query":"FOR p IN products LIMIT 2 RETURN p","count":true,"batchSize":2}""";
        RecordedShape.Check("RestCursorCreateCursorForLimitReturnSingle_single", await send(HttpMethod.Post, Path, limited));
        var counted = """{"query":"FOR i IN 1..1000 FILTER i > 500 LIMIT 10 RETURN i","count":true,"options":{"fullCount":true}}""";
        RecordedShape.Check("RestCursorCreateCursorOption_single", await send(HttpMethod.Post, Path, counted));

        var first = await send(HttpMethod.Post, Path, """{"query":"FOR i IN 1..5 RETURN i","count":true,"batchSize":2}""");
        var cursor = $"{Path}/{first.Body!["id"]}";
        RecordedShape.Check("RestCursorForLimitReturnCont_single", await send(HttpMethod.Post, cursor, ""));
        await send(HttpMethod.Post, cursor, "");
        RecordedShape.Check("RestCursorPostInvalidCursorIdentifier_single", await send(HttpMethod.Post, cursor, ""));
        RecordedShape.Check("RestCursorCreateCursorMissingBody_single", await send(HttpMethod.Post, Path, ""));
    }

    [ConformanceFact]
    public async Task User_responses_have_the_recorded_shape()
    {
        const string Path = "/_api/user/ann";
        await using var server = await SingleServer.ReadyAsync();
        var send = CreateSender(server.Port, Requests.Basic("root", ""));
        RecordedShape.Check("RestCreateUser_single", await send(HttpMethod.Post, "/_api/user", """{"user":"ann","passwd":"secret"}"""));
        RecordedShape.Check("RestUpdateUser_single", await send(HttpMethod.Patch, Path, """{"extra":{}}"""));
        RecordedShape.Check("RestGrantDatabase_single", await send(HttpMethod.Put, $"{Path}/database/_system", """{"grant":"rw"}"""));
        RecordedShape.Check("RestFetchUserDatabaseList_single", await send(HttpMethod.Get, $"{Path}/database"));
        RecordedShape.Check("RestRevokeDatabase_single", await send(HttpMethod.Delete, $"{Path}/database/_system"));
        RecordedShape.Check("RestDeleteUser_single", await send(HttpMethod.Delete, Path));
    }

    private static async Task CheckDocumentsAsync(Send send)
    {
        const string Path = "/_api/document/products";
        const string Document = """{"hello":"world"}""";
        RecordedShape.Check("RestDocumentHandlerPostCreate1_single", await send(HttpMethod.Post, $"{Path}?waitForSync=true", Document));
        var returned = await send(HttpMethod.Post, $"{Path}?returnNew=true", """{"Hello":"World"}""");
        RecordedShape.Check("RestDocumentHandlerPostReturnNew_single", returned);
        var accepted = await send(HttpMethod.Post, Path, Document);
        RecordedShape.Check("RestDocumentHandlerPostAccept1_single", accepted);

        var path = $"{Path}/{accepted.Body!["_key"]}";
        RecordedShape.Check("RestDocumentHandlerReadDocument_single", await send(HttpMethod.Get, path));
        var conflict = await send(HttpMethod.Patch, path, "{}", ("If-Match", "\"_nonsense\""));
        RecordedShape.Check("RestDocumentHandlerUpdateDocumentIfMatchOther_single", conflict);
        RecordedShape.Check("RestDocumentHandlerDeleteDocument_single", await send(HttpMethod.Delete, $"{path}?waitForSync=true"));
        RecordedShape.Check("RestDocumentHandlerReadDocumentUnknownHandle_single", await send(HttpMethod.Get, path));
        var several = await send(HttpMethod.Post, Path, """[{"_key":"a"},{"_key":"b"},{"_key":"c"}]""");
        RecordedShape.Check("RestDocumentHandlerPostMulti1_single", several);
    }

    private static Send CreateSender(int port, string? authorization = null) =>
        (method, path, body, headers) => Requests.SendAsync(method, port, path, authorization, body, headers);
}
