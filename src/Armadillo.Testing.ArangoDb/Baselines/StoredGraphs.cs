using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>The graphs of one database at the baseline.</summary>
internal sealed class StoredGraphs(DatabaseClient database) : StoredDefinitions(database, "graph", Route)
{
    private const string Route = "gharial";

    /// <summary>Removes the new and the changed graphs, which would keep their collections from being dropped.</summary>
    /// <returns>The graphs of the baseline that are missing now.</returns>
    public async Task<List<string>> RemoveDifferingAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        var current = await ReadAsync(cancellationToken).ConfigureAwait(false);
        await RemoveNewAsync(current.Keys, pass, cancellationToken).ConfigureAwait(false);
        var differing = Definitions.Keys.Where(name => !JsonNode.DeepEquals(Definitions[name], current.GetValueOrDefault(name))).ToList();
        foreach (var name in differing.Where(current.ContainsKey))
        {
            await RemoveAsync(name, pass, cancellationToken).ConfigureAwait(false);
        }

        return differing;
    }

    /// <summary>Creates a graph of the baseline. Call it after the collections are restored.</summary>
    public async Task CreateAsync(string name, ResetPass pass, CancellationToken cancellationToken)
    {
        var definition = Definitions[name];

        // The server would create a missing collection, such as an excluded one, with default properties and without its indexes.
        var collections = await Database.ListCollectionsAsync(cancellationToken).ConfigureAwait(false);
        if (GetCollections(definition).Except(collections).FirstOrDefault() is { } missing)
        {
            throw new IrreversibleChangeException($"{Describe(name)} could not be restored, because its collection {missing} is missing");
        }

        var body = ResetPass.Pick(definition, "edgeDefinitions", "orphanCollections");
        body["name"] = name;
        body["options"] = ResetPass.Pick(definition, "numberOfShards", "replicationFactor", "writeConcern");
        await CreateAsync(name, body, pass, cancellationToken).ConfigureAwait(false);
    }

    protected override async Task<Dictionary<string, JsonObject>> ReadAsync(CancellationToken cancellationToken)
    {
        var response = await Database.GetAsync(Route, cancellationToken).ConfigureAwait(false);
        return response["graphs"]!.AsArray().OfType<JsonObject>()
            .ToDictionary(graph => $"{graph["name"] ?? graph["_key"]}", graph => ResetPass.Omit(graph, "_rev"));
    }

    private static IEnumerable<string> GetCollections(JsonObject graph)
    {
        var names = new List<JsonNode?>(graph["orphanCollections"] as JsonArray ?? []);
        foreach (var edges in graph["edgeDefinitions"]!.AsArray())
        {
            names.AddRange([edges!["collection"], .. edges["from"]!.AsArray(), .. edges["to"]!.AsArray()]);
        }

        return names.Select(name => $"{name}");
    }
}
