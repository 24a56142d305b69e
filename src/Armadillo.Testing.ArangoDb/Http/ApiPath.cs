namespace Armadillo.Testing.ArangoDb.Http;

/// <summary>The parts of the path of a request, as the server reads them. They stay escaped.</summary>
/// <param name="VersionPrefix">For example <c>/_arango/v0</c>; empty when the path names no version of the API.</param>
/// <param name="Database">The segment after <c>/_db</c>; null when the path has none.</param>
/// <param name="Route">The remaining segments.</param>
internal sealed record ApiPath(string VersionPrefix, string? Database, string[] Route)
{
    public string DatabaseName => Database is null ? "_system" : Uri.UnescapeDataString(Database);

    public static ApiPath Parse(string path)
    {
        // The server reads several slashes as one, and some drivers send them.
        var parsed = new ApiPath("", null, path.Split('/', StringSplitOptions.RemoveEmptyEntries)).CutVersion();
        return parsed.Route is ["_db", var name, .. var rest] ? (parsed with { Database = name, Route = rest }).CutVersion() : parsed;
    }

    private ApiPath CutVersion() =>
        Route is ["_arango", var version, .. var rest] ? this with { VersionPrefix = $"/_arango/{version}", Route = rest } : this;
}
