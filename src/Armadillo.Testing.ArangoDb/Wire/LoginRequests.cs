using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>Tells the request with which a client gets its token.</summary>
internal static class LoginRequests
{
    /// <summary>Returns the request with its role; null when it is no login.</summary>
    public static ProtocolRequest? Describe(ApiCall call)
    {
        if (call.Method != "POST" || !call.Path.TrimEnd('/').EndsWith("/_open/auth", StringComparison.Ordinal))
        {
            return null;
        }

        // It keeps its operation, so that Requests.Any and Requests.Http select it like every other request.
        return new ProtocolRequest(call.Request.Kind, call.Name)
        {
            Text = call.Text,
            MayHaveEffect = call.Request.MayHaveEffect,
            Content = call.Request.Content,
            Headers = call.Request.Headers,
            ReadStatements = () => [.. call.Request.Statements.Select(own => own with { Roles = StatementRoles.Authentication })],
        };
    }
}
