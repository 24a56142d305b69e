using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;

namespace Armadillo.ArangodEmulator.Queries.Values;

/// <summary>Converts values from and to JSON.</summary>
internal static class JsonValues
{
    /// <summary>Returns a view of the node, which must not change afterwards.</summary>
    public static AqlValue FromJson(JsonNode? node) => node switch
    {
        null => AqlValue.Null,
        JsonObject attributes => new StoredObject(attributes),
        JsonArray items => AqlValue.Array(items.Select(FromJson)),
        _ => FromScalar(node.AsValue()),
    };

    public static JsonNode? ToJson(this AqlValue value) => value.Type switch
    {
        AqlType.Null => null,
        AqlType.Bool => value.IsTrue,
        AqlType.Number => ToJsonNumber(value),
        AqlType.String => value.AsString,
        AqlType.Array => new JsonArray([.. value.AsArray!.Select(ToJson)]),
        _ => value.AsObject!.ToJson(),
    };

    /// <summary>Returns JSON text as arangod writes it. .NET's writer formats numbers differently, and escapes more.</summary>
    public static string ToJsonText(this AqlValue value) => Append(new StringBuilder(), value).ToString();

    private static AqlValue FromScalar(JsonValue scalar) => scalar.GetValueKind() switch
    {
        JsonValueKind.String => scalar.GetValue<string>(),
        JsonValueKind.True => true,
        JsonValueKind.False => false,
        _ when Numbers.Whole(scalar) is { } integer => AqlValue.FromInteger(integer),
        _ => Numbers.Real(scalar),
    };

    private static JsonValue ToJsonNumber(AqlValue number)
    {
        if (number.Integer is not { } integer)
        {
            return JsonValue.Create(number.Number);
        }

        return integer > long.MaxValue ? JsonValue.Create((ulong)integer) : JsonValue.Create((long)integer);
    }

    private static StringBuilder Append(StringBuilder text, AqlValue value)
    {
        var separator = "";
        switch (value.Type)
        {
            case AqlType.Null:
                return text.Append("null");
            case AqlType.String:
                return AppendQuoted(text, value.AsString!);
            case AqlType.Array:
                text.Append('[');
                foreach (var item in value.AsArray!)
                {
                    Append(text.Append(separator), item);
                    separator = ",";
                }

                return text.Append(']');
            case AqlType.Object:
                text.Append('{');
                foreach (var (name, member) in value.AsObject!.Attributes)
                {
                    AppendQuoted(text.Append(separator), name);
                    Append(text.Append(':'), member);
                    separator = ",";
                }

                return text.Append('}');
            default:
                return text.Append(value.ToText());
        }
    }

    private static StringBuilder AppendQuoted(StringBuilder text, string content)
    {
        text.Append('"');
        foreach (var character in content)
        {
            var escape = "\"\\\b\f\n\r\t".IndexOf(character, StringComparison.Ordinal);
            if (escape >= 0)
            {
                text.Append('\\').Append("\"\\bfnrt"[escape]);
            }
            else if (character < ' ')
            {
                text.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:X4}");
            }
            else
            {
                text.Append(character);
            }
        }

        return text.Append('"');
    }
}
