using System.Text.Json.Nodes;

namespace Armadillo.Testing.RabbitMq.Existing;

/// <summary>Checks the shovels and federation upstreams in definitions. They take messages out of whatever their URIs name.</summary>
internal static class DefinitionLinks
{
    private static readonly string[] _uriProperties = ["uri", "src-uri", "dest-uri"];

    /// <exception cref="InvalidOperationException">One connects to something other than the virtual host.</exception>
    public static void ThrowIfOutside(JsonObject definitions, string virtualHost)
    {
        var own = $"amqp:///{Uri.EscapeDataString(virtualHost)}";
        foreach (var parameter in (definitions["parameters"] as JsonArray ?? []).OfType<JsonObject>())
        {
            // The message does not quote the URI, which may contain a password.
            if (FindUris(parameter["value"], isUri: false).Any(uri => uri != own))
            {
                throw new InvalidOperationException(
                    $"The {parameter["component"]} '{parameter["name"]}' of the definitions reaches outside of the virtual host of the "
                    + $"tests, which is not allowed on an ExistingServer. All its URIs must be {own}.");
            }
        }
    }

    private static IEnumerable<string> FindUris(JsonNode? node, bool isUri) => node switch
    {
        JsonObject properties => properties.SelectMany(property => FindUris(property.Value, _uriProperties.Contains(property.Key))),
        JsonArray items => items.SelectMany(item => FindUris(item, isUri)),
        JsonValue value when isUri => [value.ToString()],
        _ => [],
    };
}
