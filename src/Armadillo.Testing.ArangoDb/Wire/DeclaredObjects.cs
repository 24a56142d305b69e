using System.Text.Json;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>Names the indexes and schemas that requests declare, so that the reset can ask who has declared them.</summary>
internal static class DeclaredObjects
{
    /// <summary>Names an index, whose ID has the form <c>collection/number</c>.</summary>
    public static string Index(string database, string id) => $"index {database}/{id}";

    public static string Schema(string database, string collection) => $"schema {database}/{collection}";

    public static bool MayDeclare(string path) =>
        ApiPath.Parse(path).Route is ["_api", "index" or "collection"] or ["_api", "collection", _, "properties"];

    /// <summary>Reads the response, because only that has the ID of an index. Returns null if it is not JSON.</summary>
    public static IReadOnlyList<string>? Read(HttpRequestTarget target, string? response)
    {
        if (ArangoRequest.ParseObject(response) is not { } json)
        {
            return null;
        }

        var path = ApiPath.Parse(target.Path);
        if (path.Route is [_, "index"])
        {
            return [Index(path.DatabaseName, $"{ArangoRequest.Find(json, "id")}")];
        }

        var hasSchema = ArangoRequest.Find(json, "schema") is { ValueKind: JsonValueKind.Object };
        return hasSchema ? [Schema(path.DatabaseName, $"{ArangoRequest.Find(json, "name")}")] : [];
    }
}
