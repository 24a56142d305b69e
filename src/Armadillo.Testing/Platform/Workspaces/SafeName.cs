using System.Globalization;
using System.Text;

namespace Armadillo.Testing.Workspaces;

/// <summary>Turns any text into one path segment that is safe on every file system and still recognizable.</summary>
internal static class SafeName
{
    private const int MaxNameLength = 60;

    /// <summary>Letters, digits, dot, dash and underscore stay; the rest becomes a dash. A changed name ends in a hash, so different texts never collide.</summary>
    public static string From(string text)
    {
        var safe = string.Concat(text.Select(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_' ? c : '-')).Trim('.', '-');

        // A text that looks like a changed name is changed too, or it could collide with the one that it looks like.
        if (safe == text && safe.Length is > 0 and <= MaxNameLength && !EndsInHash(safe))
        {
            return safe;
        }

        var hash = Fnv1A(text).ToString("x8", CultureInfo.InvariantCulture);
        return safe.Length == 0 ? hash : $"{safe[..Math.Min(safe.Length, MaxNameLength - 9)]}-{hash}";
    }

    private static bool EndsInHash(string name) =>
        name.Length >= 8 && name[^8..].All(char.IsAsciiHexDigitLower) && (name.Length == 8 || name[^9] == '-');

    private static uint Fnv1A(string text)
    {
        var hash = 2166136261u;
        foreach (var b in Encoding.UTF8.GetBytes(text))
        {
            hash = (hash ^ b) * 16777619u;
        }

        return hash;
    }
}
