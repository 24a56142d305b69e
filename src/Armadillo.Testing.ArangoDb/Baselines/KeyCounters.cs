using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>Reads how far the key generators of collections have counted.</summary>
internal sealed class KeyCounters(ArangoTopology arango)
{
    /// <summary>Returns the properties of a collection, with <c>keyOptions.lastValue</c> only for autoincrement keys.</summary>
    public async Task<JsonNode> ReadPropertiesAsync(DatabaseClient database, string collection, CancellationToken cancellationToken)
    {
        var properties = await database.GetAsync(GetPath(collection), cancellationToken).ConfigureAwait(false);
        if (properties["keyOptions"] is not JsonObject keyOptions)
        {
            return properties;
        }

        if ($"{keyOptions["type"]}" != "autoincrement")
        {
            // Other generators derive keys from a clock or a counter of the whole server, so tests cannot rely on them.
            keyOptions.Remove("lastValue");
        }
        else if (arango is ArangoCluster { IsDeployment: false } cluster)
        {
            keyOptions["lastValue"] = await AskLeaderAsync(cluster, database.Name, collection, cancellationToken).ConfigureAwait(false);
        }

        return properties;
    }

    private static string GetPath(string collection) => ApiRoute.Of("collection", collection, "properties");

    /// <summary>Such a collection has one shard, whose leader generates the keys. A coordinator does not know the counter.</summary>
    private static async Task<JsonNode?> AskLeaderAsync(
        ArangoCluster cluster, string database, string collection, CancellationToken cancellationToken)
    {
        if (await cluster.GetShardsAsync(collection, database, cancellationToken).ConfigureAwait(false) is not [{ Leader: { } } shard])
        {
            throw new IrreversibleChangeException($"{ResetPass.DescribeCollection(database, collection)} has no leader");
        }

        var properties = await new DatabaseClient(shard.Leader, database).GetAsync(GetPath(shard.Name), cancellationToken)
            .ConfigureAwait(false);
        return properties["keyOptions"]?["lastValue"]?.DeepClone();
    }
}
