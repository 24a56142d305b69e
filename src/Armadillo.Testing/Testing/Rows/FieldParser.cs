using System.Text.Json;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Records;

/// <summary>Turns JSON into a flat list of fields.</summary>
internal static partial class FieldParser
{
    private const int MaxDepth = 200;
    private const int MinTokenLength = 12;
    private const int MinLengthForRandomCase = 16;
    private const int MinDigitBoundaries = 3;

    /// <summary>Returns the fields of a JSON text, or any other text as one field.</summary>
    /// <param name="name">The name of a value that is not an object.</param>
    /// <param name="text">The text.</param>
    /// <param name="keepsNames">Whether each member keeps its name, also one that may be generated.</param>
    public static List<Field> Parse(string name, string text, bool keepsNames = false)
    {
        var fields = new List<Field>();
        try
        {
            using var document = JsonDocument.Parse(text, new JsonDocumentOptions { MaxDepth = MaxDepth });
            var root = document.RootElement;
            var hasMembers = root.ValueKind == JsonValueKind.Object && root.GetPropertyCount() > 0;
            Flatten(hasMembers ? "" : name, root, fields, keepsNames);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return [new Field(name, text)];
        }

        return fields;
    }

    private static void Flatten(string path, JsonElement value, List<Field> fields, bool keepsNames)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object when value.GetPropertyCount() > 0:
                FlattenObject(path, value, fields, keepsNames);
                break;
            case JsonValueKind.Array when value.GetArrayLength() > 0:
                foreach (var (index, item) in value.EnumerateArray().Index())
                {
                    Flatten($"{path}[{index}]", item, fields, keepsNames);
                }

                break;

            // Caches and outboxes store JSON as text.
            case JsonValueKind.String when value.GetString() is ['{', .., '}'] text:
                fields.AddRange(Parse("", text, keepsNames).Select(field => field with { Name = Join(path, field.Name) }));
                break;
            case JsonValueKind.String or JsonValueKind.Null:
                fields.Add(new Field(path, value.GetString()));
                break;
            default:
                fields.Add(new Field(path, value.GetRawText()));
                break;
        }
    }

    /// <summary>A member whose name may be generated becomes an entry with a key and a value, because only values can be masked.</summary>
    private static void FlattenObject(string path, JsonElement value, List<Field> fields, bool keepsNames)
    {
        var entries = new List<JsonProperty>();
        foreach (var member in value.EnumerateObject())
        {
            if (!keepsNames && MayBeGenerated(member.Name))
            {
                entries.Add(member);
            }
            else
            {
                Flatten(Join(path, member.Name), member.Value, fields, keepsNames);
            }
        }

        var sorted = entries.OrderBy(entry => entry.Value.GetRawText(), StringComparer.Ordinal)
            .ThenBy(entry => entry.Name, StringComparer.Ordinal);
        foreach (var (index, entry) in sorted.Index())
        {
            fields.Add(new Field($"{path}[{index}].key", entry.Name));
            Flatten($"{path}[{index}].value", entry.Value, fields, keepsNames);
        }
    }

    /// <summary>A token changes between letters and digits, or between upper and lower case, more often than a name does.</summary>
    private static bool MayBeGenerated(string name)
    {
        if (name.Length < MinTokenLength || name.Contains(' ', StringComparison.Ordinal))
        {
            return DictionaryKey().IsMatch(name);
        }

        var (upper, lower) = (name.Count(char.IsAsciiLetterUpper), name.Count(char.IsAsciiLetterLower));
        var hasRandomCase = name.Length >= MinLengthForRandomCase && 3 * upper >= name.Length && 6 * lower >= name.Length;
        return hasRandomCase || DigitBoundary().Count(name) >= MinDigitBoundaries || DictionaryKey().IsMatch(name);
    }

    private static string Join(string path, string name)
    {
        if (path.Length == 0 || name.Length == 0)
        {
            return path + name;
        }

        return $"{path}.{name}";
    }

    [GeneratedRegex("[A-Za-z](?=[0-9])|[0-9](?=[A-Za-z])")]
    private static partial Regex DigitBoundary();

    /// <summary>A name with a long number, a UUID, or a long word with a digit.</summary>
    [GeneratedRegex(@"\d{6}|[0-9A-Fa-f]{8}-[0-9A-Fa-f]{4}-|^(?=[A-Za-z]*\d)[A-Za-z0-9]{20,}$", RegexOptions.ExplicitCapture)]
    private static partial Regex DictionaryKey();
}
