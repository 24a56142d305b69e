using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Cluster;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Search;

/// <summary>/_api/view of a single server or a coordinator. Views are stored, but no query can read them.</summary>
internal sealed class ViewRoute(ServerContext server) : DataRoute(server)
{
    public override IEnumerable<string> Paths => ["/_api/view"];

    protected override async Task<Reply> AnswerAsync(ServerRequest request, JsonNode? body)
    {
        var views = IViews.Of(Server, request.Database);
        if (request is { IsGet: true, Suffixes: [] })
        {
            return Reply.Ok(new JsonObject { ["result"] = new JsonArray([.. views.List().Select(static view => view.ToListEntry())]) });
        }

        if (!request.IsGet)
        {
            CheckRights(request, request.Database);
            CheckWritable();
        }

        await views.RefreshAsync(request.Aborted);
        return (request.Method, request.Suffixes) switch
        {
            ("POST", []) => await CreateAsync(request, views, BodyObject(body)),
            (_, [var name, ..]) => await AnswerAsync(request, views, views.Find(name) ?? throw DataError.NoCollection(), body),
            _ => throw new DataError(400, 10, "expecting /_api/view/<view-name>"),
        };
    }

    private async Task<Reply> AnswerAsync(ServerRequest request, IViews views, View view, JsonNode? body)
    {
        switch (request.Method, request.Suffixes)
        {
            case ("GET" or "HEAD", [_]):
                return Reply.Ok(view.ToSummary());
            case ("GET" or "HEAD", [_, "properties"]):
                return Reply.Ok(Resolve(request, view).ToProperties());
            case ("DELETE", [_]):
                await views.ChangeAsync(view.Id, static _ => null, request.Aborted);
                return Reply.Ok(new JsonObject { ["result"] = true });
            case ("PUT" or "PATCH", [_, "properties"]):
                var editor = await CreateEditorAsync(request);
                return await ChangeAsync(present => editor.Change(present, BodyObject(body), isPartial: request.Method == "PATCH"));
            case ("PUT" or "PATCH", [_, "rename"]) when Server.Cluster is not null:
                throw new DataError(501, 1470, "unsupported operation or parameter for clusters");
            case ("PUT" or "PATCH", [_, "rename"]):
                return await ChangeAsync(present => present.With(new JsonObject { ["name"] = ReadName(body) }));
            default:
                throw NotHere(request);
        }

        async Task<Reply> ChangeAsync(Func<View, View> change)
        {
            var changed = await views.ChangeAsync(view.Id, present => change(present ?? throw DataError.NoCollection()), request.Aborted);
            return new Reply(200, Resolve(request, changed!).ToChangeResponse());
        }
    }

    private async Task<Reply> CreateAsync(ServerRequest request, IViews views, JsonObject body)
    {
        _ = ReadName(body);
        var editor = await CreateEditorAsync(request);
        var (id, globallyUniqueId) = await views.NextIdAsync(request.Aborted);
        var view = editor.Create(body).With(new JsonObject { ["id"] = id, ["globallyUniqueId"] = globallyUniqueId });
        await views.ChangeAsync(id, _ => view, request.Aborted);
        return new Reply(201, Resolve(request, view).ToChangeResponse());
    }

    private string ReadName(JsonNode? body)
    {
        var name = body.TextAt("name") ?? throw Defaults.Invalid("name");
        Server.Names.CheckView(name);
        return name;
    }

    private View Resolve(ServerRequest request, View view) => new SearchCatalog(Server, request.Database).Resolve(view);

    private async Task<ViewEditor> CreateEditorAsync(ServerRequest request) =>
        new(new SearchCatalog(Server, request.Database), await UsableAnalyzers.LoadAsync(Server, request.Database, request.Aborted));
}
