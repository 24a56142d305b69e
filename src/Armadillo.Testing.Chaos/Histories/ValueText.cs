using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Armadillo.Testing.Chaos.Histories;

/// <summary>Formats values and times for messages, on one line each.</summary>
internal static class ValueText
{
    private const int MaxItems = 12;
    private const int MaxLength = 400;
    private const int MaxDepth = 6;

    /// <summary>Formats a value. A collection with more than <paramref name="maxItems"/> items shows its start and its end.</summary>
    public static string Format(object? value, int maxItems = MaxItems) => Format(value, maxItems, depth: 0);

    public static string Seconds(TimeSpan time, int digits = 3) =>
        $"{time.TotalSeconds.ToString($"F{digits}", CultureInfo.InvariantCulture)} s";

    public static string Number(int number) => number.ToString("N0", CultureInfo.InvariantCulture);

    /// <summary>Returns for example <c>1 fault</c> or <c>1,200 faults</c>.</summary>
    public static string Count(int count, string noun) => $"{Number(count)} {noun}{(count == 1 ? "" : "s")}";

    /// <summary>Returns for example <c>client 1</c> or <c>clients 1, 2</c>.</summary>
    public static string Clients(IEnumerable<int> numbers)
    {
        List<int> sorted = [.. numbers.Order()];
        var rest = sorted.Count > MaxItems ? $" and {Number(sorted.Count - MaxItems)} more" : "";
        return $"{(sorted.Count == 1 ? "client" : "clients")} {string.Join(", ", sorted.Take(MaxItems))}{rest}";
    }

    /// <summary>Leaves out the middle of a long text. Hide secrets before this, because it could leave half of one.</summary>
    public static string Shorten(string text, int maxLength = MaxLength)
    {
        if (text.Length > maxLength)
        {
            text = $"{Cut(text, 0, maxLength * 2 / 3)} ... {Cut(text, text.Length - (maxLength / 3), text.Length)}";
        }

        return text.ReplaceLineEndings(" ");
    }

    /// <summary>Returns a part of a text without half of a surrogate pair at either end.</summary>
    public static string Cut(string text, int start, int end)
    {
        if (start < end && char.IsLowSurrogate(text[start]))
        {
            start++;
        }

        if (start < end && char.IsHighSurrogate(text[end - 1]))
        {
            end--;
        }

        return text[start..end];
    }

    private static string Format(object? value, int maxItems, int depth)
    {
        try
        {
            return value switch
            {
                null => "null",
                string text => Quote(text),
                _ when depth > MaxDepth => "...",
                DateTime or DateTimeOffset or TimeOnly => ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
                _ => FormatByShape(value, maxItems, depth),
            };
        }
        catch (Exception e)
        {
            // Describing a violation must not hide it.
            return $"{value!.GetType().Name} (its ToString threw {e.GetType().Name})";
        }
    }

    private static string FormatByShape(object value, int maxItems, int depth)
    {
        var type = value.GetType();
        var shape = ValueShapes.Get(type);
        if (shape is ValueShape.Sequence or ValueShape.Set)
        {
            return FormatItems([.. ValueShapes.GetParts(value)], maxItems, depth);
        }

        if (shape == ValueShape.Json)
        {
            return JsonSerializer.Serialize(value);
        }

        if (value is IFormattable formattable)
        {
            return formattable.ToString(null, CultureInfo.InvariantCulture);
        }

        if (ValueShapes.HasOwnText(type))
        {
            return value.ToString() ?? "";
        }

        // The text that .NET generates shows only the type of a collection.
        var members = ValueShapes.GetMembers(value).Select(member => (member.Name, Text: Format(member.Value, maxItems, depth + 1)));
        if (ValueShapes.IsTuple(type))
        {
            return $"({string.Join(", ", members.Select(member => member.Text))})";
        }

        var name = type.Name.StartsWith('<') ? "" : $"{type.Name.Split('`')[0]} ";
        return $"{name}{{ {string.Join(", ", members.Select(member => $"{member.Name} = {member.Text}"))} }}";
    }

    private static string FormatItems(List<object?> items, int maxItems, int depth)
    {
        if (items.Count <= maxItems)
        {
            return $"[{Join(items)}]";
        }

        return $"[{Join(items.Take(maxItems * 2 / 3))}, ..., {Join(items.TakeLast(maxItems / 3))}] ({Count(items.Count, "item")})";

        string Join(IEnumerable<object?> shown) => string.Join(", ", shown.Select(item => Format(item, maxItems, depth + 1)));
    }

    /// <summary>Escapes the characters that a reader could not see.</summary>
    private static string Quote(string text)
    {
        var quoted = new StringBuilder(text.Length + 2).Append('"');
        foreach (var character in text)
        {
            var isInvisible = char.IsControl(character) || char.GetUnicodeCategory(character) == UnicodeCategory.Format;
            if (isInvisible || (char.IsWhiteSpace(character) && character != ' '))
            {
                quoted.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:X4}");
            }
            else
            {
                quoted.Append(character);
            }
        }

        return quoted.Append('"').ToString();
    }
}
