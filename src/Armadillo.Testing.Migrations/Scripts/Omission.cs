using System.Globalization;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.MigrationFolders.Scripts;

/// <summary>Bytes of a script that stay in its file. In the text, a comment on one line stands for them.</summary>
/// <param name="Offset">Where the bytes begin.</param>
/// <param name="Length">How many they are; 0 if they do not run, so that only their line feeds remain.</param>
/// <param name="Lines">The number of their line feeds.</param>
internal readonly partial record struct Omission(long Offset, long Length, long Lines)
{
    private const string Tag = "armadillo_rows_8d41c7e09b5f36a2";

    public long End => Offset + Length;

    /// <summary>Returns the omissions of a text, with the places of their comments.</summary>
    public static IEnumerable<(Range Place, Omission Omission)> Find(string text) => Comment().Matches(text).Select(match =>
        (match.Index..(match.Index + match.Length), new Omission(Parse(match, "offset"), Parse(match, "length"), Parse(match, "lines"))));

    /// <summary>Returns what remains of a line that does not run.</summary>
    public static string KeepLines(string line) => string.Concat(Find(line).Select(found => found.Omission with { Length = 0 }));

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"/*{Tag}_{Offset}_{Length}_{Lines}*/");

    private static long Parse(Match match, string group) => long.Parse(match.Groups[group].ValueSpan, CultureInfo.InvariantCulture);

    [GeneratedRegex($@"/\*{Tag}_(?<offset>[0-9]+)_(?<length>[0-9]+)_(?<lines>[0-9]+)\*/")]
    private static partial Regex Comment();
}
