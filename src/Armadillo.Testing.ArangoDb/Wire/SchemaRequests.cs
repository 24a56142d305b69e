using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>Tells the requests that create, change or drop something other than documents.</summary>
internal static partial class SchemaRequests
{
    /// <summary>Returns the request with its effect without rows, if it has one.</summary>
    public static ProtocolRequest Describe(ProtocolRequest request)
    {
        var match = SchemaRequest().Match(request.Text);
        if (!match.Success)
        {
            return request;
        }

        var kind = match.Groups["kind"].Value;
        var verb = match.Groups["method"].Value switch
        {
            _ when match.Groups["rename"].Success => "rename",
            "POST" => "create",
            "DELETE" => "drop",
            _ => "change",
        };

        // The status is 200 if an equal index or analyzer exists.
        var isEnsured = verb == "create" && kind is "index" or "analyzer";
        return new ProtocolRequest(request.Kind, request.Name)
        {
            Text = request.Text,
            MayHaveEffect = request.MayHaveEffect,
            Content = request.Content,
            Headers = request.Headers,
            EffectsWithoutRows = [$"{verb} {(kind == "gharial" ? "graph" : kind)}"],
            ConfirmingResponses = isEnsured ? ["201"] : ["200", "201", "202"],
        };
    }

    [GeneratedRegex("""
        ^(?<method>POST|PUT|PATCH|DELETE)[ ](/_db/[^/]+)?/_api/
        ( (?<kind>collection|database|view|analyzer|gharial) (/[^/]+ (/properties | (?<rename>/rename))? )?
        | (?<kind>index) (/[^/]+/[^/]+ | /[^/]+%2[Ff][^/]+)? ) /?$
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex SchemaRequest();
}
