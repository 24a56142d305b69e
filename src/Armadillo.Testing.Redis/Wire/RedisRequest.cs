using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>One command.</summary>
internal sealed class RedisRequest(RequestKind kind, string name) : ProtocolRequest(kind, name)
{
    /// <summary>Its name, in upper case.</summary>
    public required string Command { get; init; }

    /// <summary>The beginning of its first argument, which may be a subcommand or the hash of a script.</summary>
    public string? Argument { get; init; }

    /// <summary>Whether an empty reply means that it has changed nothing.</summary>
    public bool IsConditional { get; init; }

    /// <summary>For a scan, the number of elements that its reply has for each member.</summary>
    public int ScanWidth { get; init; } = 1;

    /// <summary>Whether it follows a MULTI, so that the server only queues it.</summary>
    public bool IsQueued { get; init; }

    /// <summary>For an EXEC, the names of the commands that were queued.</summary>
    public IReadOnlyCollection<string> QueuedCommands { get; init; } = [];
}
