using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.ArangoDb.Databases;

/// <summary>
/// Finds out whether all coordinators know a new database. They learn of it, of its user and of its collections with their next heartbeat,
/// and respond with 404 and 401 until then.
/// </summary>
internal static class CoordinatorCatchUp
{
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
