using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb.Shards;

/// <summary>Reads from the agency where the shards are: what is planned, and what the leaders report.</summary>
/// <remarks>No documented route lists the replicas in sync. Source: <c>FollowerInfo::persistInAgency</c>, read for 3.12.</remarks>
internal static class ShardParser
{
    public static IReadOnlyList<Shard> Parse(JsonNode? plannedCollections, JsonNode? currentCollections, IReadOnlyList<ArangoServer> servers, string? database, string? collection)
    {
        var serversById = servers.Where(s => s.Id is not null).ToDictionary(s => s.Id!, StringComparer.Ordinal);
        var shards =
            from databaseEntry in GetMembers(plannedCollections)
            where database is null || databaseEntry.Key == database
            from collectionEntry in GetMembers(databaseEntry.Value)
            where collection is null || collectionEntry.Value?["name"]?.ToString() == collection
            from shard in GetMembers(collectionEntry.Value?["shards"])
            let serverIds = ParseIds(shard.Value)
            let inSyncIds = ParseIds(currentCollections?[databaseEntry.Key]?[collectionEntry.Key]?[shard.Key]?["servers"])
            select new Shard(
                shard.Key, collectionEntry.Value?["name"]?.ToString() ?? collectionEntry.Key, databaseEntry.Key, Find(serverIds is [var leader, ..] ? leader : null), FindAll(serverIds.Skip(1)), FindAll(inSyncIds))
            {
                IsDistributedLikeAnother = collectionEntry.Value?["distributeShardsLike"] is not null,
                ReplicationFactor = ParseFactor(collectionEntry.Value?["replicationFactor"]),
            };
        return [.. shards];

        ArangoServer? Find(string? id) => id is null ? null : serversById.GetValueOrDefault(id);
        IReadOnlyList<ArangoServer> FindAll(IEnumerable<string> ids) => [.. ids.Select(Find).OfType<ArangoServer>()];
    }

    private static IEnumerable<KeyValuePair<string, JsonNode?>> GetMembers(JsonNode? node) => node as JsonObject ?? [];

    private static int? ParseFactor(JsonNode? node) =>
        node is JsonValue value && value.TryGetValue(out int factor) && factor > 0 ? factor : null;

    private static IReadOnlyList<string> ParseIds(JsonNode? servers) => [.. (servers as JsonArray ?? []).Select(id => id?.ToString() ?? "")];
}
