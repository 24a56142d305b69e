using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb.Http;

/// <summary>
/// Keeps the kit's clients, which have the rights of an administrator, from changing the data of others on an existing deployment. Notes
/// the databases and users that they create.
/// </summary>
internal sealed class ClaimsHandler(DeploymentClaims claims, HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private const string SystemDatabase = "_system";

    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
        SendAsync(request, cancellationToken).GetAwaiter().GetResult();

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var path = ApiPath.Parse(request.RequestUri!.AbsolutePath);
        var (database, route) = (path.DatabaseName, path.Route);
        var isReading = request.Method == HttpMethod.Get || request.Method == HttpMethod.Head;
        if (DataRoutes.Contains(route))
        {
            if (database == SystemDatabase)
            {
                var own = $"{ApiRoute.Database(claims.MainDatabase)}/{string.Join('/', route)}{request.RequestUri.Query}";
                request.RequestUri = new Uri(request.RequestUri, path.VersionPrefix + own);
            }
            else if (!isReading && !claims.Contains(DeploymentClaims.Database, database))
            {
                return Refuse(request, DeploymentClaims.Database, database);
            }
        }
        else if (!isReading && route is ["_api", (DeploymentClaims.Database or DeploymentClaims.User) and var kind, .. var item])
        {
            return item.Length == 0
                ? await CreateAsync(request, kind, cancellationToken).ConfigureAwait(false)
                : await ChangeAsync(request, kind, Array.ConvertAll(item, Uri.UnescapeDataString), cancellationToken).ConfigureAwait(false);
        }

        return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
    }

    private static HttpResponseMessage Refuse(HttpRequestMessage request, string kind, string name)
    {
        var error = new JsonObject
        {
            ["error"] = true,
            ["code"] = (int)HttpStatusCode.Forbidden,
            ["errorNum"] = 11,
            ["errorMessage"] = $"the tests have not created the {kind} '{name}', so they cannot change it on an existing deployment",
        };
        return new HttpResponseMessage(HttpStatusCode.Forbidden)
        {
            RequestMessage = request,
            Content = new StringContent(error.ToJsonString(), Encoding.UTF8, "application/json"),
        };
    }

    private static async Task<JsonObject> ReadBodyAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            // This buffers the content, so it can still be sent.
            var text = request.Content is null ? "{}" : await request.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
            return JsonNode.Parse(text, documentOptions: new() { AllowDuplicateProperties = false }) as JsonObject ?? [];
        }
        catch (JsonException)
        {
            return [];
        }
    }

    private async Task<HttpResponseMessage> CreateAsync(HttpRequestMessage request, string kind, CancellationToken cancellationToken)
    {
        var body = await ReadBodyAsync(request, cancellationToken).ConfigureAwait(false);
        List<(string Kind, string Name)> created = [(kind, $"{body[kind == DeploymentClaims.User ? "user" : "name"]}")];

        // A new database brings its users along, unless they exist.
        foreach (var user in (body["users"] as JsonArray ?? []).OfType<JsonObject>().Select(user => $"{user["username"] ?? user["user"]}"))
        {
            using var found = await FindAsync(request, DeploymentClaims.User, user, cancellationToken).ConfigureAwait(false);
            if (found.StatusCode == HttpStatusCode.NotFound)
            {
                created.Add((DeploymentClaims.User, user));
            }
        }

        var response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        if (response.StatusCode == HttpStatusCode.Created)
        {
            created.FindAll(item => item.Name.Length > 0).ForEach(item => claims.Add(item.Kind, item.Name));
        }

        return response;
    }

    private async Task<HttpResponseMessage> ChangeAsync(
        HttpRequestMessage request, string kind, string[] item, CancellationToken cancellationToken)
    {
        var isGrant = item is [_, "database", _, ..];
        if (!claims.Contains(kind, item[0]) && !(isGrant && claims.Contains(DeploymentClaims.Database, item[2])))
        {
            // The removal of something that is gone must not look like an attempt on the data of others.
            var found = await FindAsync(request, kind, item[0], cancellationToken).ConfigureAwait(false);
            if (found.StatusCode == HttpStatusCode.NotFound)
            {
                return found;
            }

            found.Dispose();
            return Refuse(request, kind, item[0]);
        }

        if (kind == DeploymentClaims.User)
        {
            claims.ChangedUsers[item[0]] = true;
        }

        var response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        if (request.Method == HttpMethod.Delete && item.Length == 1 && response.IsSuccessStatusCode)
        {
            claims.Remove(kind, item[0]);
        }

        return response;
    }

    /// <summary>Asks for a database or user with the credentials of a request.</summary>
    private async Task<HttpResponseMessage> FindAsync(
        HttpRequestMessage request, string kind, string name, CancellationToken cancellationToken)
    {
        var path = kind == DeploymentClaims.User ? ApiRoute.Of("/_api/user", name) : $"{ApiRoute.Database(name)}/_api/database/current";
        using var question = new HttpRequestMessage(HttpMethod.Get, new Uri(request.RequestUri!, path));
        question.Headers.Authorization = request.Headers.Authorization;
        return await base.SendAsync(question, cancellationToken).ConfigureAwait(false);
    }
}
