using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.RabbitMq.Existing;

/// <summary>Checks the shovels and federation upstreams in definitions. They take messages out of whatever their URIs name.</summary>
internal static partial class DefinitionLinks
{
    private static readonly string[] _uriProperties = ["uri", "src-uri", "dest-uri"];

    /// <summary>Checks the definitions of a server that the kit starts, all of whose virtual hosts belong to the tests.</summary>
    /// <exception cref="SpecException">One names a host.</exception>
    public static void ThrowIfRemote(JsonObject definitions)
    {
        if (FindLink(definitions, isAllowed: LocalUri().IsMatch) is { } link)
        {
            throw new SpecException("RabbitMQ", [
                $"The {link} of the definitions connects to another broker, whose messages it could take or add to. "
                + "Remove it, or give it URIs without a host: amqp:// or amqp:///VIRTUAL_HOST."]);
        }
    }

    /// <exception cref="InvalidOperationException">One connects to something other than the virtual host.</exception>
    public static void ThrowIfOutside(JsonObject definitions, string virtualHost)
    {
        var own = $"amqp:///{Uri.EscapeDataString(virtualHost)}";
        if (FindLink(definitions, isAllowed: uri => uri == own) is { } link)
        {
            throw new InvalidOperationException(
                $"The {link} of the definitions reaches outside of the virtual host of the "
                + $"tests, which is not allowed on an ExistingServer. All its URIs must be {own}.");
        }
    }

    /// <returns>The kind and name of the first link with another URI, but not that URI, which may contain a password.</returns>
    private static string? FindLink(JsonObject definitions, Func<string, bool> isAllowed) =>
        (definitions["parameters"] as JsonArray ?? []).OfType<JsonObject>()
            .Where(parameter => !FindUris(parameter["value"], isUri: false).All(isAllowed))
            .Select(parameter => $"{parameter["component"]} '{parameter["name"]}'")
            .FirstOrDefault();

    private static IEnumerable<string> FindUris(JsonNode? node, bool isUri) => node switch
    {
        JsonObject properties => properties.SelectMany(property => FindUris(property.Value, _uriProperties.Contains(property.Key))),
        JsonArray items => items.SelectMany(item => FindUris(item, isUri)),
        JsonValue value when isUri => [value.ToString()],
        _ => [],
    };

    /// <summary>Without a host and a port, the broker connects to itself, and uses no socket.</summary>
    [GeneratedRegex(@"^amqp://([^/?#@]*@)?([/?][^@]*)?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex LocalUri();
}
