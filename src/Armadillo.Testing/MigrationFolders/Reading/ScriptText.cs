using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>Works on the bytes of a script as Latin-1, which maps each byte to one character and back.</summary>
internal static partial class ScriptText
{
    /// <summary>For the markers of tools, which are whole lines.</summary>
    public const RegexOptions MarkerOptions =
        RegexOptions.IgnoreCase | RegexOptions.Multiline | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;

    /// <summary>Reads a file without its compression and byte order mark. UTF-16 and UTF-32 become UTF-8.</summary>
    /// <exception cref="InvalidDataException">The file cannot be decoded.</exception>
    public static string Read(string path)
    {
        var bytes = path.EndsWith(".gz", StringComparison.OrdinalIgnoreCase) ? Decompress(path) : File.ReadAllBytes(path);
        if (bytes is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] or [0, ..] or [_, 0, ..])
        {
            if (TextFile.FindProblem(bytes, out var decoded) is var (line, problem))
            {
                throw new InvalidDataException($"line {line}: {problem}");
            }

            bytes = Encoding.UTF8.GetBytes(decoded);
        }

        var text = Encoding.Latin1.GetString(bytes.AsSpan(bytes.StartsWith(Encoding.UTF8.Preamble) ? Encoding.UTF8.Preamble.Length : 0));

        // To some clients, a file with only carriage returns is one line, and its first comment would hide all of it.
        return text.Contains('\n', StringComparison.Ordinal) ? text : text.Replace('\r', '\n');
    }

    /// <summary>Removes everything but the line breaks, so that errors still name the right line.</summary>
    public static string Blank(string text) => LineContent().Replace(text, "");

    /// <summary>Returns the position of the first character that is neither white space nor in a comment, or the length.</summary>
    public static int FindCode(string text, int position = 0)
    {
        while (position < text.Length)
        {
            var token = SqlLexer.Read(text, position, SqlQuoting.DollarQuotes);
            if (token.Kind != SqlTokenKind.Comment && text[position] > ' ')
            {
                break;
            }

            position = token.End;
        }

        return position;
    }

    /// <summary>Returns where the tokens of one kind are, in ascending order.</summary>
    public static IEnumerable<Range> FindTokens(string text, SqlTokenKind kind)
    {
        var position = 0;
        while (position < text.Length)
        {
            var token = SqlLexer.Read(text, position, SqlQuoting.DollarQuotes);
            if (token.Kind == kind)
            {
                yield return position..token.End;
            }

            position = token.End;
        }
    }

    /// <summary>Splits a text before each marker but the first, so that a header stays with the first section.</summary>
    public static IEnumerable<string> SplitBefore(string text, Regex marker)
    {
        var start = 0;
        foreach (var match in marker.Matches(text).Skip(1))
        {
            yield return text[start..match.Index];
            start = match.Index;
        }

        yield return text[start..];
    }

    public static InvalidDataException CreateProblem(string text, int position, string problem) =>
        new($"line {text.AsSpan(0, position).Count('\n') + 1}: {problem}");

    private static byte[] Decompress(string path)
    {
        using var compressed = new GZipStream(File.OpenRead(path), CompressionMode.Decompress);
        using var content = new MemoryStream();
        try
        {
            compressed.CopyTo(content);
        }
        catch (InvalidDataException e)
        {
            throw new InvalidDataException("line 1: the file is not compressed with gzip, or it is damaged.", e);
        }

        // GZipStream reports nothing when a file is cut off. A complete file ends with the size of its last member.
        using var file = new BinaryReader(File.OpenRead(path));
        const int SizeLength = sizeof(uint);
        file.BaseStream.Position = Math.Max(0, file.BaseStream.Length - SizeLength);
        if (file.BaseStream.Length < SizeLength || file.ReadUInt32() > content.Length)
        {
            throw new InvalidDataException("line 1: the compressed file is incomplete.");
        }

        return content.ToArray();
    }

    /// <summary>A line up to its line feed, or up to a carriage return that stands alone.</summary>
    [GeneratedRegex(@"[^\r\n]*\r(?=\n)|[^\r\n]+")]
    private static partial Regex LineContent();
}
