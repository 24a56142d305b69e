using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>Tells the requests that create, change or drop something other than documents.</summary>
internal static class SchemaRequests
{
    /// <summary>Returns the request with its effect without rows; null when it has none.</summary>
    public static ProtocolRequest? Describe(ApiCall call)
    {
        if (call.Method is not ("POST" or "PUT" or "PATCH" or "DELETE") || !IsAboutSchema(call.Route))
        {
            return null;
        }

        var kind = call.Route[0];
        var verb = call.Method switch
        {
            _ when call.Route is [not "index", _, "rename"] => "rename",
            "POST" => "create",
            "DELETE" => "drop",
            _ => "change",
        };

        // The status is 200 if an equal index or analyzer exists.
        var isEnsured = verb == "create" && kind is "index" or "analyzer";
        return new ProtocolRequest(call.Request.Kind, call.Name)
        {
            Text = call.Text,
            MayHaveEffect = call.Request.MayHaveEffect,
            Content = call.Request.Content,
            Headers = call.Request.Headers,
            EffectsWithoutRows = [$"{verb} {(kind == "gharial" ? "graph" : kind)}"],
            ConfirmingResponses = isEnsured ? ["201"] : ["200", "201", "202"],
            ReadStatements = call.Request.ReadStatements,
        };
    }

    private static bool IsAboutSchema(string[] route) => route switch
    {
        ["collection" or "database" or "view" or "analyzer" or "gharial", .. var rest] =>
            rest is [] or [_] or [_, "properties" or "rename"],
        ["index"] or ["index", _, _] => true,
        ["index", var id] => id.Contains('/', StringComparison.Ordinal),
        _ => false,
    };
}
