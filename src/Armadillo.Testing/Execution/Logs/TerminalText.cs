using System.Numerics;

namespace Armadillo.Testing.Logs;

/// <summary>Removes what a terminal acts on and nobody reads: colours, cursor movements, titles and links (ECMA-48).</summary>
internal static class TerminalText
{
    private const char Escape = '\e';

    /// <summary>Returns the text as a person reads it.</summary>
    public static string Clean(string text)
    {
        if (!text.Contains(Escape, StringComparison.Ordinal))
        {
            return text;
        }

        var characters = text.ToCharArray();
        return new string(characters, 0, Clean(characters.AsSpan()));
    }

    /// <summary>Puts a bar before each line but the first. CI runners take some lines for commands, even indented ones.</summary>
    public static string MarkLaterLines(string text) => text.ReplaceLineEndings($"{Environment.NewLine} | ");

    /// <summary>Removes the sequences in place, from characters or bytes.</summary>
    /// <returns>The length of what is left.</returns>
    public static int Clean<T>(Span<T> text)
        where T : unmanaged, IBinaryInteger<T>
    {
        var escape = T.CreateTruncating(Escape);
        var length = text.IndexOf(escape);
        if (length < 0)
        {
            return text.Length;
        }

        for (var position = length; position < text.Length;)
        {
            if (text[position] == escape)
            {
                position = FindEnd(text, position + 1);
            }
            else
            {
                text[length++] = text[position++];
            }
        }

        return length;
    }

    /// <summary>Returns where the text continues after a sequence. One that is not finished ends with its line.</summary>
    private static int FindEnd<T>(ReadOnlySpan<T> text, int position)
        where T : unmanaged, IBinaryInteger<T>
    {
        if (position == text.Length)
        {
            return position;
        }

        switch (ToChar(text[position]))
        {
            case '[':
                // Parameters, then one final character.
                position++;
                while (position < text.Length && ToChar(text[position]) is >= ' ' and < '@')
                {
                    position++;
                }

                return position < text.Length && ToChar(text[position]) is >= '@' and <= '~' ? position + 1 : position;
            case ']' or 'P' or '_' or '^' or 'X':
                // A string, for example a title or a link, that BEL or ESC \ ends.
                for (position++; position < text.Length && ToChar(text[position]) is not ('\n' or '\r'); position++)
                {
                    if (ToChar(text[position]) == '\a')
                    {
                        return position + 1;
                    }

                    if (ToChar(text[position]) == Escape)
                    {
                        return Math.Min(position + 2, text.Length);
                    }
                }

                return position;
            case >= ' ' and <= '/':
                // Chooses a character set.
                return Math.Min(position + 2, text.Length);
            case > '/' and <= '~':
                return position + 1;
            default:
                return position;
        }
    }

    private static char ToChar<T>(T value)
        where T : unmanaged, IBinaryInteger<T> => (char)ushort.CreateTruncating(value);
}
