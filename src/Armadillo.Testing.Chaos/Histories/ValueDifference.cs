using System.Collections;
using System.Globalization;
using System.Text.Json;

namespace Armadillo.Testing.Chaos.Histories;

/// <summary>Says where two values differ, for values whose texts are abridged or look the same.</summary>
internal sealed class ValueDifference
{
    private const int MaxPlaces = 8;
    private const int MaxDepth = 16;
    private const int MaxPlainLength = 80;
    private const int ExcerptMargin = 24;

    private readonly Func<string, string> _hideSecrets;
    private readonly List<string> _places = [];
    private readonly HashSet<object> _visited = new(ReferenceEqualityComparer.Instance);

    private ValueDifference(Func<string, string> hideSecrets) => _hideSecrets = hideSecrets;

    /// <summary>
    /// Returns a sentence with a space after it, such as <c>The difference: [19] is 7777 instead of 1020.</c> It is empty when the
    /// difference is plain to see.
    /// </summary>
    public static string Describe(object? actual, object? expected, Func<string, string> hideSecrets)
    {
        var actualText = ValueText.Format(actual, int.MaxValue);
        var expectedText = ValueText.Format(expected, int.MaxValue);
        var isPlain = IsPlain(actual, actualText) && IsPlain(expected, expectedText);
        if (isPlain && actualText != expectedText)
        {
            return "";
        }

        var difference = new ValueDifference(hideSecrets);
        try
        {
            difference.Compare("", actual, expected, depth: 0);
        }
        catch (Exception)
        {
            // A user's collection or Equals may throw anything, and describing a violation must not hide it.
        }

        var places = difference._places;
        if (places.Count == 0)
        {
            return "";
        }

        return $"The difference: {string.Join("; ", places.Take(MaxPlaces))}{(places.Count > MaxPlaces ? "; and more" : "")}. ";
    }

    private static bool IsPlain(object? value, string fullText) =>
        fullText.Length <= MaxPlainLength && fullText == ValueText.Format(value) && fullText.All(char.IsAscii);

    /// <summary>Turns JSON into dictionaries, lists and plain values.</summary>
    private static object? Unwrap(object? value)
    {
        if (value is null || ValueShapes.Get(value.GetType()) != ValueShape.Json)
        {
            return value;
        }

        var json = JsonSerializer.SerializeToElement(value);
        return json.ValueKind switch
        {
            JsonValueKind.Object => json.EnumerateObject().ToDictionary(field => field.Name, field => field.Value),
            JsonValueKind.Array => json.EnumerateArray().ToList(),
            JsonValueKind.String => json.GetString(),
            JsonValueKind.Number when json.TryGetDecimal(out var number) => number,
            JsonValueKind.Number => json.GetDouble(),
            JsonValueKind.True or JsonValueKind.False => json.GetBoolean(),
            _ => null,
        };
    }

    private static string Name(string path) => path.Length == 0 ? "the value" : path.TrimStart('.');

    private static string GetCode(string text, int index) =>
        index < text.Length ? string.Create(CultureInfo.InvariantCulture, $"U+{(int)text[index]:X4}") : "the end";

    private static string GetExcerpt(string text, int index)
    {
        var start = Math.Max(0, index - ExcerptMargin);
        var end = Math.Min(text.Length, index + ExcerptMargin);
        return ValueText.Format($"{(start > 0 ? "..." : "")}{ValueText.Cut(text, start, end)}{(end < text.Length ? "..." : "")}");
    }

    private string Show(object? value) => ValueText.Shorten(_hideSecrets(ValueText.Format(value)), 2 * MaxPlainLength);

