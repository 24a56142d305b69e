using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>
/// The graphs, views or analyzers of one database at the baseline. New ones are removed. Of the others, only the links of views may change.
/// </summary>
internal sealed class StoredDefinitions
{
    /// <summary>What a view loses when a collection or an index is dropped.</summary>
    private static readonly string[] _links = ["links", "indexes"];

    private readonly DatabaseClient _database;
    private readonly string _kind;
    private readonly string _route;
    private Dictionary<string, JsonObject> _definitions = [];

    private StoredDefinitions(DatabaseClient database, string kind, string route) => (_database, _kind, _route) = (database, kind, route);

    public static StoredDefinitions ForGraphs(DatabaseClient database) => new(database, "graph", "gharial");

    public static StoredDefinitions ForViews(DatabaseClient database) => new(database, "view", "view");

    public static StoredDefinitions ForAnalyzers(DatabaseClient database) => new(database, "analyzer", "analyzer");

    public async Task CaptureAsync(CancellationToken cancellationToken) =>
        _definitions = await ReadAsync(cancellationToken).ConfigureAwait(false);

    public async Task RestoreAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        var current = await ReadAsync(cancellationToken).ConfigureAwait(false);
        foreach (var (name, definition) in _definitions)
        {
            if (!current.TryGetValue(name, out var found)
                || !JsonNode.DeepEquals(ResetPass.Omit(definition, _links), ResetPass.Omit(found, _links)))
            {
                throw new IrreversibleChangeException($"the test changed or removed {Describe(name)}");
            }

            if (!JsonNode.DeepEquals(definition, found))
            {
                pass.ChangedObjects.Enqueue(Describe(name));
            }
        }

        foreach (var name in current.Keys.Where(_ => _kind == "view"))
        {
            pass.Views.Enqueue((_database.Name, name));
        }

        foreach (var name in current.Keys.Except(_definitions.Keys))
        {
            if (pass.KeepsNewObjects)
            {
                pass.KeptObjects.Enqueue(Describe(name));
                continue;
            }

            pass.ChangedObjects.Enqueue(Describe(name));
            await _database.DeleteAsync(DatabaseClient.GetPath(_route, name), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Links the views as at the baseline. Call it after the collections, whose restoration can remove a link too.</summary>
    public async Task RestoreLinksAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        if (pass.ChangedObjects.IsEmpty)
        {
            return;
        }

        foreach (var (name, definition) in _definitions)
        {
            var path = $"{DatabaseClient.GetPath(_route, name)}/properties";
            if (await HasAsync(path, definition).ConfigureAwait(false))
            {
                continue;
            }

            try
            {
                await _database.SendAsync(HttpMethod.Put, path, definition, cancellationToken).ConfigureAwait(false);
            }
            catch (ArangoRequestException e) when (e.Response is not null)
            {
                throw new IrreversibleChangeException($"the links of {Describe(name)} could not be restored: {e.Response}");
            }

            if (!await HasAsync(path, definition).ConfigureAwait(false))
            {
                throw new IrreversibleChangeException($"the links of {Describe(name)} could not be restored");
            }
        }

        async Task<bool> HasAsync(string path, JsonObject definition) =>
            JsonNode.DeepEquals(definition, await _database.GetAsync(path, cancellationToken).ConfigureAwait(false));
    }

    private string Describe(string name) => $"{_kind} {_database.Qualify(name)}";

    private async Task<Dictionary<string, JsonObject>> ReadAsync(CancellationToken cancellationToken)
    {
        var response = await _database.GetAsync(_route, cancellationToken).ConfigureAwait(false);
        var definitions = new Dictionary<string, JsonObject>();
        foreach (var item in (response["graphs"] ?? response["result"])!.AsArray().OfType<JsonObject>())
        {
            var name = $"{item["name"] ?? item["_key"]}";
            var definition = (JsonNode)item;
            if (_kind == "analyzer")
            {
                // The list includes the built-in analyzers and those of _system.
                var prefix = $"{_database.Name}::";
                if (!name.StartsWith(prefix, StringComparison.Ordinal))
                {
                    continue;
                }

                name = name[prefix.Length..];
            }
            else if (_kind == "view")
            {
                definition = await _database.GetAsync($"{DatabaseClient.GetPath(_route, name)}/properties", cancellationToken)
                    .ConfigureAwait(false);
            }

            definitions[name] = ResetPass.Omit(definition, "_rev");
        }

        return definitions;
    }
}
