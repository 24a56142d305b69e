using Armadillo.Testing.FailurePoints;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb;

/// <summary>The actions of the failure point <c>failCommand</c>, for <see cref="MongoDbServer.FailCommandAsync"/>.</summary>
public static class CommandFailure
{
    private const int DuplicateKey = 11000;

    /// <summary>Responds with an error instead of running the command.</summary>
    /// <param name="code">
    /// The error code, for example 91 for a shutdown. Some codes need <c>errorExtraInfo</c>, without which the server aborts; pass such
    /// data to <see cref="Fail.Enable"/>. With 11000, the whole command fails, so the driver throws no <c>MongoWriteException</c>. For a
    /// duplicate key, use <see cref="RequestFailures.MongoDbErrors.DuplicateKey"/> instead.
    /// </param>
    /// <param name="commands">Names of commands, for example <c>insert</c>.</param>
    public static Fail Error(int code, params IReadOnlyList<string> commands) => Create(commands, new()
    {
        { "errorCode", code },
        { "errorExtraInfo", BsonDocument.Parse("{ keyPattern: { _id: 1 }, keyValue: { _id: null } }"), code == DuplicateKey },
    });

    /// <summary>Closes the connection instead of running the command.</summary>
    /// <param name="commands">Names of commands, for example <c>insert</c>.</param>
    public static Fail CloseConnection(params IReadOnlyList<string> commands) => Create(commands, new("closeConnection", true));

    /// <summary>Runs the command after a delay.</summary>
    /// <param name="duration">The delay.</param>
    /// <param name="commands">Names of commands, for example <c>find</c>.</param>
    public static Fail Delay(TimeSpan duration, params IReadOnlyList<string> commands)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(duration, TimeSpan.Zero);
        return Create(commands, new() { { "blockConnection", true }, { "blockTimeMS", (long)Math.Ceiling(duration.TotalMilliseconds) } });
    }

    private static Fail Create(IReadOnlyList<string> commands, BsonDocument data)
    {
        ArgumentNullException.ThrowIfNull(commands);
        ArgumentOutOfRangeException.ThrowIfZero(commands.Count);
        return Fail.Enable(data.Add("failCommands", new BsonArray(commands)).ToString());
    }
}
