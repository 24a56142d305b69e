using System.Text;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Redis.Existing;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Baselines;

/// <summary>The keys of all databases, in the memory of the test process, as DUMP serializes them.</summary>
internal sealed class StoredKeys
{
    /// <summary>A script, because nothing else runs meanwhile.</summary>
    private const string DumpScript = """
        local keys = {}
        for _, database in ipairs(ARGV) do
            redis.call('SELECT', database)
            for _, key in ipairs(redis.call('KEYS', '*')) do
                keys[#keys + 1] = { database, key, redis.call('PTTL', key), redis.call('DUMP', key) }
            end
        end
        return keys
        """;

    private const string DeleteScript = "for _, key in ipairs(redis.call('KEYS', '*')) do redis.call('DEL', key) end";

    private readonly List<Key> _keys;
    private readonly ResetExclusions _exclusions;

    /// <summary>Settings for production often remove it with <c>rename-command</c>.</summary>
    private readonly bool _hasFlushAll;

    /// <summary>What the server's counters showed when it last had exactly these keys; null when that is not known.</summary>
    private string? _counters;

    private StoredKeys(IEnumerable<Key> keys, bool hasFlushAll, ResetExclusions exclusions)
    {
        _hasFlushAll = hasFlushAll;
        _exclusions = exclusions;
        _keys = [.. keys.Where(key => IsReset(key.Name))];
    }

    public static async Task<StoredKeys> ReadAsync(
        RedisConnection connection, ServerInfo info, ResetExclusions exclusions, CancellationToken cancellationToken)
    {
        var command = new Command(["EVAL", DumpScript, 0, .. info.Databases.Select(database => (object)database.Number)]);
        var keys = (await connection.ExecuteAsync(command, cancellationToken).ConfigureAwait(false)).Items!.Select(key => key.Items!)
            .Select(parts => new Key(parts[0].Number, parts[1].Bytes!, parts[2].Number, parts[3].Bytes!));
        var flushAll = await connection.SendAsync([new Command("COMMAND", "INFO", "flushall")], cancellationToken).ConfigureAwait(false);
        return new StoredKeys(keys, hasFlushAll: flushAll[0].Items is [{ Items: not null }], exclusions);
    }

    /// <summary>Whether a restore deletes all keys on replicas too, and not only those that the server has.</summary>
    public bool FlushesAll(bool keepsIndexes) => _hasFlushAll && !keepsIndexes && _exclusions.IsEmpty;

    /// <summary>Makes the next restore replace the keys even if the server has not changed any.</summary>
    public void Invalidate() => _counters = null;

    /// <summary>Replaces all keys in one transaction, so that no client sees a key missing, and blocked ones go on waiting.</summary>
    /// <param name="connection">The server.</param>
    /// <param name="info">Its current state.</param>
    /// <param name="keepsIndexes">Whether there are search indexes, which FLUSHALL would drop.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task RestoreAsync(RedisConnection connection, ServerInfo info, bool keepsIndexes, CancellationToken cancellationToken)
    {
        // Keys that expire get their whole time to live again.
        if (GetCounters(info) == _counters && !_keys.Exists(key => key.TimeToLive >= 0))
        {
            return;
        }

        _counters = null;
        var deletions = await ListDeletionsAsync(connection, info, keepsIndexes, cancellationToken).ConfigureAwait(false);
        List<Command> commands = [new("MULTI"), .. deletions];
        foreach (var database in _keys.GroupBy(key => key.Database))
        {
            commands.Add(new Command("SELECT", database.Key));
            commands.AddRange(database.Select(key =>
                new Command("RESTORE", key.Name, key.TimeToLive < 0 ? 0 : Math.Max(key.TimeToLive, 1), key.Value, "REPLACE")));
        }

        commands.AddRange([ServerInfo.Request, new Command("EXEC")]);
        var replies = new Reply(Items: await connection.SendAsync(commands, cancellationToken).ConfigureAwait(false)).EnsureSuccess();
        _counters = GetCounters(new ServerInfo(replies.Items![^1].Items![^1]));
    }

    private bool IsReset(byte[] key) => _exclusions.IsEmpty || !_exclusions.Contains(Encoding.UTF8.GetString(key));

    private async Task<List<Command>> ListDeletionsAsync(
        RedisConnection connection, ServerInfo info, bool keepsIndexes, CancellationToken cancellationToken)
    {
        if (FlushesAll(keepsIndexes))
        {
            return [new Command("FLUSHALL")];
        }

        var commands = new List<Command>();
        foreach (var (number, _) in info.Databases)
        {
            commands.Add(new Command("SELECT", number));
            if (_exclusions.IsEmpty)
            {
                commands.Add(new Command("EVAL", DeleteScript, 0));
                continue;
            }

            await connection.ExecuteAsync(new Command("SELECT", number), cancellationToken).ConfigureAwait(false);
            var keys = await ClaimedDatabase.ListKeysAsync(connection, cancellationToken).ConfigureAwait(false);
            commands.AddRange(keys.Where(IsReset).Chunk(1000).Select(chunk => new Command(["DEL", .. chunk])));
        }

        return commands;
    }

    /// <summary>Redis counts every change of a key. The other values show what that counter misses, and what sets it back.</summary>
    public static string GetCounters(ServerInfo info) => string.Join(' ', [
        info["rdb_changes_since_last_save"],
        info["run_id"],
        info["evicted_keys"],
        info["rdb_last_save_time"],
        info["rdb_bgsave_in_progress"],
        info.GetCalls("save"),
        info.GetCalls("bgsave"),
        info.GetCalls("flushall"),

        // Commands of streams change consumer groups uncounted: in Redis 8, reading a pending entry again adds to its deliveries.
        .. info.CalledCommands.Where(name => name.StartsWith('x')).Order(StringComparer.Ordinal).Select(info.GetCalls),
        .. info.KeyCounts,
    ]);

    /// <param name="Database">The number of its database.</param>
    /// <param name="Name">Its name.</param>
    /// <param name="TimeToLive">Milliseconds until it expires; negative for never.</param>
    /// <param name="Value">What DUMP returns.</param>
    private sealed record Key(long Database, byte[] Name, long TimeToLive, byte[] Value);
}
