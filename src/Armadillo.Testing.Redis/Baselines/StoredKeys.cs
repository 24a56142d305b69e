using System.Text;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Redis.Existing;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Baselines;

/// <summary>The keys of all databases, in the memory of the test process, as DUMP serializes them.</summary>
internal sealed class StoredKeys
{
    /// <summary>A script, because nothing else runs meanwhile.</summary>
    /// <remarks>The first byte of a dump is its type. Those of hashes with fields that expire came after the type 21.</remarks>
    private const string DumpScript = """
        local keys = {}
        for _, database in ipairs(ARGV) do
            redis.call('SELECT', database)
            for _, key in ipairs(redis.call('KEYS', '*')) do
                local dump, kind, fields = redis.call('DUMP', key), redis.call('TYPE', key).ok, {}
                if kind == 'hash' and string.byte(dump) > 21 then
                    for i, field in ipairs(redis.call('HKEYS', key)) do
                        fields[i] = { field, redis.call('HGET', key, field), redis.call('HPTTL', key, 'FIELDS', 1, field)[1] }
                    end
                end
                keys[#keys + 1] = { database, key, redis.call('PTTL', key), dump, kind, fields }
            end
        end
        return keys
        """;

    private const string DeleteScript = "for _, key in ipairs(redis.call('KEYS', '*')) do redis.call('DEL', key) end";

    /// <summary>Fewer keys are all written again, which takes a few milliseconds and no lasting connection.</summary>
    private const int MinTrackedKeys = 1000;

    /// <summary>What an application keeps writing is left to the next reset, for which the tracker has it.</summary>
    private const int MaxPasses = 3;

    private readonly List<Key> _keys;
    private readonly ILookup<string, Key> _keysByName;

    /// <summary>The keys that change without a message: their time to live runs out, or consumers read and acknowledge entries.</summary>
    private readonly List<byte[]> _untrackedNames;
    private readonly List<string> _keyCounts;
    private readonly ResetExclusions _exclusions;
    private readonly WriteTracker _writes;

    /// <summary>The setting <c>save</c>. Null without CONFIG or FLUSHALL, which settings for production often remove.</summary>
    private readonly string? _savePoints;

    /// <summary>What the server's counters showed when it last had exactly these keys; null when that is not known.</summary>
    private string? _counters;

    private StoredKeys(IEnumerable<Key> keys, string? savePoints, RedisServer server)
    {
        _savePoints = savePoints;
        _exclusions = server.Exclusions;
        _writes = server.Writes;
        _keys = [.. keys.Where(key => IsReset(key.Name))];
        _keysByName = _keys.ToLookup(key => Convert.ToBase64String(key.Name));
        _untrackedNames = [.. _keys.Where(key => key.Expires || key.Type == "stream").Select(key => key.Name)];
        _keyCounts = [.. _keys.CountBy(key => key.Database).Select(pair => FormattableString.Invariant($"{pair.Key}:keys={pair.Value}"))];
    }

    public bool HaveTimeToLive => _keys.Exists(key => key.Expires);

    public static async Task<StoredKeys> ReadAsync(
        RedisConnection connection, ServerInfo info, RedisServer server, CancellationToken cancellationToken)
    {
        var command = new Command(["EVAL", DumpScript, 0, .. info.Databases.Select(database => (object)database.Number)]);
        var keys = (await connection.ExecuteAsync(command, cancellationToken).ConfigureAwait(false)).Items!.Select(key => key.Items!)
            .Select(parts => new Key(parts[0].Number, parts[1].Bytes!, parts[2].Number, parts[3].Bytes!, parts[4].Text!)
            {
                Fields = [.. from reply in parts[5].Items!
                             let values = reply.Items!
                             where values[1].Bytes is not null
                             select new Field(values[0].Bytes!, values[1].Bytes!, values[2].Number)],
            });
        Command[] questions = [new("COMMAND", "INFO", "flushall"), new("CONFIG", "GET", "save")];
        var replies = await connection.SendAsync(questions, cancellationToken).ConfigureAwait(false);
        var savePoints = replies is [{ Items: [{ Items: not null }] }, { Items: [_, var value] }] ? value.Text : null;
        var stored = new StoredKeys(keys, savePoints, server);
        if (stored._keys.Count >= MinTrackedKeys)
        {
            stored._counters = GetCounters(info);
            await stored.BeginTrackingAsync(connection, cancellationToken).ConfigureAwait(false);
        }

        return stored;
    }

    /// <summary>Whether a restore deletes all keys on replicas too, and not only those that the server has.</summary>
    public bool FlushesAll(bool keepsIndexes) => _savePoints is not null && !keepsIndexes && _exclusions.IsEmpty;

    /// <summary>Returns the keys that may differ from the baseline; null when unknown.</summary>
    public async Task<IEnumerable<byte[]>?> FindWrittenAsync(CancellationToken cancellationToken) =>
        (await _writes.PeekAsync(this, cancellationToken).ConfigureAwait(false))?.Concat(_untrackedNames);

    /// <summary>Makes the next restore replace the keys even if the server has not changed any.</summary>
    public void Invalidate()
    {
        _counters = null;
        _writes.Dispose();
    }

