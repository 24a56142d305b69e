using System.Globalization;

namespace Armadillo.Testing.Chaos.Histories;

/// <summary>Formats values and times for messages, on one line each.</summary>
internal static class ValueText
{
    private const int MaxItems = 12;
    private const int MaxLength = 200;

    public static string Format(object? value)
    {
        try
        {
            return value switch
            {
                null => "null",
                string text => $"\"{text}\"",
                _ when ValueShapes.Get(value.GetType()) is ValueShape.Sequence or ValueShape.Set =>
                    FormatItems([.. ValueShapes.GetParts(value)]),
                IFormattable formattable => formattable.ToString(null, CultureInfo.InvariantCulture),
                _ => value.ToString() ?? "",
            };
        }
        catch (Exception e)
        {
            // Describing a violation must not hide it.
            return $"{value!.GetType().Name} (its ToString threw {e.GetType().Name})";
        }
    }

    public static string Seconds(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.000} s");

    /// <summary>Returns for example <c>1 fault</c> or <c>1,200 faults</c>.</summary>
    public static string Count(int count, string noun) =>
        string.Create(CultureInfo.InvariantCulture, $"{count:N0} {noun}{(count == 1 ? "" : "s")}");

    /// <summary>Hide secrets before this, because it could leave half of one.</summary>
    public static string Shorten(string text) =>
        (text.Length > MaxLength ? $"{text[..(MaxLength - (char.IsHighSurrogate(text[MaxLength - 1]) ? 1 : 0))]} ..." : text)
        .ReplaceLineEndings(" ");

    private static string FormatItems(List<object?> items) =>
        $"[{string.Join(", ", items.Take(MaxItems).Select(Format))}"
        + $"{(items.Count > MaxItems ? $", ... {Count(items.Count, "item")}" : "")}]";
}
