using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>Reads all data of a single server or cluster as lines, without the checksums and revisions on which the reset relies.</summary>
internal sealed class DataDump(ArangoServer server, KeyCounters keys, ResetExclusions exclusions)
{
    private readonly List<string> _lines = [];

    public async Task<IReadOnlyList<string>> ReadAsync(CancellationToken cancellationToken)
    {
        foreach (var database in await DatabaseClient.ListAsync(server, cancellationToken).ConfigureAwait(false))
        {
            var current = await database.GetAsync("database/current", cancellationToken).ConfigureAwait(false);
            Add("database", DatabaseIdentity.GetProperties(current["result"]!));
            foreach (var collection in await database.ListCollectionsAsync(cancellationToken).ConfigureAwait(false))
            {
                if (database.IsTracked(collection, exclusions))
                {
                    await AddCollectionAsync(database, collection, cancellationToken).ConfigureAwait(false);
                }
            }

            await AddDefinitionsAsync(database, cancellationToken).ConfigureAwait(false);
        }

        if (!server.IsExternal)
        {
            await AddUsersAsync(new DatabaseClient(server, DatabaseClient.SystemDatabase), cancellationToken).ConfigureAwait(false);
        }

        return _lines;
    }

    /// <summary>The order of attributes is unspecified.</summary>
    private static JsonNode? Sort(JsonNode? node) => node switch
    {
        JsonObject members => new JsonObject(
            members.OrderBy(member => member.Key, StringComparer.Ordinal).Select(m => KeyValuePair.Create(m.Key, Sort(m.Value)))),
        JsonArray items => new JsonArray([.. items.Select(Sort)]),
        _ => node?.DeepClone(),
    };

    private void Add(string owner, JsonNode node, params string[] omitted) =>
        _lines.Add($"{owner}: {Sort(ResetPass.Omit(node, omitted))!.ToJsonString()}");

    private async Task AddCollectionAsync(DatabaseClient database, string collection, CancellationToken cancellationToken)
    {
        var name = database.Qualify(collection);
        var properties = await keys.ReadPropertiesAsync(database, collection, cancellationToken).ConfigureAwait(false);
        Add(name, properties, "error", "code", "id", "globallyUniqueId", "objectId");

        var indexes = await database.GetAsync(ApiRoute.Indexes(collection), cancellationToken)
            .ConfigureAwait(false);
        foreach (var index in indexes["indexes"]!.AsArray())
        {
            Add($"{name}, index", StoredCollection.GetIndexDefinition(index!));
        }

        foreach (var document in await database.ReadDocumentsAsync(collection, cancellationToken).ConfigureAwait(false))
        {
            Add($"{name}, document", document, "_id", "_rev");
        }
    }

    private async Task AddDefinitionsAsync(DatabaseClient database, CancellationToken cancellationToken)
    {
        foreach (var graph in (await database.GetAsync("gharial", cancellationToken).ConfigureAwait(false))["graphs"]!.AsArray())
        {
            Add($"{database.Name}, graph", graph!, "_rev");
        }

        foreach (var analyzer in (await database.GetAsync("analyzer", cancellationToken).ConfigureAwait(false))["result"]!.AsArray())
        {
            Add($"{database.Name}, analyzer", analyzer!);
        }

        foreach (var view in (await database.GetAsync("view", cancellationToken).ConfigureAwait(false))["result"]!.AsArray())
        {
            var path = $"{ApiRoute.Of("view", $"{view!["name"]}")}/properties";
            var properties = await database.GetAsync(path, cancellationToken).ConfigureAwait(false);
            Add($"{database.Name}, view", StoredViews.GetDefinition(properties));
        }
    }

    private async Task AddUsersAsync(DatabaseClient system, CancellationToken cancellationToken)
    {
        foreach (var user in (await system.GetAsync("user", cancellationToken).ConfigureAwait(false))["result"]!.AsArray())
        {
            Add("user", user!);
            var name = $"{user!["user"]}";
            var levels = await system.GetAsync($"{ApiRoute.Of("user", name)}/database?full=true", cancellationToken)
                .ConfigureAwait(false);
            foreach (var (database, entry) in levels["result"]!.AsObject())
            {
                _lines.Add($"user {name}, database {database}: {entry!["permission"]}");
                foreach (var (collection, level) in entry["collections"] as JsonObject ?? [])
                {
                    if ($"{level}" != "undefined" && !exclusions.Contains(collection, $"{database}.{collection}"))
                    {
                        _lines.Add($"user {name}, collection {database}.{collection}: {level}");
                    }
                }
            }
        }

        // A difference appears in the output of the test, where the stored hash of a password does not belong.
        foreach (var user in await system.ReadDocumentsAsync("_users", cancellationToken).ConfigureAwait(false))
        {
            var digest = SHA256.HashData(Encoding.UTF8.GetBytes($"{Sort(user["authData"]?["simple"])}{Sort(user["accessTokens"])}"));
            _lines.Add($"user {user["user"]}, digest of the credentials: {Convert.ToHexString(digest, 0, 4)}");
        }
    }
}
