using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Databases;

/// <summary>
/// Brings coordinators up to date with a new database, its user and its collections. They learn of a change from the agency, of users
/// only with their next heartbeat, and respond with 404 and 401 until then.
/// </summary>
internal static class CoordinatorCatchUp
{
    /// <summary>Returns when the server has read the users again: <c>RestAuthReloadHandler.cpp</c>.</summary>
    public const string ReloadUsersPath = "/_admin/auth/reload";

    /// <summary>Makes coordinators read the users and their grants now.</summary>
    /// <param name="login">Any login of the topology.</param>
    /// <param name="token">The token of the superuser; null without authentication.</param>
    /// <param name="coordinators">The coordinators, which must be running.</param>
    /// <param name="clients">Creates the clients.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    public static Task ReloadUsersAsync(
        DatabaseLogin login,
        string? token,
        IEnumerable<IInstanceInfo> coordinators,
        ArangoHttpClientFactory clients,
        CancellationToken cancellationToken) => Task.WhenAll(coordinators.Select(async coordinator =>
        {
            var system = new TestDatabase(login with { Database = DatabaseLogin.SystemDatabase }, coordinator, clients) { Token = token };
            try
            {
                // After a refusal, the wait for the next heartbeat remains.
                await system.SendAsync(HttpMethod.Post, ReloadUsersPath.TrimStart('/'), null, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                system.Close();
            }
        }));

    /// <summary>Finds out whether all coordinators know a database, and let its user in.</summary>
    /// <param name="login">The database and its user.</param>
    /// <param name="coordinators">The coordinators, beginning with the one that has made the changes.</param>
    /// <param name="clients">Creates the clients.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    /// <returns>What a coordinator lacks; null when all are up to date.</returns>
    public static async Task<string?> FindLagAsync(
        DatabaseLogin login, IEnumerable<IInstanceInfo> coordinators, ArangoHttpClientFactory clients, CancellationToken cancellationToken)
    {
        HashSet<string>? expected = null;
        foreach (var coordinator in coordinators)
        {
            var database = new TestDatabase(login, coordinator, clients);
            try
            {
                var collections = await database.Requests.ListCollectionsAsync(cancellationToken).ConfigureAwait(false);
                expected ??= collections;
                if (expected.Except(collections).FirstOrDefault() is { } missing)
                {
                    return $"{database} lacks the collection {missing}";
                }
            }
            catch (ArangoRequestException e)
            {
                return e.Message;
            }
            finally
            {
                database.Close();
            }
        }

        return null;
    }
}
