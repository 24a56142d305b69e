using System.Globalization;
using System.Text;

namespace Armadillo.Testing.Redis.Protocol;

/// <summary>A command with its arguments.</summary>
/// <param name="words">Arrays of bytes are sent as they are, everything else as text.</param>
internal sealed class Command(params IReadOnlyList<object> words)
{
    public void WriteTo(Stream stream)
    {
        WriteLength(stream, '*', words.Count);
        foreach (var word in words)
        {
            var bytes = word as byte[] ?? Encoding.UTF8.GetBytes(Convert.ToString(word, CultureInfo.InvariantCulture)!);
            WriteLength(stream, '$', bytes.Length);
            stream.Write(bytes);
            stream.Write("\r\n"u8);
        }
    }

    private static void WriteLength(Stream stream, char type, int length) =>
        stream.Write(Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{type}{length}\r\n")));
}
