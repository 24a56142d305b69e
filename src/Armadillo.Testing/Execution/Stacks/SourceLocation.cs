using System.Globalization;

namespace Armadillo.Testing.Stacks;

/// <summary>Reads <c>file:line</c> and <c>file:line:column</c>, the form that every tool prints.</summary>
internal static class SourceLocation
{
    internal static bool TryParse(ReadOnlySpan<char> text, out string file, out int line)
    {
        (file, line) = ("", 0);
        if (!TrySplit(text, out var rest, out var last))
        {
            return false;
        }

        // When two numbers follow the file, the last one is the column.
        if (TrySplit(rest, out var path, out var previousNumber))
        {
            rest = path;
            last = previousNumber;
        }

        (file, line) = (rest.ToString(), last);
        return true;
    }

    private static bool TrySplit(ReadOnlySpan<char> text, out ReadOnlySpan<char> before, out int number)
    {
        var colon = text.LastIndexOf(':');
        before = colon > 0 ? text[..colon] : default;
        number = 0;
        return colon > 0 && int.TryParse(text[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out number);
    }
}
