using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb;

/// <summary>A server's response, whatever its status.</summary>
/// <param name="Status">HTTP status code.</param>
/// <param name="Body">Body as text; empty when there is none.</param>
/// <param name="Location">Location header of a redirect.</param>
public sealed record ArangoResponse(int Status, string Body, Uri? Location)
{
    /// <summary>A response wraps its documents in further levels.</summary>
    private const int MaxDepth = 256;

    /// <summary>The headers, whatever their case; several values of one are separated by commas.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = new Dictionary<string, string>();

    /// <summary>Whether the status is 200 to 299.</summary>
    public bool IsSuccess => Status is >= 200 and <= 299;

    /// <summary>The body as JSON; <see langword="null"/> when it is empty or not JSON.</summary>
    public JsonNode? Json
    {
        get
        {
            try
            {
                return Body.Length == 0 ? null : JsonNode.Parse(Body, documentOptions: new JsonDocumentOptions { MaxDepth = MaxDepth });
            }
            catch (JsonException)
            {
                return null;
            }
        }
    }

    /// <summary>arangod's own error number; <see langword="null"/> when the response contains none.</summary>
    public int? ErrorNumber => Json is JsonObject body && body["errorNum"] is JsonValue number && number.TryGetValue<int>(out var value) ? value : null;

    /// <summary>Returns the status and the server's message in one line.</summary>
    public override string ToString()
    {
        var message = (Json as JsonObject)?["errorMessage"]?.ToString() ?? (Json as JsonObject)?["message"]?.ToString() ?? "";
        return string.Create(CultureInfo.InvariantCulture, $"status {Status}{(message.Length == 0 ? "" : $", {message}")}");
    }
}
