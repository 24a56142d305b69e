using System.ComponentModel;

namespace Armadillo.Testing.Kits;

/// <summary>Finds what a misspelled name was meant to be.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Spelling
{
    /// <summary>Returns the known name that needs the fewest changes to become this one; <see langword="null"/> when none is known.</summary>
    public static string? FindNearest(string name, IEnumerable<string> knownNames)
    {
        ArgumentNullException.ThrowIfNull(name);
        return knownNames.MinBy(known => GetEditDistance(name, known));
    }

    /// <summary>The Levenshtein distance.</summary>
    internal static int GetEditDistance(string one, string other)
    {
        var row = Enumerable.Range(0, other.Length + 1).ToArray();
        for (var i = 1; i <= one.Length; i++)
        {
            var diagonal = row[0];
            row[0] = i;
            for (var j = 1; j <= other.Length; j++)
            {
                (diagonal, row[j]) = (row[j], Math.Min(Math.Min(row[j], row[j - 1]) + 1, diagonal + (one[i - 1] == other[j - 1] ? 0 : 1)));
            }
        }

        return row[^1];
    }
}
