using System.Buffers.Binary;
using System.Text;

namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>Reads the properties that a broker sends with <c>connection.start</c>.</summary>
internal static class BrokerGreeting
{
    /// <summary>The name of the property with its length, and the type of a long string.</summary>
    private static ReadOnlySpan<byte> VersionField => "\u0007versionS"u8;

    /// <returns>Null if the frame has no such property.</returns>
    public static Version? FindVersion(ReadOnlySpan<byte> frame)
    {
        var start = frame.IndexOf(VersionField);
        if (start < 0 || !BinaryPrimitives.TryReadUInt32BigEndian(frame[(start + VersionField.Length)..], out var length))
        {
            return null;
        }

        var rest = frame[(start + VersionField.Length + sizeof(uint))..];
        var text = Encoding.ASCII.GetString(rest[..(int)Math.Min(length, rest.Length)]);
        return Version.TryParse(text.Split('-', '+')[0], out var version) ? version : null;
    }
}
