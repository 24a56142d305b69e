using System.Globalization;
using System.Text.Json.Nodes;
using Armadillo.Testing.Records;
using Armadillo.Testing.Redis.Protocol;
using Armadillo.Testing.Redis.Wire;

namespace Armadillo.Testing.Redis.Records;

/// <summary>Reads each key as a record. The keys with the same part before the first colon are one table.</summary>
internal sealed class RedisRecords(RedisServer server) : RecordReader
{
    private const int ScanCount = 1000;

    /// <summary>The end of the year 9999.</summary>
    private const long MaxUnixMilliseconds = 253_402_300_799_999;

    public override int HighestLimit => int.MaxValue;

    private int? OnlyDatabase => server.Lease?.Database.Number;

    public override ConnectCommand GetConnectCommand()
    {
        var endpoint = server.Instance.Endpoint!;
        var access = server.Instance.Access;
        string[] user = access.TryGetValue("user", out var name) ? ["--user", name] : [];
        return new ConnectCommand("redis-cli", ["-h", endpoint.IdnHost, "-p", $"{endpoint.Port}", "-n", $"{OnlyDatabase ?? 0}", .. user])
        {
            Password = ("REDISCLI_AUTH", access.GetValueOrDefault("password")),
        };
    }

    public override async Task ReadAsync(RecordSet records, CancellationToken cancellationToken)
    {
        using var connection = await server.OpenForReadingAsync(cancellationToken).ConfigureAwait(false);
        List<int> databases = OnlyDatabase is { } number
            ? [number]
            : [.. (await ServerInfo.ReadAsync(connection, cancellationToken).ConfigureAwait(false)).Databases.Select(
                entry => entry.Number)];
        foreach (var database in databases)
        {
            await connection.ExecuteAsync(new Command("SELECT", database), cancellationToken).ConfigureAwait(false);
            var (cursor, seen, counts) = ("0", new HashSet<string>(), new Dictionary<string, int>());
            do
            {
                var page = (await connection.ExecuteAsync(new Command("SCAN", cursor, "COUNT", ScanCount), cancellationToken)
                    .ConfigureAwait(false)).Items!;
                cursor = page[0].Text!;
                var keys = page[1].Items!.Where(key => records.Wants(CommandKinds.GetGroup(key.Text!)))
                    .Where(key => seen.Add(ToText(key))).ToList();
                foreach (var excluded in keys.Where(key => server.Exclusions.Contains(key.Text!)))
                {
                    records.AddExcluded(CommandKinds.GetGroup(excluded.Text!));
                }

                keys.RemoveAll(key => server.Exclusions.Contains(key.Text!) || IsBeyondLimit(CommandKinds.GetGroup(key.Text!)));
                await AddAsync(connection, database, keys, records, cancellationToken).ConfigureAwait(false);
            }
            while (cursor != "0");

            // Some keys may expire before they are read, and a table that is cut must still have more records than the limit.
            bool IsBeyondLimit(string group) => (counts[group] = counts.GetValueOrDefault(group) + 1) > 2L * records.MaxRecords;
        }
    }

    private static async Task AddAsync(
        RedisConnection connection, int database, List<Reply> keys, RecordSet records, CancellationToken cancellationToken)
    {
        var types = await SendAsync(keys.Select(key => new Command("TYPE", key.Bytes!))).ConfigureAwait(false);
        var lives = await SendAsync(keys.Select(key => new Command("PTTL", key.Bytes!))).ConfigureAwait(false);
        var ends = await SendAsync(keys.Select(key => new Command("PEXPIRETIME", key.Bytes!))).ConfigureAwait(false);
        var values = await SendAsync(keys.Zip(types, (key, type) => GetReadCommand(key.Bytes!, type.Text!))).ConfigureAwait(false);
        foreach (var (index, key) in keys.Index().Where(key => types[key.Index].Text != "none"))
        {
            var group = CommandKinds.GetGroup(key.Text!);
            if (values[index].Error is not null)
            {
                records.AddGap($"a key of {group} whose value cannot be read");
                continue;
            }

            var table = records.GetTable(group, $"{database}.{group}");
            table.CacheKeyField = "key";
            table.KeyFields = ["key"];
            var record = new JsonObject
            {
                ["key"] = ToText(key),
                ["value"] = ToJson(types[index].Text!, values[index]),
                ["expires"] = records.IsComparedAcrossReset ? lives[index].Number >= 0 : DescribeExpiry(lives[index], ends[index]),
            };
            if (lives[index].Number >= 0 && ends[index].Error is not null && !records.IsComparedAcrossReset)
            {
                records.AddGap($"the lifetimes of the keys of {group}, which need Redis 7,");
            }

            table.Add(record.ToJsonString());
        }

        async Task<IReadOnlyList<Reply>> SendAsync(IEnumerable<Command> commands) =>
            keys.Count == 0 ? [] : await connection.SendAsync([.. commands], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The time that is left changes between two reads, and the time at which a key expires does not.</summary>
    private static JsonNode DescribeExpiry(Reply life, Reply end)
    {
        if (life.Number < 0 || end.Error is not null || end.Number is not (> 0 and < MaxUnixMilliseconds))
        {
            return life.Number >= 0;
        }

        return DateTimeOffset.FromUnixTimeMilliseconds((long)end.Number).ToString("O", CultureInfo.InvariantCulture);
    }

    /// <summary>The type of a module is compared in the server's own serialization.</summary>
    private static Command GetReadCommand(byte[] key, string type) => type switch
    {
        "string" => new Command("GET", key),
        "hash" => new Command("HGETALL", key),
        "list" => new Command("LRANGE", key, 0, -1),
        "set" => new Command("SMEMBERS", key),
        "zset" => new Command("ZRANGE", key, 0, -1, "WITHSCORES"),
        "stream" => new Command("XRANGE", key, "-", "+"),
        _ => new Command("DUMP", key),
    };

    private static JsonNode? ToJson(string type, Reply value) => (type, value.Items) switch
    {
        (_, null) => value.Bytes is null ? null : ToText(value),
        ("hash", var items) => ToObject(items),
        ("set", var items) => new JsonArray([.. items.Select(ToText).Order(StringComparer.Ordinal).Select(text => (JsonNode)text)]),
        ("stream", var items) => new JsonArray([.. items.Select(ToStreamEntry)]),
        (_, var items) => new JsonArray([.. items.Select(item => (JsonNode)ToText(item))]),
    };

    /// <summary>The id of an entry is a time, and a number that counts the entries within one millisecond.</summary>
    private static JsonObject ToStreamEntry(Reply entry)
    {
        var fields = ToObject(entry.Items![1].Items!);
        fields["(time of its id)"] = ToText(entry.Items[0]).Split('-')[0];
        return fields;
    }

    private static JsonObject ToObject(IReadOnlyList<Reply> pairs)
    {
        var fields = new JsonObject();
        foreach (var pair in pairs.Select(ToText).Chunk(2).OrderBy(pair => pair[0], StringComparer.Ordinal))
        {
            fields[pair[0]] = pair[1];
        }

        return fields;
    }

    private static string ToText(Reply reply) => RecordTable.ToText(reply.Bytes);
}