    /// <summary>Restores the keys in one transaction, so that no client sees a key missing, and blocked ones go on waiting.</summary>
    /// <param name="connection">The server.</param>
    /// <param name="info">Its current state.</param>
    /// <param name="keepsIndexes">Whether there are search indexes, which FLUSHALL would drop.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>What the time was spent on; null for nothing that grows with the baseline.</returns>
    public async Task<string?> RestoreAsync(
        RedisConnection connection, ServerInfo info, bool keepsIndexes, CancellationToken cancellationToken)
    {
        try
        {
            if (await TryRestoreWrittenKeysAsync(cancellationToken).ConfigureAwait(false))
            {
                return _untrackedNames.Count < MinTrackedKeys ? null : "the streams and the keys that expire were written again";
            }

            // Keys that expire get their whole time to live again.
            if (GetCounters(info) == _counters && !HaveTimeToLive)
            {
                return null;
            }

            await RestoreAllKeysAsync(connection, info, keepsIndexes, cancellationToken).ConfigureAwait(false);
            return "all keys were written again";
        }
        catch
        {
            // The names that were taken from the tracker are lost.
            Invalidate();
            throw;
        }
    }

    private static async Task<ServerInfo> ReplaceAsync(
        RedisConnection connection, IEnumerable<Command> deletions, IEnumerable<Key> keys, CancellationToken cancellationToken)
    {
        List<Command> commands = [new("MULTI"), .. deletions];
        foreach (var database in keys.GroupBy(key => key.Database))
        {
            commands.Add(new Command("SELECT", database.Key));
            commands.AddRange(database.SelectMany(ListRestoreCommands));
        }

        commands.AddRange([ServerInfo.Request, new Command("EXEC")]);
        var replies = new Reply(Items: await connection.SendAsync(commands, cancellationToken).ConfigureAwait(false)).EnsureSuccess();
        return new ServerInfo(replies.Items![^1].Items![^1]);
    }

    private static IEnumerable<Command> ListRestoreCommands(Key key)
    {
        if (key.Fields.Count == 0)
        {
            yield return new Command("RESTORE", key.Name, key.TimeToLive < 0 ? 0 : Math.Max(key.TimeToLive, 1), key.Value, "REPLACE");
            yield break;
        }

        // A dump has the time at which a field expires, and not its time to live.
        yield return new Command("DEL", key.Name);
        foreach (var field in key.Fields)
        {
            yield return new Command("HSET", key.Name, field.Name, field.Value);
            if (field.TimeToLive >= 0)
            {
                yield return new Command("HPEXPIRE", key.Name, Math.Max(field.TimeToLive, 1), "FIELDS", 1, field.Name);
            }
        }

        if (key.TimeToLive >= 0)
        {
            yield return new Command("PEXPIRE", key.Name, Math.Max(key.TimeToLive, 1));
        }
    }

    private async Task RestoreAllKeysAsync(
        RedisConnection connection, ServerInfo info, bool keepsIndexes, CancellationToken cancellationToken)
    {
        _counters = null;
        var deletions = await ListDeletionsAsync(connection, info, keepsIndexes, cancellationToken).ConfigureAwait(false);
        var restored = await ReplaceAsync(connection, deletions, _keys, cancellationToken).ConfigureAwait(false);
        _counters = GetCounters(restored);
        await BeginTrackingAsync(connection, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Tracks the writes to a large baseline from now on, unless there has been one since the counters were read.</summary>
    private async Task BeginTrackingAsync(RedisConnection connection, CancellationToken cancellationToken)
    {
        if (_keys.Count < MinTrackedKeys)
        {
            return;
        }

        await _writes.BeginAsync(this, cancellationToken).ConfigureAwait(false);
        if (GetCounters(await ServerInfo.ReadAsync(connection, cancellationToken).ConfigureAwait(false)) != _counters)
        {
            Invalidate();
        }
    }

    /// <returns>False when all keys must be restored, because the written ones are not known.</returns>
    private async Task<bool> TryRestoreWrittenKeysAsync(CancellationToken cancellationToken)
    {
        if (_writes.FindConnection(this) is not { } connection)
        {
            return false;
        }

        _counters = null;
        for (var pass = 1; pass <= MaxPasses; pass++)
        {
            if (await _writes.TakeAsync(this, cancellationToken).ConfigureAwait(false) is not var (written, info))
            {
                return false;
            }

            var names = written.Where(IsReset).Concat(pass == 1 ? _untrackedNames : []).DistinctBy(Convert.ToBase64String).ToList();
            if (names.Count == 0)
            {
                // Excluded keys are counted too, so with them the counts prove nothing.
                return !_exclusions.IsEmpty || info.KeyCounts.SequenceEqual(_keyCounts);
            }

            // The messages do not name the database.
            var deletions = info.Databases.SelectMany(database =>
                names.Chunk(1000).Select(chunk => new Command(["DEL", .. chunk])).Prepend(new Command("SELECT", database.Number)));
            var keys = names.SelectMany(name => _keysByName[Convert.ToBase64String(name)]);
            await ReplaceAsync(connection, deletions, keys, cancellationToken).ConfigureAwait(false);
        }

        return true;
    }

    private bool IsReset(byte[] key) => _exclusions.IsEmpty || !_exclusions.Contains(Encoding.UTF8.GetString(key));

    private async Task<List<Command>> ListDeletionsAsync(
        RedisConnection connection, ServerInfo info, bool keepsIndexes, CancellationToken cancellationToken)
    {
        if (FlushesAll(keepsIndexes))
        {
            // With save points, it would replace the snapshot of the baseline, and wait for the disk.
            return [new("CONFIG", "SET", "save", ""), new("FLUSHALL"), new("CONFIG", "SET", "save", _savePoints!)];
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
    /// <param name="Type">What TYPE returns.</param>
    private sealed record Key(long Database, byte[] Name, long TimeToLive, byte[] Value, string Type)
    {
        /// <summary>All fields of a hash in which some expire; otherwise empty.</summary>
        public List<Field> Fields { get; init; } = [];

        public bool Expires => TimeToLive >= 0 || Fields.Count > 0;
    }

    private sealed record Field(byte[] Name, byte[] Value, long TimeToLive);
}
