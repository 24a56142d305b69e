using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>
/// The users at the baseline. They are read from the collection <c>_users</c>, where a new password shows too. They are changed through
/// <c>/_api/user</c> where that is possible, and otherwise written back as arangorestore does. Both update that server's cache.
/// </summary>
internal sealed class StoredUsers(DatabaseClient system)
{
    /// <summary>
    /// Inserts or replaces a user by name, with the hash of the password: <c>processRestoreUsersBatch</c> in RestReplicationHandler.cpp.
    /// The route is undocumented, and ignores errors of single documents, so the next pass checks the result.
    /// </summary>
    private const string RestorePath = "replication/restore-data?collection=_users";

    private Dictionary<string, User> _users = [];

    public async Task CaptureAsync(CancellationToken cancellationToken) =>
        _users = await ReadAsync(cancellationToken).ConfigureAwait(false);

    public async Task RestoreAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        var current = await ReadAsync(cancellationToken).ConfigureAwait(false);
        foreach (var name in current.Keys.Except(_users.Keys))
        {
            pass.ChangedObjects.Enqueue($"user {name}");
            await system.DeleteAsync(ApiRoute.Of("user", name), cancellationToken).ConfigureAwait(false);
        }

        foreach (var name in _users.Keys)
        {
            await RestoreUserAsync(name, current.GetValueOrDefault(name), pass, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The server grants access to the user who creates a database or collection, and the application still needs that.</summary>
    private static bool IsKept(Scope scope, ResetPass pass)
    {
        if (pass.KeptObjects.Contains(ResetPass.DescribeDatabase(scope.Database)))
        {
            return true;
        }

        return scope.Collection is { } collection
            && (pass.KeptObjects.Contains(ResetPass.DescribeCollection(scope.Database, collection))
                || pass.Exclusions.Contains(collection, $"{scope.Database}.{collection}"));
    }

    private static User Parse(JsonObject document)
    {
        var settings = new JsonObject
        {
            ["active"] = document["authData"]?["active"]?.DeepClone(),
            ["extra"] = document["userData"]?.DeepClone() ?? new JsonObject(),
        };
        var credentials = ResetPass.Omit(document, "_key", "_id", "_rev", "databases", "userData");
        (credentials["authData"] as JsonObject)?.Remove("active");

        var grants = new Dictionary<Scope, string>();
        foreach (var (database, entry) in document["databases"] as JsonObject ?? [])
        {
            AddGrant(new Scope(database, null), entry);
            foreach (var (collection, collectionEntry) in entry?["collections"] as JsonObject ?? [])
            {
                AddGrant(new Scope(database, collection), collectionEntry);
            }
        }

        return new User(ResetPass.Omit(document, "_id", "_rev"), settings, credentials, grants);

        void AddGrant(Scope scope, JsonNode? entry)
        {
            // A database with only grants for collections has {"undefined": true}, which is not the level "none".
            if (entry?["permissions"] is JsonObject { Count: > 0 } permissions && (bool?)permissions["undefined"] != true)
            {
                grants[scope] = ((bool?)permissions["read"], (bool?)permissions["write"]) switch
                {
                    (_, true) => "rw",
                    (true, _) => "ro",
                    _ => "none",
                };
            }
        }
    }

    private async Task RestoreUserAsync(string name, User? user, ResetPass pass, CancellationToken cancellationToken)
    {
        var stored = _users[name];
        if (user is null && pass.KeepsNewObjects && !pass.KeptObjects.IsEmpty)
        {
            throw new IrreversibleChangeException($"the test removed user {name}, who may have had access to what an application created");
        }

        var grants = user?.Grants ?? [];
        var wanted = stored.Grants.Where(grant => user is null || !IsKept(grant.Key, pass))
            .Concat(grants.Where(grant => IsKept(grant.Key, pass)))
            .ToDictionary();
        if (user is null || !await TryRestoreSettingsAsync(name, user, pass, cancellationToken).ConfigureAwait(false))
        {
            await pass.ChangeAsync($"user {name}", system.SendAsync(HttpMethod.Put, RestorePath, stored.Document, cancellationToken))
                .ConfigureAwait(false);
            grants = stored.Grants;
        }

        await ChangeGrantsAsync(name, grants, wanted, pass, cancellationToken).ConfigureAwait(false);
    }

    /// <returns>Whether the documented route was enough.</returns>
    private async Task<bool> TryRestoreSettingsAsync(string name, User user, ResetPass pass, CancellationToken cancellationToken)
    {
        var stored = _users[name];
        if (!JsonNode.DeepEquals(user.Credentials, stored.Credentials))
        {
            return false;
        }

        if (JsonNode.DeepEquals(user.Settings, stored.Settings))
        {
            return true;
        }

        pass.ChangedObjects.Enqueue($"user {name}");
        var path = ApiRoute.Of("user", name);
        var patched = await system.SendAsync(HttpMethod.Patch, path, stored.Settings, cancellationToken).ConfigureAwait(false);

        // PATCH merges, and PUT would clear the password.
        return JsonNode.DeepEquals(patched["extra"] ?? new JsonObject(), stored.Settings["extra"]);
    }

    private async Task ChangeGrantsAsync(
        string name,
        Dictionary<Scope, string> current,
        Dictionary<Scope, string> wanted,
        ResetPass pass,
        CancellationToken cancellationToken)
    {
        foreach (var scope in current.Keys.Union(wanted.Keys))
        {
            var level = wanted.GetValueOrDefault(scope);
            if (level == current.GetValueOrDefault(scope))
            {
                continue;
            }

            pass.ChangedObjects.Enqueue($"the permissions of user {name}");
            var path = ApiRoute.Of("user", name, "database", scope.Database);
            if (scope.Collection is not null)
            {
                path = ApiRoute.Of("user", name, "database", scope.Database, scope.Collection);
            }

            if (level is null)
            {
                await system.DeleteAsync(path, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                await system.SendAsync(HttpMethod.Put, path, new JsonObject { ["grant"] = level }, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<Dictionary<string, User>> ReadAsync(CancellationToken cancellationToken) =>
        (await system.ReadDocumentsAsync("_users", cancellationToken).ConfigureAwait(false)).ToDictionary(user => $"{user["user"]}", Parse);

    /// <param name="Document">The document in <c>_users</c>.</param>
    /// <param name="Settings">What a request can set again.</param>
    /// <param name="Credentials">The password, the access tokens, and any attribute that this class does not know.</param>
    /// <param name="Grants">The access levels that were granted explicitly.</param>
    private sealed record User(JsonObject Document, JsonObject Settings, JsonObject Credentials, Dictionary<Scope, string> Grants);

    private sealed record Scope(string Database, string? Collection);
}
