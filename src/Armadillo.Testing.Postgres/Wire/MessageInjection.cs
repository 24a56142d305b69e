using System.Buffers;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;
using static Armadillo.Testing.Postgres.Wire.WireMessages;

namespace Armadillo.Testing.Postgres.Wire;

/// <summary>An injection that adds statements of its own to a request, and rewrites the response message by message.</summary>
internal abstract class MessageInjection(byte[] substitute) : ErrorInjection(substitute)
{
    protected const string Marker = "armadillo_failure_point";

    private readonly ByteScanner _scanner = new();
    private readonly ArrayBufferWriter<byte> _message = new();

    public override bool TryRewrite(ref ReadOnlySpan<byte> data, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
    {
        while (!data.IsEmpty)
        {
            var received = data;
            var isComplete = _scanner.TryReadMessage(ref data, HeaderLength, GetLength);
            _message.Write(received[..^data.Length]);
            if (!isComplete)
            {
                return false;
            }

            var hasEnded = Forward(_message.WrittenSpan, toClient);
            _message.ResetWrittenCount();
            if (hasEnded)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Returns the messages that run a statement, of which each gets one confirmation. They use a name, so that the client's unnamed
    /// statement and portal stay. The prepared statement is closed early, because it would outlast an error.
    /// </summary>
    protected static byte[][] ComposeExecution(string sql) =>
    [
        Compose('P', $"{Marker}_own\0{sql}\0\0\0"),
        Compose('B', $"{Marker}_own\0{Marker}_own\0\0\0\0\0\0\0"),
        Compose('C', $"S{Marker}_own\0"),
        Compose('E', $"{Marker}_own\0\0\0\0\0"),
        Compose('C', $"P{Marker}_own\0"),
    ];

    /// <returns>Whether the server has got as far as it will.</returns>
    protected abstract bool Forward(ReadOnlySpan<byte> message, IBufferWriter<byte> toClient);
}
