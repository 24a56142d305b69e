using System.Globalization;
using System.Text;
using Armadillo.Testing.Idle;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Idle;

/// <summary>
/// Watches the keys that are written, and the entries of streams that lack an XACK. On an existing server, whose messages and counters
/// also show the work of others, it compares the keys of its own database instead.
/// </summary>
internal sealed class RedisProbe(RedisServer server) : ActivityProbe
{
    /// <summary>
    /// Returns each key that exists with its number of elements, its oldest pending entries, a digest if ARGV[1] asks for one, and -1
    /// unless it expires.
    /// </summary>
    private const string KeyScript = """
        local lengths = { list = 'LLEN', set = 'SCARD', zset = 'ZCARD', hash = 'HLEN', stream = 'XLEN' }
        local keys = {}
        for _, key in ipairs(ARGV[1] == 'all' and redis.call('KEYS', '*') or KEYS) do
            local kind = redis.call('TYPE', key).ok
            local pending = {}
            for _, group in ipairs(kind == 'stream' and redis.call('XINFO', 'GROUPS', key) or {}) do
                if group[6] > 0 then
                    pending[#pending + 1] = group[6] .. ' since ' .. redis.call('XPENDING', key, group[2])[2]
                end
            end
            if kind ~= 'none' then
                local length = lengths[kind] and redis.call(lengths[kind], key) or 1
                local digest = ARGV[1] == 'all' and redis.sha1hex(redis.call('DUMP', key) or '') or ''
                keys[#keys + 1] = { key, kind, length, table.concat(pending, ', '), digest, math.min(0, redis.call('PTTL', key)) }
            end
        end
        return keys
        """;

    private const int KeysPerScan = 10_000;

    /// <summary>The length of each key that was written during the wait.</summary>
    private readonly Dictionary<string, long> _lengths = [];

    /// <summary>The same for the keys that do not expire. Others are no seed, however many a heartbeat leaves.</summary>
    private readonly Dictionary<string, long> _lastingLengths = [];
    private List<Key>? _keys;
    private RedisConnection? _connection;
    private KeyChanges? _changes;

    public override async Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        try
        {
            _connection ??= await ConnectAsync(cancellationToken).ConfigureAwait(false);
            await ReadAsync(_connection, sample, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await CloseAsync().ConfigureAwait(false);
            throw;
        }
    }

    protected override ValueTask CloseAsync()
    {
        Interlocked.Exchange(ref _connection, null)?.Dispose();
        Interlocked.Exchange(ref _changes, null)?.Dispose();
        _keys = null;
        return ValueTask.CompletedTask;
    }

    private static async Task<List<byte[]>> FindStreamsAsync(
        RedisConnection connection, List<int> databases, CancellationToken cancellationToken)
    {
        var names = new List<byte[]>();
        foreach (var database in databases)
        {
            await connection.ExecuteAsync(new Command("SELECT", database), cancellationToken).ConfigureAwait(false);
            var cursor = "0";
            do
            {
                var command = new Command("SCAN", cursor, "COUNT", KeysPerScan, "TYPE", "stream");
                var page = (await connection.ExecuteAsync(command, cancellationToken).ConfigureAwait(false)).Items!;
                cursor = page[0].Text!;
                names.AddRange(page[1].Items!.Select(name => name.Bytes!));
            }
            while (cursor != "0");
        }

        return names;
    }

    private async Task<RedisConnection> ConnectAsync(CancellationToken cancellationToken)
    {
        var connection = _connection = await server.OpenForReadingAsync(cancellationToken).ConfigureAwait(false);
        _changes = server.Lease is null ? await KeyChanges.TryStartAsync(server.Instance, cancellationToken).ConfigureAwait(false) : null;
        if (_changes is not null
            && await connection.SendAsync([_changes.TrackingCommand], cancellationToken).ConfigureAwait(false) is [{ Error: not null }])
        {
            Interlocked.Exchange(ref _changes, null)?.Dispose();
        }

        return connection;
    }

