using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Cluster;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Search;

/// <summary>The analyzers that a definition in one database can name.</summary>
internal sealed class UsableAnalyzers(string database)
{
    private readonly Dictionary<AnalyzerName, Analyzer> _analyzers = [];

    public static async Task<UsableAnalyzers> LoadAsync(ServerContext server, string database, CancellationToken cancellationToken)
    {
        var usable = new UsableAnalyzers(database);
        foreach (var owner in new[] { database, Database.System }.Distinct())
        {
            foreach (var (name, analyzer) in await new AnalyzerStore(server).AllAsync(owner, cancellationToken))
            {
                usable._analyzers[name] = analyzer;
            }
        }

        return usable;
    }

    /// <summary>Adds the analyzers that a link or an index from a dump brings along.</summary>
    public void AddEmbedded(JsonObject definition)
    {
        foreach (var embedded in Defaults.ItemsOf(definition, "analyzerDefinitions").OfType<JsonObject>())
        {
            _analyzers.TryAdd(AnalyzerName.Parse(embedded.TextAt("name") ?? "", database), Analyzer.FromRequest(embedded));
        }
    }

    /// <exception cref="DataError">400 and 10: there is none.</exception>
    public Analyzer Get(string name) => BuiltInAnalyzers.Find(name)
        ?? _analyzers.GetValueOrDefault(AnalyzerName.Parse(name, database))
        ?? throw Defaults.Invalid($"analyzers.{name}");
}
