using System.Globalization;
using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Cluster;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Collections;

/// <summary>The types of key generators, their options and the form of their keys.</summary>
internal static class KeyGenerators
{
    public const string Traditional = "traditional";
    public const string Autoincrement = "autoincrement";
    public const string Padded = "padded";
    public const string Uuid = "uuid";

    /// <summary>Returns the type that <c>keyOptions</c> asks for.</summary>
    /// <exception cref="DataError">The type is unknown, or does not have one of the options.</exception>
    public static string ReadType(JsonObject options)
    {
        var type = options.TextAt("type") ?? Traditional;
        string[] forbidden = type switch
        {
            Autoincrement => [],
            Traditional or Padded => ["increment", "offset"],
            Uuid => ["increment", "offset", "lastValue"],
            _ => throw new DataError(400, 1232, "invalid key generator"),
        };
        if (Product.IsAtLeast(3, 12, 0) && Array.Find(forbidden, name => options[name] is not null) is { } unexpected)
        {
            throw DataError.BadParameter($"Found unexpected attribute '{unexpected}' in keyOptions of type '{type}'");
        }

        return type;
    }

    /// <summary>Returns the key for a number that no earlier key had.</summary>
    public static string Create(string type, long number) => type switch
    {
        Uuid => Guid.NewGuid().ToString(),
        Padded => number.ToString("x16", CultureInfo.InvariantCulture),
        _ => number.ToString(CultureInfo.InvariantCulture),
    };

    /// <summary>Returns the number of a key, which later keys must exceed; 0 if it has none.</summary>
    public static long NumberOf(string? type, string key)
    {
        if (type != Padded)
        {
            return long.TryParse(key, out var number) ? number : 0;
        }

        // A key near the end of the range must not exhaust the server's counter.
        return key is { Length: 16 } and [< '4', ..] && long.TryParse(key, NumberStyles.AllowHexSpecifier, null, out var hex) ? hex : 0;
    }
}
