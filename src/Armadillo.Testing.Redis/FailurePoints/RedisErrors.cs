using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Redis.Wire;

namespace Armadillo.Testing.RequestFailures;

/// <summary>The errors with which a failure point can make Redis refuse a command.</summary>
/// <remarks>
/// The command does not run. An error within <c>MULTI</c> makes the <c>EXEC</c> fail, and one at the <c>EXEC</c> discards the transaction,
/// so none of its commands runs. The server's own flags decide which commands get a named error, also within a script.
/// <para>
/// These get an error although the server might allow them: <c>FCALL</c>; a script that uses <c>pcall</c>, or whose text has not passed the
/// proxy; any script if the server refuses <c>COMMAND</c>. The library cannot reproduce <c>ReadOnly</c> or <c>SaveFailed</c> for a script
/// within <c>MULTI</c>, so it forwards the request unchanged, and fails the test. After <c>READONLY</c>, StackExchange.Redis refuses writes
/// by itself until it has checked the role of the server again.
/// </para>
/// <para>
/// With <c>Requests.Any</c>, Redis's <c>Loading</c> and <c>SaveFailed</c> also refuse pings, as a real server does, so a health check
/// fails. The same holds for a <c>RedisErrors.Error</c> with the code <c>BUSY</c>, <c>LOADING</c>, <c>MASTERDOWN</c> or <c>MISCONF</c>. Set
/// the points for logins, pings and subscriptions on the server's instance, because they name no database.
/// </para>
/// </remarks>
/// <example><c>SetAsync(Requests.Writing("cart:*"), RedisErrors.ReadOnly)</c></example>
public static class RedisErrors
{
    private const string SaveFailure = "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. "
        + "Commands that may modify the data set are disabled, because this instance is configured to report errors during writes if RDB "
        + "snapshotting fails (stop-writes-on-bgsave-error option). Please check the Redis logs for details about the RDB error.";

    /// <summary><c>READONLY</c>, as from a server that has become a replica. Only writes get it.</summary>
    public static Fail ReadOnly { get; } = Fail.With(
        new RedisError("READONLY You can't write against a read only replica.", static (command, _) => command.Writes)
        {
            IsRaisedInScripts = true,
        });

    /// <summary><c>OOM</c>, as above <c>maxmemory</c>. Writes that need memory get it, and any command within <c>MULTI</c>.</summary>
    public static Fail OutOfMemory { get; } = Fail.With(
        new RedisError(
            "OOM command not allowed when used memory > 'maxmemory'.", static (command, isQueued) => isQueued || command.NeedsMemory)
        {
            IsRaisedInScripts = true,
        });

    /// <summary><c>LOADING</c>, as from a server that has just started. Any command that uses keys gets it, and so does a ping.</summary>
    /// <remarks>With a mode such as <c>Once()</c>, only <see cref="Requests.Ping"/> selects pings, so no heartbeat uses it up.</remarks>
    public static Fail Loading { get; } = Fail.With(
        new RedisError("LOADING Redis is loading the dataset in memory", static (command, _) => !command.RunsWhileLoading)
        {
            RefusedRoles = StatementRoles.Ping,
        });

    /// <summary><c>MISCONF</c>, as from a server that could not save a snapshot. Writes and pings get it.</summary>
    /// <inheritdoc cref="Loading" path="/remarks"/>
    public static Fail SaveFailed { get; } = Fail.With(
        new RedisError(SaveFailure, static (command, _) => command.Writes || command.Name == "PING")
        {
            IsRaisedInScripts = true,
            RefusedRoles = StatementRoles.Ping,
        });

    /// <summary>Refuses a <see cref="Requests.Login"/>, as above <c>maxclients</c>. Set it on the server's instance.</summary>
    public static Fail TooManyConnections { get; } = Fail.With(RedisLoginError.TooManyConnections);

    /// <summary><c>WRONGPASS</c> at a <see cref="Requests.Login"/>, and then <c>NOAUTH</c>. Set it on the server's instance.</summary>
    public static Fail WrongPassword { get; } = Fail.With(RedisLoginError.WrongPassword);

    /// <summary>Any error with which the server refuses a command before it runs.</summary>
    /// <param name="error">The error with its code, on one line, for example <c>NOREPLICAS Not enough good replicas to write.</c></param>
    public static Fail Error(string error)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(error);
        if (error.AsSpan().ContainsAny('\r', '\n'))
        {
            throw new ArgumentException("An error of Redis has one line.", nameof(error));
        }

        var text = error.TrimStart('-');
        var failsPings = text.Split(' ')[0] is "LOADING" or "MISCONF" or "BUSY" or "MASTERDOWN";
        var roles = failsPings ? StatementRoles.Ping : StatementRoles.None;
        return Fail.With(new RedisError(text, static (_, _) => true) { RefusedRoles = roles });
    }
}
