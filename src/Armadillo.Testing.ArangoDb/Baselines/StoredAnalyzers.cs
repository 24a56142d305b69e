using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>The analyzers of one database at the baseline. Each pass calls <see cref="CompareAsync"/> first.</summary>
internal sealed class StoredAnalyzers(DatabaseClient database) : StoredDefinitions(database, "analyzer", Route)
{
    private const string Route = "analyzer";

    private Dictionary<string, JsonObject> _current = [];

    private IEnumerable<string> StaleNames =>
        Definitions.Keys.Where(name => !JsonNode.DeepEquals(Definitions[name], _current.GetValueOrDefault(name)));

    /// <returns>The analyzers of the baseline that are changed or missing.</returns>
    public async Task<StaleAnalyzers> CompareAsync(CancellationToken cancellationToken)
    {
        _current = await ReadAsync(cancellationToken).ConfigureAwait(false);
        return new StaleAnalyzers([.. StaleNames]);
    }

    /// <summary>Creates the changed and the missing analyzers again. The server refuses to remove one that is in use.</summary>
    public async Task RestoreAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        foreach (var name in StaleNames)
        {
            if (_current.ContainsKey(name))
            {
                await RemoveAsync(name, pass, cancellationToken).ConfigureAwait(false);
            }

            await CreateAsync(name, Definitions[name], pass, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Removes the new analyzers. Call it when no view or index uses them any more.</summary>
    public Task RemoveNewAsync(ResetPass pass, CancellationToken cancellationToken) =>
        RemoveNewAsync(_current.Keys, pass, cancellationToken);

    protected override async Task<Dictionary<string, JsonObject>> ReadAsync(CancellationToken cancellationToken)
    {
        // The list includes the built-in analyzers and those of _system.
        var prefix = $"{Database.Name}::";
        var response = await Database.GetAsync(Route, cancellationToken).ConfigureAwait(false);
        return response["result"]!.AsArray().OfType<JsonObject>()
            .Where(analyzer => $"{analyzer["name"]}".StartsWith(prefix, StringComparison.Ordinal))
            .ToDictionary(analyzer => $"{analyzer["name"]}"[prefix.Length..]);
    }
}

/// <summary>The analyzers of one database that have to be created again, by their names without the database.</summary>
internal sealed class StaleAnalyzers(HashSet<string> names)
{
    public bool IsEmpty => names.Count == 0;

    /// <summary>Returns whether a view or an index names one of them. Another text that equals a name only costs a rebuild.</summary>
    public bool AreUsedBy(JsonNode? definition) => definition switch
    {
        JsonObject members => members.Any(member => AreUsedBy(member.Value)),
        JsonArray items => items.Any(AreUsedBy),
        _ => names.Contains($"{definition}".Split("::")[^1]),
    };
}