    private void Compare(string path, object? actual, object? expected, int depth)
    {
        actual = Unwrap(actual);
        expected = Unwrap(expected);
        if (_places.Count > MaxPlaces || depth > MaxDepth || Equals(actual, expected))
        {
            return;
        }

        if (actual is null || expected is null)
        {
            _places.Add($"{Name(path)} is {Show(actual)} instead of {Show(expected)}");
            return;
        }

        switch (ValueShapes.Get(actual.GetType()), ValueShapes.Get(expected.GetType()))
        {
            case (ValueShape.Set, ValueShape.Set) when actual is IDictionary actualMap && expected is IDictionary expectedMap:
                CompareDictionaries(path, actualMap, expectedMap, depth);
                break;
            case (ValueShape.Sequence, ValueShape.Sequence):
                CompareSequences(path, [.. ValueShapes.GetParts(actual)], [.. ValueShapes.GetParts(expected)], depth);
                break;
            case (ValueShape.Sequence or ValueShape.Set, ValueShape.Sequence or ValueShape.Set):
                CompareItems(path, ValueShapes.GetParts(actual), ValueShapes.GetParts(expected));
                break;
            default:
                CompareObjects(path, actual, expected, depth);
                break;
        }
    }

    private void CompareObjects(string path, object actual, object expected, int depth)
    {
        var type = actual.GetType();
        if (type != expected.GetType())
        {
            _places.Add($"{Name(path)} is the {type.Name} {Show(actual)} instead of the {expected.GetType().Name} {Show(expected)}");
        }
        else if (actual is string text)
        {
            CompareTexts(path, _hideSecrets(text), _hideSecrets((string)expected));
        }
        else if (type.IsPrimitive || (actual is IFormattable && Show(actual) != Show(expected)))
        {
            _places.Add($"{Name(path)} is {Show(actual)} instead of {Show(expected)}");
        }
        else if (_visited.Add(actual))
        {
            foreach (var (one, other) in ValueShapes.GetMembers(actual).Zip(ValueShapes.GetMembers(expected)))
            {
                Compare($"{path}.{one.Name}", one.Value, other.Value, depth + 1);
            }
        }
    }

    private void CompareTexts(string path, string actual, string expected)
    {
        if (actual == expected)
        {
            _places.Add($"{Name(path)} has another secret");
            return;
        }

        var index = actual.AsSpan().CommonPrefixLength(expected);
        _places.Add($"{Name(path)} is {GetExcerpt(actual, index)} instead of {GetExcerpt(expected, index)} "
            + $"({GetCode(actual, index)} instead of {GetCode(expected, index)} at index {ValueText.Number(index)})");
    }

    private void CompareSequences(string path, List<object?> actual, List<object?> expected, int depth)
    {
        // One missing item shifts all that follow it.
        if (actual.Count != expected.Count)
        {
            _places.Add($"{Name(path)} has {ValueText.Count(actual.Count, "item")} instead of {ValueText.Number(expected.Count)}");
            CompareItems(path, actual, expected);
            return;
        }

        for (var index = 0; index < actual.Count; index++)
        {
            Compare(string.Create(CultureInfo.InvariantCulture, $"{path}[{index}]"), actual[index], expected[index], depth + 1);
        }
    }

    private void CompareDictionaries(string path, IDictionary actual, IDictionary expected, int depth)
    {
        CompareItems(path, actual.Keys.Cast<object?>(), expected.Keys.Cast<object?>());
        foreach (var key in actual.Keys.Cast<object>().Where(expected.Contains))
        {
            Compare($"{path}[{Show(key)}]", actual[key], expected[key], depth + 1);
        }
    }

    private void CompareItems(string path, IEnumerable<object?> actual, IEnumerable<object?> expected)
    {
        var surplus = actual.Select(item => (Item: item, Count: 1)).Concat(expected.Select(item => (Item: item, Count: -1)))
            .GroupBy(entry => ValueText.Format(entry.Item, int.MaxValue), StringComparer.Ordinal)
            .ToLookup(same => Math.Sign(same.Sum(entry => entry.Count)), same => same.First().Item);
        if (surplus.Contains(-1))
        {
            _places.Add($"{Name(path)} lacks {Show(surplus[-1].ToList())}");
        }

        if (surplus.Contains(1))
        {
            _places.Add($"{Name(path)} also has {Show(surplus[1].ToList())}");
        }
    }
}
