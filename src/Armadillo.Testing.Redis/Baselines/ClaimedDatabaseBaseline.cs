using System.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Redis.Existing;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Baselines;

/// <summary>The baseline on an existing server: the keys of one database. All of them are written again after each test.</summary>
internal sealed class ClaimedDatabaseBaseline(RedisServer server, ClaimedDatabase database)
    : ServerBaseline(server.Topology, server.Instance)
{
    private List<Command> _restoreCommands = [];

    public override async Task CaptureAsync(CancellationToken cancellationToken)
    {
        using var connection = await database.OpenAsync(cancellationToken).ConfigureAwait(false);
        var keys = await ClaimedDatabase.ListKeysAsync(connection, cancellationToken).ConfigureAwait(false);

        // Restoring a key of somebody else would undo their later writes.
        keys.RemoveAll(key => IsExcluded(key) || !database.Written.Contains(key));
        await database.LookForVisitorAsync(connection, cancellationToken).ConfigureAwait(false);
        var questions = keys.SelectMany(key => new Command[] { new("PTTL", key), new("DUMP", key) });
        var replies = await connection.SendAsync([new("MULTI"), .. questions, new("EXEC")], cancellationToken).ConfigureAwait(false);
        _restoreCommands =
        [
            .. from key in keys.Zip(new Reply(Items: replies).EnsureSuccess().Items![^1].Items!.Chunk(2))
               let timeToLive = key.Second[0].Number
               let value = key.Second[1].Bytes

               // It may have expired meanwhile.
               where value is not null
               select new Command("RESTORE", key.First, timeToLive < 0 ? 0 : Math.Max(timeToLive, 1), value, "REPLACE"),
        ];
    }

    public override async Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        var begin = Stopwatch.GetTimestamp();
        await RestoreAsync(cancellationToken).ConfigureAwait(false);
        NoteCost("all keys were written again", Stopwatch.GetElapsedTime(begin));
        return null;
    }

    public override async Task RestoreAsync(CancellationToken cancellationToken)
    {
        if (await database.TryReplaceKeysAsync(_restoreCommands, IsExcluded, cancellationToken).ConfigureAwait(false) is { } doubt)
        {
            throw new InvalidOperationException(doubt);
        }
    }

    /// <summary>Reads the values as a client does, because DEBUG is not for a server that others run.</summary>
    public override async Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken)
    {
        using var connection = await database.OpenAsync(cancellationToken).ConfigureAwait(false);
        var lines = new List<string>();
        var keys = await ClaimedDatabase.ListKeysAsync(connection, cancellationToken).ConfigureAwait(false);
        foreach (var key in keys.Where(key => !IsExcluded(key)))
        {
            var type = (await connection.ExecuteAsync(new Command("TYPE", key), cancellationToken).ConfigureAwait(false)).Text;
            var value = await connection.ExecuteAsync(GetReadCommand(type, key), cancellationToken).ConfigureAwait(false);

            // The order within a set or hash changes when it is restored.
            var parts = type is "set" or "hash"
                ? value.Items!.Chunk(type == "hash" ? 2 : 1).Select(part => new Reply(Items: part).Text)
                : [value.Text];
            lines.AddRange(parts.Select(part => $"{type} {new Reply(key).Text}: {part?.ReplaceLineEndings(" ")}"));
        }

        return lines;
    }

    private bool IsExcluded(byte[] key) => server.Exclusions.Contains(new Reply(key).Text!);

    private static Command GetReadCommand(string? type, byte[] key) => type switch
    {
        "string" => new("GET", key),
        "list" => new("LRANGE", key, 0, -1),
        "set" => new("SMEMBERS", key),
        "hash" => new("HGETALL", key),
        "zset" => new("ZRANGE", key, 0, -1, "WITHSCORES"),
        "stream" => new("XRANGE", key, "-", "+"),
        _ => new("DUMP", key),
    };
}
