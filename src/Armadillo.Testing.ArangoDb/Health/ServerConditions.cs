using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.ArangoDb.Health;

/// <summary>The condition that a single server must meet to be ready.</summary>
internal static class ServerConditions
{
    /// <summary>The server answers with its version and has the expected role. Both requests are answered with 503 until the startup is over.</summary>
    public static Condition RespondsWithRole(ServerProbes probes, ArangoRole role) => probes.When(
        $"/_api/version answers 200 and the role is {role.ToArangodName()}",
        async (context, http, cancellationToken) =>
        {
            var endpoint = context.Target.Endpoint!;
            var versionResponse = await http.SendAsync(endpoint, HttpMethod.Get, "/_api/version", null, cancellationToken).ConfigureAwait(false);
            if (versionResponse.Status != 200)
            {
                return (false, $"/_api/version: {versionResponse}");
            }

            var roleResponse = await http.SendAsync(endpoint, HttpMethod.Get, "/_admin/server/role", null, cancellationToken).ConfigureAwait(false);
            var actualRole = roleResponse.Json?["role"]?.ToString();
            return (actualRole == role.ToArangodName(), actualRole is null ? $"/_admin/server/role: {roleResponse}" : $"version {versionResponse.Json?["version"]}, role {actualRole}");
        }).AsHealthCheck();
}
