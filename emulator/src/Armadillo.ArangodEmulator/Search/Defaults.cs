using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;

namespace Armadillo.ArangodEmulator.Search;

/// <summary>Completes the definitions of views, analyzers and inverted indexes.</summary>
internal static class Defaults
{
    /// <summary>Returns the attributes of a JSON template in its order, with the given values in place of its own.</summary>
    /// <exception cref="DataError">A value has another type than its default.</exception>
    public static JsonObject Fill(string template, JsonObject given) => JsonNode.Parse(template)!.AsObject().Override(given);

    /// <summary>Replaces the values of the attributes that both objects have.</summary>
    /// <exception cref="DataError">The types of two values differ.</exception>
    public static JsonObject Override(this JsonObject target, JsonObject given)
    {
        foreach (var (name, value) in given)
        {
            if (value is not null && target[name] is { } present)
            {
                target[name] = KindOf(value) == KindOf(present) ? value.DeepClone() : throw Invalid(name);
            }
        }

        return target;
    }

    /// <summary>Copies those of the named attributes that are given.</summary>
    public static JsonObject Take(this JsonObject target, JsonObject given, params IEnumerable<string> names)
    {
        foreach (var name in names.Where(name => given[name] is not null))
        {
            target[name] = given[name]!.DeepClone();
        }

        return target;
    }

    /// <summary>Returns the elements of an optional array.</summary>
    public static JsonArray ItemsOf(JsonObject given, string name) => (given[name] ?? new JsonArray()) as JsonArray ?? throw Invalid(name);

    /// <summary>Returns the attributes of an optional object.</summary>
    public static JsonObject MembersOf(JsonObject given, string name) =>
        (given[name] ?? new JsonObject()) as JsonObject ?? throw Invalid(name);

    public static DataError Invalid(string attribute) => DataError.BadParameter($"invalid definition, error in attribute '{attribute}'");

    private static JsonValueKind KindOf(JsonNode value) =>
        value.GetValueKind() == JsonValueKind.False ? JsonValueKind.True : value.GetValueKind();
}
