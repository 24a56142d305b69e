using System.Buffers.Binary;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>Finds the packets of one direction. A payload of 16 MiB or more is sent as several packets, and counts as one here.</summary>
internal sealed class PacketScanner
{
    public const int HeaderLength = 4;
    private const int MaxPayloadLength = 0xFFFFFF;

    private readonly ByteScanner _scanner = new();
    private byte[]? _beginning;
    private bool _isContinued;

    /// <summary>The beginning of the payload.</summary>
    public ReadOnlySpan<byte> Payload => Packet[HeaderLength..];

    /// <summary>Its position in the exchange. A command has zero.</summary>
    public byte SequenceNumber => Packet[3];

    public bool IsTruncated => _beginning is not null || _scanner.IsTruncated;

    /// <summary>Whether it was sent as several packets. Its first byte is then data, even if it looks like a marker.</summary>
    public bool IsHuge => _beginning is not null;

    /// <inheritdoc cref="ByteScanner.KeepsLongMessages"/>
    public bool KeepsLongMessages { get => _scanner.KeepsLongMessages; set => _scanner.KeepsLongMessages = value; }

    private ReadOnlySpan<byte> Packet => _beginning is null ? _scanner.Kept : _beginning;

    /// <param name="sequenceNumber">Its position in the exchange.</param>
    /// <param name="payload">Less than 16 MiB.</param>
    public static byte[] Compose(byte sequenceNumber, ReadOnlySpan<byte> payload)
    {
        byte[] packet = [0, 0, 0, 0, .. payload];
        BinaryPrimitives.WriteInt32LittleEndian(packet, payload.Length);
        packet[3] = sequenceNumber;
        return packet;
    }

    /// <summary>Removes an integer whose first byte tells its length.</summary>
    public static long TakeNumber(ref ReadOnlySpan<byte> data)
    {
        var (value, length) = data[0] switch
        {
            0xFC => (BinaryPrimitives.ReadUInt16LittleEndian(data[1..]), 3),
            0xFD => (data[1] | (data[2] << 8) | (data[3] << 16), 4),
            0xFE => (BinaryPrimitives.ReadInt64LittleEndian(data[1..]), 9),
            var small => ((long)small, 1),
        };
        data = data[length..];
        return value;
    }

    public bool TryRead(ref ReadOnlySpan<byte> data)
    {
        if (!_isContinued)
        {
            _beginning = null;
        }

        while (_scanner.TryReadMessage(ref data, HeaderLength, GetLength))
        {
            _isContinued = _scanner.Length == HeaderLength + MaxPayloadLength;
            if (!_isContinued)
            {
                return true;
            }

            _beginning ??= _scanner.Kept.ToArray();
        }

        return false;
    }

    private static long GetLength(ReadOnlySpan<byte> header) =>
        HeaderLength + (BinaryPrimitives.ReadInt32LittleEndian(header) & MaxPayloadLength);
}
