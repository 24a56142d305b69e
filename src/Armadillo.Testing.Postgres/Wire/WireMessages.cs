using System.Buffers.Binary;
using System.Text;

namespace Armadillo.Testing.Postgres.Wire;

/// <summary>The layout of messages: a type, a length, and a body that is mostly strings which end with a zero.</summary>
internal static class WireMessages
{
    public const int HeaderLength = 5;

    /// <summary>Returns the length of a message with its header.</summary>
    public static long GetLength(ReadOnlySpan<byte> header) => 1L + BinaryPrimitives.ReadInt32BigEndian(header[1..]);

    public static byte[] Compose(char type, ReadOnlySpan<byte> body)
    {
        byte[] message = [(byte)type, 0, 0, 0, 0, .. body];
        BinaryPrimitives.WriteInt32BigEndian(message.AsSpan(1), message.Length - 1);
        return message;
    }

    public static byte[] Compose(char type, string body) => Compose(type, Encoding.UTF8.GetBytes(body));

    /// <summary>Removes a string that ends with a zero, or with the bytes that were kept.</summary>
    public static string TakeString(ref ReadOnlySpan<byte> body, out bool isTruncated)
    {
        var end = body.IndexOf((byte)0);
        isTruncated = end < 0;
        var text = Encoding.UTF8.GetString(isTruncated ? body : body[..end]);
        body = isTruncated ? [] : body[(end + 1)..];
        return text;
    }

    /// <summary>Returns a field of an error or a notice; null when it has none of this type.</summary>
    public static string? FindField(ReadOnlySpan<byte> fields, char type)
    {
        while (!fields.IsEmpty)
        {
            if (TakeString(ref fields, out _) is [var first, .. var value] && first == type)
            {
                return value;
            }
        }

        return null;
    }
}
