using System.ComponentModel;
using System.Text;
using System.Text.Json;

namespace Armadillo.Testing.Kits;

/// <summary>
/// Reads a text file that the user wrote. It must be UTF-8, or UTF-16 or UTF-32 with a byte order mark. Other encodings are refused,
/// because a code page cannot be detected reliably. <see cref="File.ReadAllText(string)"/> would silently replace their characters.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class TextFile
{
    private const string Fix = "Save the file as UTF-8.";

    private static readonly UTF8Encoding _utf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    // The byte order mark of little-endian UTF-32 begins with that of UTF-16, so the order matters.
    private static readonly Encoding[] _encodings =
    [
        _utf8,
        new UTF32Encoding(bigEndian: false, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UTF32Encoding(bigEndian: true, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UnicodeEncoding(bigEndian: false, byteOrderMark: true, throwOnInvalidBytes: true),
        new UnicodeEncoding(bigEndian: true, byteOrderMark: true, throwOnInvalidBytes: true),
    ];

    /// <summary>Returns the text of a file, without its byte order mark.</summary>
    /// <param name="path">The file.</param>
    /// <exception cref="InvalidDataException">
    /// It has another encoding. The message names the file, the line, the cause and the fix, and quotes none of the content.
    /// </exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The user may not read it.</exception>
    public static string Read(string path) => Decode(File.ReadAllBytes(path), path);

    /// <summary>Returns the text of a JSON file. Unlike <see cref="Read"/>, it accepts any bytes in comments.</summary>
    /// <inheritdoc cref="Read"/>
    public static string ReadJson(string path)
    {
        var content = File.ReadAllBytes(path);
        if (FindProblem(content, out var text) is null)
        {
            return text;
        }

        BlankComments(content);
        return Decode(content, path);
    }

    /// <summary>Returns the text of a file that is already in memory, without its byte order mark.</summary>
    /// <param name="content">All bytes of the file.</param>
    /// <param name="name">What the message calls the file.</param>
    /// <exception cref="InvalidDataException">It has another encoding; see <see cref="Read"/>.</exception>
    public static string Decode(ReadOnlySpan<byte> content, string name)
    {
        if (FindProblem(content, out var text) is var (line, problem))
        {
            throw new InvalidDataException($"{name}, line {line}: {problem}");
        }

        return text;
    }

    /// <summary>Returns the text of a file in which only ASCII matters. Invalid UTF-8 becomes U+FFFD.</summary>
    /// <exception cref="InvalidDataException">Even ASCII would be misread; see <see cref="Read"/>.</exception>
    internal static string ReadLeniently(string path)
    {
        var text = File.ReadAllText(path);
        return text.Contains('\0', StringComparison.Ordinal) ? Read(path) : text;
    }

    /// <summary>Checks a value from a file that was read leniently, because only some of its content matters.</summary>
    /// <exception cref="InvalidDataException">The encoding of the file has changed the value; see <see cref="Read"/>.</exception>
    internal static void ThrowIfMisread(string? value, string path)
    {
        if (value.AsSpan().ContainsAny('\uFFFD', '\0'))
        {
            _ = Read(path);
        }
    }

    /// <summary>Returns why the content cannot be decoded, for callers that have their own format for messages.</summary>
    /// <param name="content">All bytes of the file.</param>
    /// <param name="text">The text; with U+FFFD for invalid bytes if there is a problem.</param>
    internal static (int Line, string Problem)? FindProblem(ReadOnlySpan<byte> content, out string text)
    {
        var marked = FindMarkedEncoding(content);
        var encoding = marked ?? _utf8;
        content = content[(marked?.Preamble.Length ?? 0)..];
        int? invalidLine = null;
        try
        {
            text = encoding.GetString(content);
        }
        catch (DecoderFallbackException e)
        {
            var replacing = Encoding.GetEncoding(encoding.CodePage);
            text = replacing.GetString(content);
            invalidLine = CountLines(replacing.GetString(content[..Math.Clamp(e.Index, 0, content.Length)]));
        }

        // ASCII text in UTF-16 is valid UTF-8, so only its zero bytes give it away.
        if (text.IndexOf('\0', StringComparison.Ordinal) is >= 0 and var zero)
        {
            var cause = "the text contains a zero byte, as UTF-16 without a byte order mark does.";
            return (CountLines(text.AsSpan(0, zero)), $"{cause} {Fix}");
        }

        if (invalidLine is not { } line)
        {
            return null;
        }

        if (encoding is UTF8Encoding)
        {
            return (line, $"the text is not valid UTF-8; it may be Latin-1 or another code page. {Fix}");
        }

        return (line, $"the text is not valid {encoding.WebName.ToUpperInvariant()}, which its byte order mark announces. {Fix}");
    }

    /// <summary>Returns the strict encoding that a byte order mark announces; null without a mark.</summary>
    internal static Encoding? FindMarkedEncoding(ReadOnlySpan<byte> content)
    {
        foreach (var candidate in _encodings)
        {
            if (content.StartsWith(candidate.Preamble))
            {
                return candidate;
            }
        }

        return null;
    }

    /// <summary>Replaces what is not ASCII in comments with spaces.</summary>
    private static void BlankComments(Span<byte> json)
    {
        if (json.StartsWith(_utf8.Preamble))
        {
            json = json[_utf8.Preamble.Length..];
        }

        var options = new JsonReaderOptions { CommentHandling = JsonCommentHandling.Allow, AllowTrailingCommas = true };
        var reader = new Utf8JsonReader(json, options);
        try
        {
            while (reader.Read())
            {
                if (reader.TokenType == JsonTokenType.Comment)
                {
                    foreach (ref var character in json[(int)reader.TokenStartIndex..(int)reader.BytesConsumed])
                    {
                        if (!Ascii.IsValid(character))
                        {
                            character = (byte)' ';
                        }
                    }
                }
            }
        }
        catch (JsonException)
        {
            // The caller reports the encoding if that is the cause, and otherwise its parser reports the syntax.
        }
    }

    private static int CountLines(ReadOnlySpan<char> text) => 1 + text.Count('\n') + text.Count('\r') - text.Count("\r\n");
}
