using System.ComponentModel;
using System.Text;

namespace Armadillo.Testing.Kits;

/// <summary>
/// Reads a text file that the user wrote. It must be UTF-8, or UTF-16 or UTF-32 with a byte order mark. Other encodings are refused,
/// because a code page cannot be detected reliably. <see cref="File.ReadAllText(string)"/> would silently replace their characters.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class TextFile
{
    /// <summary>Without the identifier, a reader that finds the mark of UTF-8 would change to an encoding that throws nothing.</summary>
    private static readonly UTF8Encoding _strictUtf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <summary>Returns the text of a file, without its byte order mark.</summary>
    /// <param name="path">The file.</param>
    /// <exception cref="InvalidDataException">
    /// It has another encoding. The message names the file, the cause and the fix, and quotes none of the content.
    /// </exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The user may not read it.</exception>
    public static string Read(string path) => Decode(File.ReadAllBytes(path), path);

    /// <summary>Returns the text of a file that is already in memory, without its byte order mark.</summary>
    /// <param name="content">All bytes of the file.</param>
    /// <param name="name">What the message calls the file.</param>
    /// <exception cref="InvalidDataException">It has another encoding; see <see cref="Read"/>.</exception>
    public static string Decode(ReadOnlySpan<byte> content, string name)
    {
        using var reader = new StreamReader(new MemoryStream(content.ToArray()), _strictUtf8);
        string text;
        try
        {
            text = reader.ReadToEnd();
        }
        catch (DecoderFallbackException)
        {
            throw CreateException(name);
        }

        // The reader accepts UTF-16 without a mark as UTF-8 with zeros, and it replaces the damaged characters of UTF-16 with a mark.
        var invalidCharacters = reader.CurrentEncoding is UTF8Encoding ? "\0" : "\0\uFFFD";
        return text.AsSpan().ContainsAny(invalidCharacters) ? throw CreateException(name) : text;
    }

    private static InvalidDataException CreateException(string name) =>
        new($"{name}: the text is not valid UTF-8, nor UTF-16 with a byte order mark. Save the file as UTF-8.");
}
