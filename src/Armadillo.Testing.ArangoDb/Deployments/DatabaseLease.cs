using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Databases;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing.ArangoDb.Deployments;

/// <summary>The database that a topology creates on a running deployment for its migrations, and drops when it ends.</summary>
/// <param name="login">The database.</param>
/// <param name="endpoint">The single server or a coordinator.</param>
/// <param name="clients">Creates the clients.</param>
/// <param name="getToken">Returns a token that is valid now; null without authentication.</param>
internal sealed class DatabaseLease(DatabaseLogin login, Uri endpoint, ArangoHttpClientFactory clients, Func<string?> getToken)
    : IServerLease
{
    private const int Conflict = 409;
    private const int NotFound = 404;

    public IReadOnlyDictionary<string, string> Access { get; } = new Dictionary<string, string>();

    /// <summary>Creates the database.</summary>
    /// <param name="grantee">A user of the deployment who gets access besides the one who creates it; null for none.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    /// <exception cref="SpecException">The database exists, so it belongs to others.</exception>
    public async Task<IServerLease> AcquireAsync(string? grantee, CancellationToken cancellationToken)
    {
        try
        {
            await SendAsync(HttpMethod.Post, "database", new JsonObject { ["name"] = login.Database }, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (ArangoRequestException e) when (e.Response?.Status == Conflict)
        {
            var problem = $"The database '{login.Database}' exists, and migrations run only in a database that this library has created. "
                + "Remove the setting Database to get a unique name.";
            throw new SpecException($"The deployment at {endpoint}", [problem], e);
        }

        try
        {
            if (grantee is not null)
            {
                var route = $"user/{Uri.EscapeDataString(grantee)}/database/{Uri.EscapeDataString(login.Database)}";
                await SendAsync(HttpMethod.Put, route, new JsonObject { ["grant"] = "rw" }, cancellationToken).ConfigureAwait(false);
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
        try
        {
            await SendAsync(HttpMethod.Delete, $"database/{Uri.EscapeDataString(login.Database)}", null, CancellationToken.None)
                .ConfigureAwait(false);
        }
        catch (ArangoRequestException e) when (e.Response?.Status == NotFound)
        {
            // A test has dropped it.
        }
    }

    private async Task SendAsync(HttpMethod method, string route, JsonNode? body, CancellationToken cancellationToken)
    {
        var system = new TestDatabase(login with { Database = DatabaseLogin.SystemDatabase }, [endpoint], () => clients.CreateClient([]))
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
