using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>
/// The users at the baseline. They are read from the collection <c>_users</c>, where a new password shows too, and changed through
/// <c>/_api/user</c>, which also updates the caches of the servers.
/// </summary>
internal sealed class StoredUsers(DatabaseClient system)
{
    private Dictionary<string, User> _users = [];

    public async Task CaptureAsync(CancellationToken cancellationToken) =>
        _users = await ReadAsync(cancellationToken).ConfigureAwait(false);

    public async Task RestoreAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        var current = await ReadAsync(cancellationToken).ConfigureAwait(false);
        foreach (var name in current.Keys.Except(_users.Keys))
        {
            pass.ChangedObjects.Enqueue($"user {name}");
            await system.DeleteAsync(DatabaseClient.GetPath("user", name), cancellationToken).ConfigureAwait(false);
        }

        foreach (var (name, stored) in _users)
        {
            // No route accepts the hash of a password.
            if (!current.TryGetValue(name, out var user) || !JsonNode.DeepEquals(user.Credentials, stored.Credentials))
            {
                throw new IrreversibleChangeException($"the test removed user {name} or changed its credentials");
            }

            if (!JsonNode.DeepEquals(user.Settings, stored.Settings))
            {
                pass.ChangedObjects.Enqueue($"user {name}");
                var path = DatabaseClient.GetPath("user", name);
                var patched = await system.SendAsync(HttpMethod.Patch, path, stored.Settings, cancellationToken).ConfigureAwait(false);

                // PATCH merges, and PUT would clear the password.
                if (!JsonNode.DeepEquals(patched["extra"] ?? new JsonObject(), stored.Settings["extra"]))
                {
                    throw new IrreversibleChangeException($"the test added an attribute to the extra data of user {name}");
                }
            }

            await RestoreGrantsAsync(name, user.Grants, pass, cancellationToken).ConfigureAwait(false);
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

        return new User(settings, credentials, grants);

        void AddGrant(Scope scope, JsonNode? entry)
        {
            if (entry?["permissions"] is JsonObject { Count: > 0 } permissions)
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

    private async Task RestoreGrantsAsync(
        string name, Dictionary<Scope, string> current, ResetPass pass, CancellationToken cancellationToken)
    {
        var stored = _users[name].Grants;
        foreach (var scope in current.Keys.Union(stored.Keys))
        {
            var level = stored.GetValueOrDefault(scope);
            if (level == current.GetValueOrDefault(scope) || IsKept(scope, pass))
            {
                continue;
            }

            pass.ChangedObjects.Enqueue($"the permissions of user {name}");
            var path = DatabaseClient.GetPath("user", name, "database", scope.Database);
            if (scope.Collection is not null)
            {
                path = DatabaseClient.GetPath(path, scope.Collection);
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

    /// <param name="Settings">What a request can set again.</param>
    /// <param name="Credentials">The password, the access tokens, and any attribute that this class does not know.</param>
    /// <param name="Grants">The access levels that were granted explicitly.</param>
    private sealed record User(JsonObject Settings, JsonObject Credentials, Dictionary<Scope, string> Grants);

    private sealed record Scope(string Database, string? Collection);
}
