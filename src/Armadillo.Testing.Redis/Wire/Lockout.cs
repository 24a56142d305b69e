using System.Buffers;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>Refuses all commands of a connection whose password was wrong. The server keeps such a connection open.</summary>
internal sealed class Lockout
{
    private readonly Queue<string> _errors = [];

    /// <summary>Returns what the server gets instead of a command. It responds to that with one line.</summary>
    public byte[] Refuse(ProtocolRequest request)
    {
        _errors.Enqueue(request is RedisRequest { Command: "AUTH" or "HELLO" }
            ? "WRONGPASS invalid username-password pair or user is disabled."
            : "NOAUTH Authentication required.");
        return ReplyInjection.Compose(new Command(ReplyInjection.Marker));
    }

    public ReadOnlySpan<byte> ReplaceReplies(ReadOnlySpan<byte> data)
    {
        var replies = new ArrayBufferWriter<byte>();
        for (var count = data.Count((byte)'\n'); count > 0; count--)
        {
            replies.Write(ReplyInjection.ComposeError(_errors.Dequeue()));
        }

        return replies.WrittenSpan;
    }
}
