using System.Buffers.Binary;
using System.Text;

namespace Armadillo.Testing.RabbitMq.Protocol;

/// <summary>Encodes and decodes the fields of AMQP 0-9-1 methods (section 4.2.5 of its specification).</summary>
/// <param name="bytes">The fields to read, in order.</param>
internal sealed class AmqpFields(ReadOnlyMemory<byte> bytes)
{
    public bool IsEmpty => bytes.IsEmpty;

    public static byte[] Short(int value) => [(byte)(value >> 8), (byte)value];

    public static byte[] Long(int value) => [.. Short(value >> 16), .. Short(value)];

    public static byte[] ShortString(string text) => [checked((byte)Encoding.UTF8.GetByteCount(text)), .. Encoding.UTF8.GetBytes(text)];

    public static byte[] LongString(string text) => [.. Long(Encoding.UTF8.GetByteCount(text)), .. Encoding.UTF8.GetBytes(text)];

    public int ReadShort() => BinaryPrimitives.ReadUInt16BigEndian(Read(2));

    public int ReadLong() => BinaryPrimitives.ReadInt32BigEndian(Read(4));

    public string ReadShortString() => Encoding.UTF8.GetString(Read(Read(1)[0]));

    /// <summary>Reads a table or an array, whose length comes first.</summary>
    public AmqpFields ReadNested() => new(Read(ReadLong()).ToArray());

    public ReadOnlySpan<byte> Read(int length)
    {
        var field = bytes[..length];
        bytes = bytes[length..];
        return field.Span;
    }
}
