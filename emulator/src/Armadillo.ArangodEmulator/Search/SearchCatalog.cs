using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Cluster;
using Armadillo.ArangodEmulator.Indexes;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Search;

/// <summary>A collection that a view can refer to.</summary>
internal sealed record SearchSource(string Id, string Name, List<IndexDefinition> InvertedIndexes);

/// <summary>How the collections, inverted indexes, views and analyzers of one database refer to each other.</summary>
internal sealed class SearchCatalog(ServerContext server, string database)
{
    private List<SearchSource> Sources => field ??= ReadSources();

    /// <summary>Finds a collection by its name or ID; null if there is none.</summary>
    public SearchSource? Find(string? name) => Sources.Find(source => source.Name == name || source.Id == name);

    /// <summary>Returns a view with names in place of IDs, and without what has been dropped.</summary>
    public View Resolve(View view)
    {
        if (!view.IsAlias)
        {
            var links =
                from source in Sources
                where view.Links.ContainsKey(source.Id)
                select KeyValuePair.Create(source.Name, view.Links[source.Id]?.DeepClone());
            return view.With(new JsonObject { ["links"] = new JsonObject(links) });
        }

        var indexes =
            from entry in view.Indexes
            let source = Find(entry.TextAt("collection"))
            from index in source?.InvertedIndexes ?? []
            where $"{index.Id}" == entry.TextAt("index")
            select new JsonObject { ["collection"] = source.Name, ["index"] = index.Name };
        return view.With(new JsonObject { ["indexes"] = new JsonArray([.. indexes]) });
    }

    public bool IsLinked(string collection) => IViews.Of(server, database).List().Exists(v => Resolve(v).Links.ContainsKey(collection));

    public bool Uses(AnalyzerName analyzer) => IViews.Of(server, database).List().Select(view => Resolve(view).Links)
        .Concat(Sources.SelectMany(static source => source.InvertedIndexes, static (_, index) => index.ToJson()))
        .SelectMany(AnalyzersIn)
        .Any(name => AnalyzerName.Parse(name, database) == analyzer);

    private static IEnumerable<string> AnalyzersIn(JsonNode? node) => node switch
    {
        JsonArray items => items.SelectMany(AnalyzersIn),
        JsonObject members => members.SelectMany(static member => member switch
        {
            ("analyzer", JsonValue name) => [name.ToString()],
            ("analyzers", JsonArray names) => names.Select(static name => $"{name}"),
            _ => AnalyzersIn(member.Value),
        }),
        _ => [],
    };

    private static SearchSource CreateSource(string id, string name, IEnumerable<IndexDefinition> indexes) =>
        new(id, name, [.. indexes.Where(static index => index.Type == InvertedIndex.Type)]);

    private List<SearchSource> ReadSources()
    {
        if (server.Cluster is { } cluster)
        {
            var planned = cluster.Plan.In(database).Where(static c => !c.IsBuilding);
            return [.. planned.Select(static c => CreateSource(c.Id, c.Name, c.Indexes.Select(static i => i.Definition)))];
        }

        lock (server.Data.Gate)
        {
            var local = server.Data.Get(database).Collections;
            return [.. local.Select(static c => CreateSource($"{c.Id}", c.Properties.Name, c.Indexes.Select(static i => i.Definition)))];
        }
    }
}
