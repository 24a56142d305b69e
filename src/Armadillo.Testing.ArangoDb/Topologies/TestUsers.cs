using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Databases;
using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.ArangoDb.Topologies;

/// <summary>Sets the rights of the users that belong to tests.</summary>
internal sealed class TestUsers(ArangoTopology topology)
{
    private const int Conflict = 409;
    private const int MaxAttempts = 5;

    private readonly Lock _lock = new();
    private ImmutableList<string> _listingUsers = [];
    private Task _lastAdmission = Task.CompletedTask;

    /// <summary>
    /// Lets the user of a new, empty database list the databases, as drivers do to check for their own. That needs access to
    /// <c>_system</c>, which applies to every database and collection without a grant of its own. So each of those gets one.
    /// </summary>
    public Task AllowListingAsync(DatabaseLogin login, CancellationToken cancellationToken)
    {
        // One at a time, so that of any two databases, the later one knows the earlier one.
        lock (_lock)
        {
            return _lastAdmission = AdmitAsync(_lastAdmission, login, cancellationToken);
        }
    }

    /// <summary>Removes a user, who may be gone already.</summary>
    public Task DeleteAsync(string user, CancellationToken cancellationToken)
    {
        ImmutableInterlocked.Update(ref _listingUsers, users => users.Remove(user));
        return DataRequests.DeleteAsync(topology, ApiRoute.Of("/_api/user", user), cancellationToken);
    }

    /// <summary>Grants access to a database, or to one of its collections.</summary>
    public async Task GrantAsync(string user, ArangoAccess access, string database, string? collection, CancellationToken cancellationToken)
    {
        string[] scope = collection is null ? [database] : [database, collection];
        var path = ApiRoute.Of("/_api/user", [user, "database", .. scope]);
        var body = new JsonObject { ["grant"] = access.ToGrant() };
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await DataRequests.ChangeAsync(topology, HttpMethod.Put, path, body, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (ArangoRequestException e) when (e.Response?.Status == Conflict && attempt < MaxAttempts)
            {
                // Dropping the database of a parallel test changes every user who has a grant for it.
            }
        }
    }

    /// <summary>Makes all coordinators read the users again. Otherwise they learn of a change with their next heartbeat.</summary>
    public Task ReloadAsync(CancellationToken cancellationToken) => Task.WhenAll(
        from server in topology.Servers
        where server is { Role: ArangoRole.Coordinator, State: InstanceState.Running } && server != DataRequests.FindServer(topology)
        select server.SendOrThrowAsync(HttpMethod.Post, CoordinatorCatchUp.ReloadUsersPath, null, cancellationToken));

    /// <summary>Returns the collections of a database, without those of the system.</summary>
    public async Task<IReadOnlyList<string>> ListCollectionsAsync(string database, CancellationToken cancellationToken)
    {
        var path = $"{ApiRoute.Database(database)}/_api/collection?excludeSystem=true";
        var collections = await DataRequests.ListAsync(topology, path, cancellationToken).ConfigureAwait(false);
        return [.. collections.Select(collection => $"{collection["name"]}")];
    }

    private async Task AdmitAsync(Task previous, DatabaseLogin login, CancellationToken cancellationToken)
    {
        const string System = DatabaseLogin.SystemDatabase;
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        foreach (var user in _listingUsers)
        {
            await GrantAsync(user, ArangoAccess.None, login.Database, null, cancellationToken).ConfigureAwait(false);
        }

        var databases = await DataRequests.ListAsync(topology, "/_api/database", cancellationToken).ConfigureAwait(false);
        foreach (var database in databases.Select(name => $"{name}").Except([System, login.Database]))
        {
            await GrantAsync(login.User, ArangoAccess.None, database, null, cancellationToken).ConfigureAwait(false);
        }

        // Unless the spec names a database, these hold the fixture's data.
        foreach (var collection in await ListCollectionsAsync(System, cancellationToken).ConfigureAwait(false))
        {
            await GrantAsync(login.User, ArangoAccess.None, System, collection, cancellationToken).ConfigureAwait(false);
        }

        await GrantAsync(login.User, ArangoAccess.ReadOnly, System, null, cancellationToken).ConfigureAwait(false);
        ImmutableInterlocked.Update(ref _listingUsers, users => users.Add(login.User));
    }
}
