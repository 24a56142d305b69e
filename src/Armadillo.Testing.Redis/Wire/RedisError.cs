using System.Buffers;
using System.Text;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>
/// An error with which Redis refuses a command before it runs or queues it. The server gets a command that it does not know, which has the
/// same consequence for a transaction. See <c>processCommand</c> and <c>rejectCommand</c> in Redis's server.c.
/// </summary>
/// <param name="text">The error, which begins with its code.</param>
/// <param name="refuses">Gets the name of a command and whether it is queued, and returns whether the server can refuse it so.</param>
internal sealed class RedisError(string text, Func<string, bool, bool> refuses) : ServerError(text.Split(' ')[0])
{
    public override string ServerKind => "Redis";

    /// <summary>Whether a script gets the error only at its first write, and not before it runs. Default: no.</summary>
    public bool IsRaisedInScripts { get; init; }

    public override bool BelongsTo(IWireProtocol? protocol) => protocol is RedisProtocol;

    public override string? FindReasonToIgnore(ErrorSite site)
    {
        var request = (RedisRequest)site.Request;
        if (site.Statement.Operation is StatementOperation.Begin or StatementOperation.Rollback)
        {
            return "Redis does not fail at that command";
        }

        if (request.Command == "EXEC" && site.Reader is RedisReader { HasTransactionFailed: true })
        {
            return "its transaction had failed before";
        }

        var isRefused = request.Command == "EXEC"
            ? request.QueuedCommands.Any(command => refuses(command, false))
            : refuses(request.Command, request.IsQueued);
        return isRefused ? null : $"Redis never responds to it with {this}";
    }

    public override ErrorInjection Inject(ErrorSite site)
    {
        var request = (RedisRequest)site.Request;
        if (request.Command == "EXEC")
        {
            return new Injection("DISCARD", $"EXECABORT Transaction discarded because of: {text}");
        }

        if (IsRaisedInScripts && request.IsQueued && CommandKinds.IsScript(request.Command))
        {
            throw new NotSupportedException($"within MULTI, a script gets {this} only while EXEC runs the other commands");
        }

        return new Injection("ARMADILLO_FAILURE_POINT", text);
    }

    private sealed class Injection(string command, string error)
        : ErrorInjection(Encoding.ASCII.GetBytes(FormattableString.Invariant($"*1\r\n${command.Length}\r\n{command}\r\n")))
    {
        private readonly RespScanner _scanner = new();
        private bool _isWithinPush;

        public override bool TryRewrite(ref ReadOnlySpan<byte> data, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
        {
            while (!data.IsEmpty)
            {
                // The first byte of a value is its type, and a push is no reply.
                var received = data;
                _isWithinPush = _scanner.IsIncomplete ? _isWithinPush : data[0] == '>';
                var isComplete = _scanner.TryRead(ref data);
                if (_isWithinPush)
                {
                    toClient.Write(received[..^data.Length]);
                }
                else if (isComplete)
                {
                    toClient.Write(Encoding.UTF8.GetBytes($"-{error}\r\n"));
                    WasInjected = true;
                    return true;
                }
            }

            return false;
        }
    }
}
