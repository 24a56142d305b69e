using System.Globalization;

namespace Armadillo.Testing.Redis;

/// <summary>A running Redis server. After each test that asks for it, its data is as before.</summary>
[ExclusiveAccess]
public sealed class RedisServer
{
    /// <summary>As many as Redis has by default. They belong to applications and to tests that ask for the server.</summary>
    internal const int SharedDatabases = 16;

    private readonly SortedSet<int> _freeDatabases = [];
    private int _lastDatabase = (2 * SharedDatabases) - 1;

    internal RedisServer(Instance instance) => Instance = instance;

    /// <summary>The process: kill it, suspend it, read its log.</summary>
    public Instance Instance { get; }

    /// <summary>Connection string for StackExchange.Redis.</summary>
    public string ConnectionString => Instance.Access["connectionString"];

    internal string? Password => Instance.Access.GetValueOrDefault("password");

    /// <summary>Runs a command, for example <c>ExecuteAsync("SET", "key", "value")</c>.</summary>
    /// <param name="command">The command and its arguments.</param>
    /// <returns>The answer as text, a list line by line; <see langword="null"/> when there is none.</returns>
    /// <exception cref="InvalidOperationException">Redis refused it; the message contains its error.</exception>
    public Task<string?> ExecuteAsync(params IReadOnlyList<string> command) => ExecuteAsync(0, command, CancellationToken.None);

    internal Task<string?> ExecuteAsync(int database, IReadOnlyList<string> command, CancellationToken cancellationToken) =>
        RedisConnection.ExecuteAsync(Instance.Endpoint!, Password, database, command, cancellationToken);

    /// <summary>Copies the shared databases to those behind them.</summary>
    internal Task RememberAsync(CancellationToken cancellationToken) => CopyAsync(0, SharedDatabases, cancellationToken);

    /// <summary>Brings the shared databases back to what <see cref="RememberAsync"/> has copied.</summary>
    internal Task RestoreAsync(CancellationToken cancellationToken) => CopyAsync(SharedDatabases, 0, cancellationToken);

    internal TestRedis TakeDatabase()
    {
        lock (_freeDatabases)
        {
            var number = _freeDatabases.Count > 0 ? _freeDatabases.Min : ++_lastDatabase;
            _freeDatabases.Remove(number);
            return new TestRedis(this, number);
        }
    }

    internal async Task ReturnDatabaseAsync(TestRedis database)
    {
        await database.ExecuteAsync("FLUSHDB").ConfigureAwait(false);
        lock (_freeDatabases)
        {
            _freeDatabases.Add(database.Number);
        }
    }

    internal async Task<IReadOnlyList<string>> DescribeKeysAsync(CancellationToken cancellationToken)
    {
        const string ListKeys = """
            local lines = {}
            for _, key in ipairs(redis.call('SCAN', 0, 'COUNT', 200)[2]) do lines[#lines + 1] = redis.call('TYPE', key).ok .. ' ' .. key .. ' (expires in ' .. redis.call('TTL', key) .. ' s)' end
            return lines
            """;
        var lines = new List<string>();
        foreach (var parts in (await ExecuteAsync(0, ["INFO", "keyspace"], cancellationToken).ConfigureAwait(false))!.Split('\n').Where(line => line.StartsWith("db", StringComparison.Ordinal)).Select(line => line.Trim().Split(':', 2)))
        {
            var number = int.Parse(parts[0].AsSpan(2), CultureInfo.InvariantCulture);
            if (number is < SharedDatabases or >= 2 * SharedDatabases)
            {
                var keys = await ExecuteAsync(number, ["EVAL", ListKeys, "0"], cancellationToken).ConfigureAwait(false);
                lines.AddRange([$"database {number}: {parts[1]}", .. keys!.Split('\n')]);
            }
        }

        return lines;
    }

    /// <summary>The command COPY would do, but only from version 6.2 on.</summary>
    private Task<string?> CopyAsync(int source, int target, CancellationToken cancellationToken) => ExecuteAsync(
        source,
        [
            "EVAL", """
            for number = 0, ARGV[3] - 1 do
                redis.call('SELECT', ARGV[2] + number)
                redis.call('FLUSHDB')
                redis.call('SELECT', ARGV[1] + number)
                for _, key in ipairs(redis.call('KEYS', '*')) do
                    local value, expiry = redis.call('DUMP', key), redis.call('PTTL', key)
                    redis.call('SELECT', ARGV[2] + number)
                    redis.call('RESTORE', key, expiry < 0 and 0 or math.max(expiry, 1), value)
                    redis.call('SELECT', ARGV[1] + number)
                end
            end
            """,
            "0", $"{source}", $"{target}", $"{SharedDatabases}",
        ],
        cancellationToken);
}
