using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>
/// An error with which Redis refuses a command before it runs or queues it. The server gets a command that it does not know, which has the
/// same consequence for a transaction. See <c>processCommand</c> and <c>rejectCommand</c> in Redis's server.c.
/// </summary>
/// <param name="text">The error, which begins with its code.</param>
/// <param name="refuses">Gets the flags of a command and whether it is queued, and returns whether the server can refuse it so.</param>
internal sealed class RedisError(string text, Func<CommandTraits, bool, bool> refuses) : ServerError(text.Split(' ')[0])
{
    public override string ServerKind => "Redis";

    /// <summary>Whether a script gets the error only at one of its commands, and not before it runs. Default: no.</summary>
    public bool IsRaisedInScripts { get; init; }

    public override bool BelongsTo(IWireProtocol? protocol) => protocol is RedisProtocol;

    public override Task PrepareAsync(
        IWireProtocol protocol, Uri endpoint, IReadOnlyDictionary<string, string> access, CancellationToken cancellationToken)
    {
        var address = new RedisAddress(endpoint, access.GetValueOrDefault("user"), access.GetValueOrDefault("password"));
        return ((RedisProtocol)protocol).Commands.LoadAsync(address, cancellationToken);
    }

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

        var commands = ((RedisReader)site.Reader).Protocol.Commands;
        var isRefused = request.Command == "EXEC"
            ? request.QueuedCommands.Any(command => refuses(commands.Find(command), false))
            : refuses(ScriptTrial.FindDeclaredTraits(site) ?? commands.Find(request.Command, request.Argument), request.IsQueued);
        return isRefused ? null : $"Redis never responds to it with {this}";
    }

    public override ErrorInjection Inject(ErrorSite site)
    {
        var request = (RedisRequest)site.Request;
        if (request.Command == "EXEC")
        {
            return new ReplyInjection($"EXECABORT Transaction discarded because of: {text}", new Command("DISCARD"));
        }

        if (!request.HasResponse)
        {
            // Among the messages of a subscriber, the reply to a substitute could not be recognized.
            return ErrorInjection.CreateImmediate(substitute: default, ReplyInjection.ComposeError(text), endsConnection: false);
        }

        if (IsRaisedInScripts && CommandKinds.IsScript(request.Command))
        {
            var withoutFlags = new CommandTraits(request.Command, Writes: false, NeedsMemory: false, RunsWhileLoading: false);
            if (request.IsQueued && !refuses(withoutFlags, true))
            {
                throw new NotSupportedException($"within MULTI, a script gets {this} only while EXEC runs the other commands");
            }

            if (!request.IsQueued && ScriptTrial.TryCreate(site, text, command => refuses(command, false)) is { } trial)
            {
                return trial;
            }
        }

        return new ReplyInjection(text, new Command(ReplyInjection.Marker));
    }
}
