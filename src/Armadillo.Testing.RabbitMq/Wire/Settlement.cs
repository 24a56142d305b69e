using System.Buffers.Binary;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>An acknowledgement or a rejection outside of a transaction.</summary>
internal sealed class Settlement(string name) : ProtocolRequest(RequestKind.Write, name)
{
    /// <summary>The tag, the flags and the end mark.</summary>
    private const int TailLength = sizeof(long) + 2;

    /// <summary>The delivery tag that the broker gets; null if a failure point has returned all of its messages to their queue.</summary>
    public long? Tag { get; init; }

    public bool IsMultiple { get; init; }

    public Receiver? Receiver { get; init; }

    /// <summary>Returns what the broker gets, which would close the channel at a tag that it no longer knows.</summary>
    /// <param name="bytes">The frame, perhaps after some of another channel.</param>
    public byte[] Amend(byte[] bytes)
    {
        if (Tag is not { } tag)
        {
            return bytes[..^(AmqpFrames.ArgumentsStart + TailLength)];
        }

        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(^TailLength..), tag);
        return bytes;
    }
}
