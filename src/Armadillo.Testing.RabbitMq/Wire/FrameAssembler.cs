using System.Buffers;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>Puts whole frames together from the slices of a stream.</summary>
internal sealed class FrameAssembler
{
    private readonly ByteScanner _scanner = new();
    private readonly ArrayBufferWriter<byte> _bytes = new();

    /// <returns>Null when all bytes are read, and the frame has not ended.</returns>
    public byte[]? TryRead(ref ReadOnlySpan<byte> data)
    {
        var received = data;
        var isComplete = _scanner.TryReadMessage(ref data, AmqpFrames.HeaderLength, AmqpFrames.GetLength);
        _bytes.Write(received[..^data.Length]);
        if (!isComplete)
        {
            return null;
        }

        var frame = _bytes.WrittenSpan.ToArray();
        _bytes.ResetWrittenCount();
        return frame;
    }
}
