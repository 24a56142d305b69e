using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Redis.Wire;

namespace Armadillo.Testing.RequestFailures;

/// <summary>The errors with which a failure point can make Redis refuse a command.</summary>
/// <remarks>
/// The command does not run. An error within <c>MULTI</c> makes the <c>EXEC</c> fail, and one at the <c>EXEC</c> discards the transaction,
/// so none of its commands runs. A script is taken to write.
/// </remarks>
/// <example><c>SetAsync(Requests.Writing("cart:*"), RedisErrors.ReadOnly)</c></example>
public static class RedisErrors
{
    /// <summary><c>READONLY</c>, as from a server that has become a replica. Only writes get it.</summary>
    public static Fail ReadOnly { get; } = Fail.With(
        new RedisError("READONLY You can't write against a read only replica.", static (command, _) => CommandKinds.ChangesData(command))
        {
            IsRaisedInScripts = true,
        });

    /// <summary><c>OOM</c>, as above <c>maxmemory</c>. Writes that need memory get it, and any command within <c>MULTI</c>.</summary>
    public static Fail OutOfMemory { get; } = Fail.With(new RedisError(
        "OOM command not allowed when used memory > 'maxmemory'.",
        static (command, isQueued) => isQueued || CommandKinds.NeedsMemory(command)));

    /// <summary><c>LOADING</c>, as from a server that has just started. Any command that uses keys gets it.</summary>
    public static Fail Loading { get; } = Fail.With(new RedisError(
        "LOADING Redis is loading the dataset in memory",
        static (command, _) => command is not ("PUBLISH" or "SPUBLISH" or "PUBSUB" or "WATCH")));

    /// <summary>Any error with which the server refuses a command before it runs.</summary>
    /// <param name="error">The error with its code, on one line, for example <c>NOREPLICAS Not enough good replicas to write.</c></param>
    public static Fail Error(string error)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(error);
        if (error.AsSpan().ContainsAny('\r', '\n'))
        {
            throw new ArgumentException("An error of Redis has one line.", nameof(error));
        }

        return Fail.With(new RedisError(error.TrimStart('-'), static (_, _) => true));
    }
}
