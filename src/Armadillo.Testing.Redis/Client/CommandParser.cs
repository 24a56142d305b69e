using System.Buffers;
using System.Globalization;
using System.Text;

namespace Armadillo.Testing.Redis.Protocol;

/// <summary>Reads whole commands from what a client has sent.</summary>
internal static class CommandParser
{
    /// <summary>Takes the first command off the data.</summary>
    /// <returns>Its words; null when it is incomplete.</returns>
    /// <exception cref="InvalidDataException">The data is not a command.</exception>
    public static List<byte[]>? TryRead(ref ReadOnlySequence<byte> data)
    {
        var reader = new SequenceReader<byte>(data);
        if (!reader.TryReadTo(out ReadOnlySpan<byte> line, (byte)'\n'))
        {
            return null;
        }

        if (line is not [(byte)'*', ..])
        {
            // An inline command, as health checks send it.
            data = reader.UnreadSequence;
            var inline = Encoding.UTF8.GetString(line).Split([' ', '\r'], StringSplitOptions.RemoveEmptyEntries);
            return [.. inline.Select(Encoding.UTF8.GetBytes)];
        }

        var words = new List<ReadOnlySequence<byte>>();
        for (var count = ParseLength(line, '*'); count > 0; count--)
        {
            if (!reader.TryReadTo(out line, (byte)'\n') || !reader.TryReadExact(ParseLength(line, '$'), out var word)
                || !reader.TryReadExact("\r\n".Length, out _))
            {
                return null;
            }

            words.Add(word);
        }

        data = reader.UnreadSequence;
        return words.ConvertAll(word => word.ToArray());
    }

    private static int ParseLength(ReadOnlySpan<byte> line, char type) =>
        line is [var first, .. var digits, (byte)'\r'] && first == type
        && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var length)
            ? length
            : throw new InvalidDataException("The client does not speak the protocol of Redis.");
}
