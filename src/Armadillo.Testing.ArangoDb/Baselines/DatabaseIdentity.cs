using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>What a database has besides its collections, graphs, views and analyzers.</summary>
/// <param name="Id">Tells the database from another one that has got its name.</param>
/// <param name="Properties">Its name and options.</param>
/// <param name="Code">The checksums of its Foxx services and user-defined functions.</param>
internal sealed record DatabaseIdentity(string Id, JsonObject Properties, JsonObject Code)
{
    /// <summary>Servers cache Foxx services and user-defined functions, so their documents cannot simply be written back.</summary>
    private static readonly string[] _codeCollections = ["_apps", "_aqlfunctions"];

    public bool IsOneShard => $"{Properties["sharding"]}" == "single";

    public static async Task<DatabaseIdentity> ReadAsync(
        DatabaseClient database, List<string> collections, CancellationToken cancellationToken)
    {
        var current = (await database.GetAsync("database/current", cancellationToken).ConfigureAwait(false))["result"]!;
        var code = new JsonObject();
        foreach (var name in _codeCollections.Intersect(collections))
        {
            code[name] = await database.GetChecksumAsync(name, cancellationToken).ConfigureAwait(false);
        }

        return new DatabaseIdentity($"{current["id"]}", GetProperties(current), code);
    }

    /// <summary>Returns the description of a database without what changes when it is created again.</summary>
    public static JsonObject GetProperties(JsonNode description) => ResetPass.Omit(description, "id", "path");

    /// <summary>Returns the request that creates the database.</summary>
    public JsonObject ToRequest()
    {
        var request = ResetPass.Pick(Properties, "name");
        request["options"] = ResetPass.Pick(Properties, "sharding", "replicationFactor", "writeConcern", "replicationVersion");
        return request;
    }

    /// <summary>Ends the fast path if the database has other options or other code now.</summary>
    public void ThrowIfDifferent(DatabaseIdentity current)
    {
        if (!JsonNode.DeepEquals(Properties, current.Properties))
        {
            throw new IrreversibleChangeException($"the options of database {Properties["name"]} could not be restored");
        }

        if (!JsonNode.DeepEquals(Code, current.Code))
        {
            throw new IrreversibleChangeException(
                $"the test changed or removed Foxx services or user-defined functions of database {Properties["name"]}");
        }
    }
}
