using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>Shows the text of AQL queries to sweeps, and tells those that only read, although they are sent with POST.</summary>
internal sealed partial class ArangoProtocol : HttpWireProtocol
{
    private const int MaxTextLength = 2000;

    protected override ProtocolRequest Describe(ProtocolRequest request, string? body)
    {
        var cursor = CursorRequest().Match(request.Text);
        if (cursor.Groups["batch"].Success)
        {
            // A streaming query does its work, including its writes, while the client fetches the batches. Then the first request counts.
            return new ProtocolRequest(RequestKind.Read, request.Name) { Text = request.Text };
        }

        if (!cursor.Success || Parse(body) is not { } json || json["query"] is not JsonValue text || !text.TryGetValue(out string? query))
        {
            return body is null ? request : SchemaRequests.Describe(request);
        }

        var mayWrite = MayWrite().IsMatch(query);
        var pattern = string.Join(' ', query.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        var values = json["bindVars"] is JsonObject { Count: > 0 } variables ? $" with {variables.ToJsonString()}" : "";
        return new ProtocolRequest(mayWrite ? RequestKind.Write : RequestKind.Read, request.Name)
        {
            Text = RequestNames.Cut(pattern + values, MaxTextLength),
            ShortText = RequestNames.Cut(pattern, MaxTextLength),
            Pattern = Literal().Replace(RequestNames.Cut(pattern, MaxTextLength), "?"),
            MayHaveEffect = mayWrite,
        };
    }

    private static JsonObject? Parse(string? body)
    {
        try
        {
            return JsonNode.Parse(body ?? "null", documentOptions: new() { AllowDuplicateProperties = false }) as JsonObject;
        }
        catch (JsonException)
        {
            // For example VelocyPack. The request then counts as a write.
            return null;
        }
    }

    [GeneratedRegex(@"^(POST|PUT|DELETE) (/_db/[^/]+)?/_api/cursor(?<batch>/.+)?$", RegexOptions.ExplicitCapture)]
    private static partial Regex CursorRequest();

    /// <summary>Also matches within strings and comments, which only adds a point. A user-defined function may do anything.</summary>
    [GeneratedRegex(@"\b(INSERT|UPDATE|REPLACE|REMOVE|UPSERT|CALL|APPLY|V8)\b|::", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex MayWrite();

    [GeneratedRegex("""'[^']*'|"[^"]*"|\b[0-9]+\b""")]
    private static partial Regex Literal();
}
