using System.Buffers.Binary;
using System.Text;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>
/// Reads the fields of a document of which only the beginning may be there, which the BSON library cannot do. See
/// https://bsonspec.org/spec.html.
/// </summary>
internal static class BsonFields
{
    /// <summary>Returns the fields in their order: numbers and flags as <see cref="long"/>, strings, and all others as bytes.</summary>
    public static OrderedDictionary<string, object> Read(ReadOnlySpan<byte> document)
    {
        var fields = new OrderedDictionary<string, object>(StringComparer.Ordinal);
        var rest = document[Math.Min(document.Length, sizeof(int))..];
        while (rest is [not 0 and var type, ..] && rest.IndexOf((byte)0) is > 0 and var nameEnd)
        {
            var name = Encoding.UTF8.GetString(rest[1..nameEnd]);
            rest = rest[(nameEnd + 1)..];
            var length = GetLength(type, rest);
            if (length < 0 || length > rest.Length)
            {
                fields[name] = rest.ToArray();
                break;
            }

            fields[name] = GetValue(type, rest[..length]);
            rest = rest[length..];
        }

        return fields;
    }

    private static object GetValue(byte type, ReadOnlySpan<byte> value) => type switch
    {
        0x01 => (long)BinaryPrimitives.ReadDoubleLittleEndian(value),
        0x02 => Encoding.UTF8.GetString(value[sizeof(int)..^1]),
        0x08 => (long)value[0],
        0x10 => (long)BinaryPrimitives.ReadInt32LittleEndian(value),
        0x12 => BinaryPrimitives.ReadInt64LittleEndian(value),
        _ => value.ToArray(),
    };

    /// <returns>A negative number when it is not known.</returns>
    public static int GetLength(byte type, ReadOnlySpan<byte> value) => type switch
    {
        0x06 or 0x0A or 0x7F or 0xFF => 0,
        0x08 => 1,
        0x10 => 4,
        0x01 or 0x09 or 0x11 or 0x12 => 8,
        0x07 => 12,
        0x13 => 16,
        _ when value.Length < sizeof(int) => -1,
        0x02 or 0x0D or 0x0E => BinaryPrimitives.ReadInt32LittleEndian(value) + 4,
        0x03 or 0x04 or 0x0F => BinaryPrimitives.ReadInt32LittleEndian(value),
        0x05 => BinaryPrimitives.ReadInt32LittleEndian(value) + 5,
        _ => -1,
    };
}
