using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>The views of one database at the baseline.</summary>
internal sealed class StoredViews(DatabaseClient database) : StoredDefinitions(database, "view", Route)
{
    private const string Route = "view";

    /// <summary>What a view loses when a collection or an index is dropped.</summary>
    private static readonly string[] _links = ["links", "indexes"];

    /// <summary>Returns the properties of a view without its IDs, which change when it is created again.</summary>
    public static JsonObject GetDefinition(JsonNode properties) => ResetPass.Omit(properties, "id", "globallyUniqueId");

    /// <summary>Removes the views that may have indexed documents with another definition of an analyzer.</summary>
    public async Task RemoveUsersOfAsync(StaleAnalyzers analyzers, ResetPass pass, CancellationToken cancellationToken)
    {
        foreach (var (name, view) in await ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            var isKept = pass.KeepsNewObjects && !Definitions.ContainsKey(name);
            if (!isKept && analyzers.AreUsedBy(view))
            {
                await RemoveAsync(name, pass, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Removes the new views, and those that differ in more than their links.</summary>
    public async Task RemoveDifferingAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        var current = await ReadAsync(cancellationToken).ConfigureAwait(false);
        await RemoveNewAsync(current.Keys, pass, cancellationToken).ConfigureAwait(false);
        foreach (var (name, definition) in Definitions)
        {
            var found = current.GetValueOrDefault(name);
            if (found is not null && !JsonNode.DeepEquals(ResetPass.Omit(definition, _links), ResetPass.Omit(found, _links)))
            {
                await RemoveAsync(name, pass, cancellationToken).ConfigureAwait(false);
            }
            else if (!JsonNode.DeepEquals(definition, found))
            {
                pass.ChangedObjects.Enqueue(Describe(name));
            }
        }

        foreach (var name in current.Keys)
        {
            pass.Views.Enqueue((Database.Name, name));
        }
    }

    /// <summary>Creates and links the views of the baseline. Call it after the collections, whose reset can remove a link.</summary>
    public async Task RestoreAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        if (Definitions.Count == 0 || pass.ChangedObjects.IsEmpty)
        {
            return;
        }

        var current = await ReadAsync(cancellationToken).ConfigureAwait(false);
        foreach (var (name, definition) in Definitions)
        {
            if (!current.TryGetValue(name, out var found))
            {
                await CreateAsync(name, definition, pass, cancellationToken).ConfigureAwait(false);
            }
            else if (!JsonNode.DeepEquals(definition, found))
            {
                var request = Database.SendAsync(HttpMethod.Put, GetPropertiesPath(name), definition, cancellationToken);
                await pass.ChangeAsync(Describe(name), request).ConfigureAwait(false);
            }
        }
    }

    protected override async Task<Dictionary<string, JsonObject>> ReadAsync(CancellationToken cancellationToken)
    {
        var response = await Database.GetAsync(Route, cancellationToken).ConfigureAwait(false);
        var definitions = new Dictionary<string, JsonObject>();
        foreach (var name in response["result"]!.AsArray().Select(view => $"{view!["name"]}"))
        {
            definitions[name] = GetDefinition(await Database.GetAsync(GetPropertiesPath(name), cancellationToken).ConfigureAwait(false));
        }

        return definitions;
    }

    private static string GetPropertiesPath(string name) => ApiRoute.Of(Route, name, "properties");
}
