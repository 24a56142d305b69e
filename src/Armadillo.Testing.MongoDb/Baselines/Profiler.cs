using Armadillo.Testing.Kits;
using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Baselines;

/// <summary>The profiler of one database of a baseline. Neither its settings nor its entries are in the oplog.</summary>
/// <param name="database">The database.</param>
/// <param name="settings">The response to the command <c>profile</c>.</param>
/// <param name="options">The options of its collection, such as the size.</param>
internal sealed class Profiler(string database, BsonDocument settings, BsonDocument options)
{
    public const string Collection = "system.profile";

    public static async Task<List<Profiler>> FindAsync(
        MongoConnection primary, ResetExclusions exclusions, CancellationToken cancellationToken)
    {
        var profilers = new List<Profiler>();
        var catalog = await Catalog.ReadAsync(primary, exclusions, withIndexes: false, cancellationToken).ConfigureAwait(false);
        foreach (var (name, state) in catalog.Collections.Where(collection => collection.Key.Name == Collection))
        {
            var settings = await primary.RunAsync(name.Database, new("profile", -1), cancellationToken).ConfigureAwait(false);
            profilers.Add(new Profiler(name.Database, settings, state.Definition["options"].AsBsonDocument));
        }

        return profilers;
    }

    /// <summary>Empties the collection, which the server allows only by dropping it while the profiler is off.</summary>
    public async Task RestartAsync(MongoConnection primary, CancellationToken cancellationToken)
    {
        BsonDocument[] commands =
        [
            new() { { "profile", 0 }, { "filter", "unset" } },
            new("drop", Collection),
            new BsonDocument("create", Collection).AddRange(options),
            new() { { "profile", settings["was"] }, { "filter", settings.GetValue("filter", "unset") } },
        ];
        foreach (var command in commands)
        {
            await primary.RunAsync(database, command, cancellationToken).ConfigureAwait(false);
        }
    }
}
