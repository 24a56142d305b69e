using System.Buffers.Binary;
using System.Text;
using static Armadillo.Testing.RabbitMq.Protocol.AmqpFields;

namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>The layout of frames: a type, a channel, a length, a payload and an end mark.</summary>
internal static class AmqpFrames
{
    public const int HeaderLength = 7;
    public const int ArgumentsStart = HeaderLength + sizeof(int);
    public const byte MethodFrame = 1;
    public const byte ContentHeaderFrame = 2;
    public const byte BodyFrame = 3;

    private const byte EndMark = 0xCE;

    public static long GetLength(ReadOnlySpan<byte> header) => HeaderLength + BinaryPrimitives.ReadUInt32BigEndian(header[3..]) + 1L;

    public static ushort GetChannelNumber(ReadOnlySpan<byte> frame) => BinaryPrimitives.ReadUInt16BigEndian(frame[1..]);

    public static AmqpMethod GetMethod(ReadOnlySpan<byte> frame) =>
        frame[0] == MethodFrame ? (AmqpMethod)BinaryPrimitives.ReadInt32BigEndian(frame[HeaderLength..]) : AmqpMethod.None;

    public static string TakeString(ref ReadOnlySpan<byte> arguments)
    {
        var text = Encoding.UTF8.GetString(arguments.Slice(1, arguments[0]));
        arguments = arguments[(1 + arguments[0])..];
        return text;
    }

    public static byte[] Compose(ushort channel, AmqpMethod method, ReadOnlySpan<byte> arguments) =>
        [MethodFrame, .. Short(channel), .. Long(sizeof(int) + arguments.Length), .. Long((int)method), .. arguments, EndMark];

    /// <summary>Returns a <c>basic.nack</c>.</summary>
    public static byte[] ComposeRejection(ushort channel, long tag, bool isMultiple, bool requeues)
    {
        var flags = (byte)((isMultiple ? 1 : 0) | (requeues ? 2 : 0));
        return Compose(channel, AmqpMethod.Nack, [.. Long((int)(tag >> 32)), .. Long((int)tag), flags]);
    }

    /// <summary>Returns the frame that closes a channel, or for channel 0 the connection.</summary>
    public static byte[] ComposeClose(ushort channel, int code, string text, AmqpMethod cause) => Compose(
        channel,
        channel == 0 ? AmqpMethod.ConnectionClose : AmqpMethod.ChannelClose,
        [.. Short(code), .. ShortString(text), .. Long((int)cause)]);
}
