using System.Buffers;
using System.Text;
using Armadillo.Testing.Protocols.Injection;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>Sends other commands in place of one, and gives the client an error in place of their last reply.</summary>
internal sealed class ReplyInjection(string error, params Command[] commands) : ErrorInjection(Compose(commands))
{
    /// <summary>A command that the server does not know.</summary>
    public const string Marker = "ARMADILLO_FAILURE_POINT";

    private readonly RespScanner _scanner = new();
    private readonly ArrayBufferWriter<byte> _value = new();
    private int _missingCount = commands.Length;

    /// <summary>Whether the last reply passes, unless it is an error with the <see cref="Marker"/>. Default: no.</summary>
    public bool LetsServerDecide { get; init; }

    public static byte[] Compose(params Command[] commands)
    {
        using var bytes = new MemoryStream();
        Array.ForEach(commands, command => command.WriteTo(bytes));
        return bytes.ToArray();
    }

    public static byte[] ComposeError(string text) => Encoding.UTF8.GetBytes($"-{text}\r\n");

    public override bool TryRewrite(ref ReadOnlySpan<byte> data, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
    {
        while (!data.IsEmpty)
        {
            var received = data;
            var isComplete = _scanner.TryRead(ref data);
            _value.Write(received[..^data.Length]);
            if (!isComplete)
            {
                return false;
            }

            if (_scanner.Type == '>')
            {
                // A push is no reply.
                toClient.Write(_value.WrittenSpan);
            }
            else if (--_missingCount == 0)
            {
                WasInjected = !LetsServerDecide || (_scanner.Type == '-' && _scanner.Header.Contains(Marker, StringComparison.Ordinal));
                WasAllowed = !WasInjected;
                toClient.Write(WasInjected ? ComposeError(error) : _value.WrittenSpan);
                return true;
            }

            _value.ResetWrittenCount();
        }

        return false;
    }
}
