using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>The graphs, views or analyzers of one database at the baseline. New ones are removed; others must not change.</summary>
internal sealed class StoredDefinitions
{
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
            if (!JsonNode.DeepEquals(definition, current.GetValueOrDefault(name)))
            {
                throw new IrreversibleChangeException($"the test changed or removed {Describe(name)}");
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