    private async Task ReadAsync(RedisConnection connection, ActivitySample sample, CancellationToken cancellationToken)
    {
        var databases = await ReadServerAsync(connection, sample, cancellationToken).ConfigureAwait(false);
        var written = await ReadWritesAsync(connection, databases, cancellationToken).ConfigureAwait(false);
        var keys = _keys!.ToLookup(key => key.Name);
        foreach (var name in written.Distinct().Where(name => !server.Exclusions.Contains(name)))
        {
            _lengths[name] = keys[name].Sum(key => key.Length);
            _lastingLengths[name] = keys[name].Where(key => !key.Expires).Sum(key => key.Length);
            sample.AddRecurring($"key {name} was written", name);
        }

        sample.AddProgress("the set of written keys", _lengths.Count.ToString(CultureInfo.InvariantCulture));
        var largest = _lastingLengths.Count == 0 ? default : _lastingLengths.MaxBy(key => key.Value);
        var exclusion = largest.Key is null || largest.Value > 1 ? largest.Key : RequestNames.Generalize(largest.Key);
        sample.AddSize("the number of written keys and elements", _lastingLengths.Values.Sum(), exclusion);
        foreach (var (name, length) in _lengths)
        {
            sample.AddProgress($"the length of key {name}", length.ToString(CultureInfo.InvariantCulture));
        }

        foreach (var key in _keys!.Where(key => key.PendingEntries.Length > 0 && !server.Exclusions.Contains(key.Name)))
        {
            sample.AddRecurring($"stream {key.Name} has entries that are not acknowledged ({key.PendingEntries})", key.Name);
        }
    }

    /// <returns>The databases to watch.</returns>
    private async Task<List<int>> ReadServerAsync(RedisConnection connection, ActivitySample sample, CancellationToken cancellationToken)
    {
        if (server.Lease is { } lease)
        {
            return [lease.Database.Number];
        }

        var info = await ServerInfo.ReadAsync(connection, cancellationToken).ConfigureAwait(false);
        var clientCount = info["connected_clients"] ?? "";
        var ofReset = await server.Writes.CountConnectionsAsync(connection, info, cancellationToken).ConfigureAwait(false);
        sample.HasClients = clientCount != (ofReset + (_changes is null ? 1 : 2)).ToString(CultureInfo.InvariantCulture);
        sample.AddConnections(clientCount);
        return [.. info.Databases.Select(database => database.Number)];
    }

    /// <returns>The names of the keys that have been written since the last call.</returns>
    private async Task<IEnumerable<string>> ReadWritesAsync(
        RedisConnection connection, List<int> databases, CancellationToken cancellationToken)
    {
        var before = _keys;
        if (_changes is null)
        {
            _keys = await ReadKeysAsync(connection, databases, new Command("EVAL", KeyScript, 0, "all"), cancellationToken)
                .ConfigureAwait(false);
            before ??= _keys;
            return _keys.Except(before).Concat(before.Except(_keys)).Select(key => key.Name);
        }

        // Reading and acknowledging entries sends no message, so the streams are read each time.
        var written = await _changes.TakeAsync(cancellationToken).ConfigureAwait(false);
        var streams = before?.Where(key => key.Kind == "stream").Select(key => Convert.FromHexString(key.ExactName))
            ?? await FindStreamsAsync(connection, databases, cancellationToken).ConfigureAwait(false);
        List<byte[]> names = [.. written.Concat(streams).DistinctBy(Convert.ToHexString)];
        var command = new Command(["EVAL", KeyScript, names.Count, .. names]);
        _keys = await ReadKeysAsync(connection, names.Count > 0 ? databases : [], command, cancellationToken).ConfigureAwait(false);
        return written.Select(Encoding.UTF8.GetString);
    }

    private static async Task<List<Key>> ReadKeysAsync(
        RedisConnection connection, List<int> databases, Command script, CancellationToken cancellationToken)
    {
        var keys = new List<Key>();
        foreach (var database in databases)
        {
            await connection.ExecuteAsync(new Command("SELECT", database), cancellationToken).ConfigureAwait(false);
            var reply = await connection.ExecuteAsync(script, cancellationToken).ConfigureAwait(false);
            keys.AddRange(reply.Items!.Select(item => item.Items!).Select(parts => new Key(
                parts[0].Text!, Convert.ToHexString(parts[0].Bytes!), parts[1].Text!, parts[2].Number, parts[3].Text!, parts[4].Text!)
            {
                Expires = parts[5].Number >= 0,
            }));
        }

        return keys;
    }

    /// <summary>A key. Its name need not be valid UTF-8, so the exact name is in hexadecimal digits.</summary>
    private sealed record Key(string Name, string ExactName, string Kind, long Length, string PendingEntries, string Digest)
    {
        public bool Expires { get; init; }
    }
}
