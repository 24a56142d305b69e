using System.Globalization;
using Armadillo.Testing.Idle;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Idle;

/// <summary>
/// Watches the server's counter of changes. Only when that has moved does it look at the keys, to find out whether that was work or a
/// heartbeat.
/// </summary>
internal sealed class RedisProbe(RedisServer server) : ActivityProbe
{
    /// <summary>Returns each key with its number of elements, a digest of its value, and the stream entries that lack an XACK.</summary>
    private const string KeyScript = """
        local lengths = { list = 'LLEN', set = 'SCARD', zset = 'ZCARD', hash = 'HLEN', stream = 'XLEN' }
        local keys = {}
        for _, key in ipairs(redis.call('KEYS', '*')) do
            local kind = redis.call('TYPE', key).ok
            local pending = 0
            for _, group in ipairs(kind == 'stream' and redis.call('XINFO', 'GROUPS', key) or {}) do
                pending = pending + group[6]
            end
            local length = lengths[kind] and redis.call(lengths[kind], key) or 1
            keys[#keys + 1] = { key, length, redis.sha1hex(redis.call('DUMP', key) or ''), pending }
        end
        return keys
        """;

    private readonly HashSet<(int Database, string Name)> _changedKeys = [];
    private Dictionary<(int Database, string Name), Key>? _keys;
    private string? _changeCount;
    private RedisConnection? _connection;

    public override async Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        try
        {
            _connection ??= await RedisConnection.OpenAsync(server.Instance, cancellationToken).ConfigureAwait(false);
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
        return ValueTask.CompletedTask;
    }

    private async Task ReadAsync(RedisConnection connection, ActivitySample sample, CancellationToken cancellationToken)
    {
        if (server.Lease is { } lease)
        {
            // The counters of an existing server also count the work of others.
            await ReadKeysAsync(connection, [lease.Database.Number], cancellationToken).ConfigureAwait(false);
        }
        else
        {
            var info = await ServerInfo.ReadAsync(connection, cancellationToken).ConfigureAwait(false);
            var changeCount = info["rdb_changes_since_last_save"] ?? "";
            sample.HasClients = info["connected_clients"] != "1";
            sample.AddWrites("the connections", info["connected_clients"] ?? "");
            sample.AddWrites("the counter of writes", changeCount);
            if (changeCount != _changeCount && (sample.HasClients || _changeCount is not null))
            {
                await ReadKeysAsync(connection, info.Databases.Select(database => database.Number), cancellationToken)
                    .ConfigureAwait(false);
            }

            _changeCount = changeCount;
        }

        sample.AddProgress("the set of written keys", _changedKeys.Count.ToString(CultureInfo.InvariantCulture));
        foreach (var id in _changedKeys)
        {
            var key = _keys?.GetValueOrDefault(id);
            sample.AddProgress($"the length of key {id.Name}{DescribeDatabase(id.Database)}", key?.Length ?? "0");
            sample.AddWrites($"the value of key {id.Name}{DescribeDatabase(id.Database)}", key?.Digest ?? "");
        }

        foreach (var (id, _) in _keys?.Where(key => key.Value.HasPendingEntries) ?? [])
        {
            sample.AddPending($"stream {id.Name}{DescribeDatabase(id.Database)} has entries that are not acknowledged");
        }
    }

    private static string DescribeDatabase(int number) =>
        number == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $" in database {number}");

    private async Task ReadKeysAsync(RedisConnection connection, IEnumerable<int> databases, CancellationToken cancellationToken)
    {
        var keys = new Dictionary<(int Database, string Name), Key>();
        foreach (var database in databases)
        {
            await connection.ExecuteAsync(new Command("SELECT", database), cancellationToken).ConfigureAwait(false);
            var reply = await connection.ExecuteAsync(new Command("EVAL", KeyScript, 0), cancellationToken).ConfigureAwait(false);
            foreach (var parts in reply.Items!.Select(item => item.Items!).Where(parts => !server.Exclusions.Contains(parts[0].Text!)))
            {
                keys[(database, parts[0].Text!)] = new Key(parts[1].Text!, parts[2].Text!, parts[3].Number > 0);
            }
        }

        if (_keys is { } before)
        {
            _changedKeys.UnionWith(keys.Keys.Union(before.Keys).Where(id => keys.GetValueOrDefault(id) != before.GetValueOrDefault(id)));
        }

        _keys = keys;
    }

    private sealed record Key(string Length, string Digest, bool HasPendingEntries);
}
