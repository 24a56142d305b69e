using System.ComponentModel;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Kits;

/// <summary>Fills in the placeholders of command lines and variables, for the core and for kits.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class PlaceholderText
{
    /// <summary>
    /// Replaces <c>{name}</c> by its value, and <c>{{name}}</c> by the text <c>{name}</c>. Everything else in braces stays as it is, also
    /// within the values.
    /// </summary>
    /// <param name="text">The text.</param>
    /// <param name="values">The values by name.</param>
    public static string Fill(string text, IReadOnlyDictionary<string, string> values) => Pattern().Replace(text, match =>
    {
        if (!values.TryGetValue(match.Groups["name"].Value, out var value))
        {
            return match.Value;
        }

        return match.Value.StartsWith("{{", StringComparison.Ordinal) ? match.Value[1..^1] : value;
    });

    [GeneratedRegex(@"\{\{(?<name>\w+)\}\}|\{(?<name>\w+)\}", RegexOptions.CultureInvariant)]
    private static partial Regex Pattern();
}
