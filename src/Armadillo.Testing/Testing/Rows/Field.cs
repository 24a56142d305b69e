using System.Text.RegularExpressions;

namespace Armadillo.Testing.Records;

/// <summary>One value of a row, as text.</summary>
/// <param name="Name">Its path, such as <c>lines[0].price</c>.</param>
/// <param name="Value">Null for a null.</param>
internal readonly partial record struct Field(string Name, string? Value)
{
    /// <summary>The path without positions, such as <c>lines[].price</c>. All elements of an array share one mask.</summary>
    public string Column => ToColumn(Name);

    public static string ToColumn(string name) => name.Contains('[', StringComparison.Ordinal) ? Position().Replace(name, "[]") : name;

    /// <summary>Returns the positions in a path, such as <c>[0]</c>.</summary>
    public static IEnumerable<Match> FindPositions(string name) =>
        name.Contains('[', StringComparison.Ordinal) ? Position().Matches(name) : [];

    [GeneratedRegex(@"\[\d+\]")]
    private static partial Regex Position();
}
