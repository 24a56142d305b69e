using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Routes;

/// <summary>User-defined functions, Foxx services and cached queries: none can be created, so their lists are empty.</summary>
internal sealed class EmptyListsRoute(ServerContext server) : IRoute
{
    private const string Functions = "/_api/aqlfunction";
    private const string Services = "/_api/foxx";
    private const string Results = "/_api/query-cache";
    private const string Plans = "/_api/query-plan-cache";

    public IEnumerable<string> Paths => [Functions, Services, Results, Plans];

    public Task HandleAsync(ServerRequest request)
    {
        var root = "/" + string.Join('/', request.Path.Split('/', StringSplitOptions.RemoveEmptyEntries).Take(2));
        if ((request.Method, root) is ("DELETE", Plans))
        {
            server.Queries.PlanCacheUsers.TryRemove(request.Database, out _);
        }

        return (request.Method, root, request.Suffixes) switch
        {
            ("GET", Functions, [] or [_]) => request.OkAsync(new JsonObject { ["result"] = new JsonArray() }),
            ("DELETE", Functions, [var name]) when !IsValidName(name) =>
                request.ErrorAsync(400, 1580, $"error deleting AQL user function: '{name}' contains invalid characters"),
            ("DELETE", Functions, [_]) when request.QueryFlag("group") => request.OkAsync(new JsonObject { ["deletedCount"] = 0 }),
            ("DELETE", Functions, [var name]) => request.ErrorAsync(404, 1582, $"no AQL user function with name '{name}' found"),
            ("GET", Plans, []) when server.Queries.PlanCacheUsers.ContainsKey(request.Database) => request.NotEmulatedAsync(),
            ("GET", Services or Plans, []) or ("GET", Results, ["entries"]) => request.JsonAsync(200, new JsonArray()),
            ("DELETE", Results or Plans, []) => request.OkAsync([]),
            _ => request.NotEmulatedAsync(),
        };
    }

    private static bool IsValidName(string name) => name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '_' or ':');
}
