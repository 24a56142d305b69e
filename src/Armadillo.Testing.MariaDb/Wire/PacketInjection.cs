using System.Buffers;
using System.Text;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>An injection that sends queries of its own, and rewrites the response packet by packet.</summary>
internal abstract class PacketInjection(byte[] substitute) : ErrorInjection(substitute)
{
    protected const string Marker = "armadillo_failure_point";
    protected const string Signal = $"SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = '{Marker}'";
    protected const byte Query = 0x03;

    private readonly ArrayBufferWriter<byte> _packet = new();

    protected PacketScanner Scanner { get; } = new();

    /// <summary>Whether the current packet is an error. One with the highest number is a report of progress.</summary>
    protected bool IsError => !Scanner.IsHuge && Scanner.Payload is [0xFF, ..] and not [0xFF, 0xFF, 0xFF, ..];

    /// <summary>Whether the current packet is the response to <see cref="Signal"/>.</summary>
    protected bool IsSignal => IsError && Scanner.Payload.EndsWith(Encoding.ASCII.GetBytes(Marker));

    public static byte[] ComposeQuery(string sql, MariaDbReader reader)
    {
        // No attributes, in one set.
        byte[] attributes = reader.HasQueryAttributes ? [0, 1] : [];
        return PacketScanner.Compose(sequenceNumber: 0, [Query, .. attributes, .. Encoding.ASCII.GetBytes(sql)]);
    }

    public override bool TryRewrite(ref ReadOnlySpan<byte> data, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
    {
        while (!data.IsEmpty)
        {
            var received = data;
            var isComplete = Scanner.TryRead(ref data);
            _packet.Write(received[..^data.Length]);
            if (!isComplete)
            {
                return false;
            }

            var hasEnded = Forward(_packet.WrittenSpan, toClient, toServer);
            _packet.ResetWrittenCount();
            if (hasEnded)
            {
                return true;
            }
        }

        return false;
    }

    /// <returns>Whether the client has got the end of its response.</returns>
    protected abstract bool Forward(ReadOnlySpan<byte> packet, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer);
}
