using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Databases;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing.ArangoDb.Deployments;

/// <summary>The database and user of a topology on a running deployment. At the end, they are dropped with those of its tests.</summary>
/// <param name="login">The database and its user.</param>
/// <param name="endpoint">The single server or a coordinator.</param>
/// <param name="clients">Creates the clients.</param>
/// <param name="getToken">Returns a token that is valid now; null without authentication.</param>
internal sealed class DatabaseLease(DatabaseLogin login, Uri endpoint, ArangoHttpClientFactory clients, Func<string?> getToken)
    : IServerLease
{
    private const int Conflict = 409;
    private const int NotFound = 404;

    public IReadOnlyDictionary<string, string> Access { get; } = new Dictionary<string, string>();

    public DeploymentClaims Claims { get; } = new(login.Database);

    /// <summary>Creates the database, and gives the user access to it.</summary>
    /// <param name="createsUser">Whether the user is new, and not one of the deployment.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    /// <exception cref="SpecException">The database exists, so it belongs to others.</exception>
    public async Task<IServerLease> AcquireAsync(bool createsUser, CancellationToken cancellationToken)
    {
        try
        {
            await SendAsync(HttpMethod.Post, "database", new JsonObject { ["name"] = login.Database }, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (ArangoRequestException e) when (e.Response?.Status == Conflict)
        {
            var problem = $"The database '{login.Database}' exists, and tests use only a database that this library has created. "
                + "Remove the setting Database to get a unique name.";
            throw new SpecException($"The deployment at {endpoint}", [problem], e);
        }

        try
        {
            if (createsUser)
            {
                var user = new JsonObject { ["user"] = login.User, ["passwd"] = login.Password, ["active"] = true };
                await SendAsync(HttpMethod.Post, "user", user, cancellationToken).ConfigureAwait(false);
            }

            if (login.IsRequired)
            {
                var route = ApiRoute.Of("user", login.User, "database", login.Database);
                foreach (var level in createsUser ? [route, $"{route}/*"] : new[] { route })
                {
                    await SendAsync(HttpMethod.Put, level, new JsonObject { ["grant"] = "rw" }, cancellationToken).ConfigureAwait(false);
                }
            }

            return this;
        }
        catch
        {
            await DisposeAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        // One by one, because dropping a database also changes its users.
        foreach (var kind in (string[])[DeploymentClaims.Database, DeploymentClaims.User])
        {
            foreach (var name in Claims.List(kind))
            {
                await DropAsync(kind, name).ConfigureAwait(false);
            }
        }
    }

    private async Task DropAsync(string kind, string name)
    {
        try
        {
            await SendAsync(HttpMethod.Delete, ApiRoute.Of(kind, name), null, CancellationToken.None).ConfigureAwait(false);
        }
        catch (ArangoRequestException e) when (e.Response?.Status == NotFound)
        {
            // A test has dropped it.
        }
    }

    private async Task SendAsync(HttpMethod method, string route, JsonNode? body, CancellationToken cancellationToken)
    {
        var claiming = clients with { Claims = Claims };
        var system = new TestDatabase(login with { Database = DatabaseLogin.SystemDatabase }, [endpoint], () => claiming.CreateClient([]))
        {
            Token = getToken(),
        };
        try
        {
            await system.Requests.SendOrThrowAsync(method, route, body, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            system.Close();
        }
    }
}
