using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis;

/// <summary>A running Redis server. After each test that asks for it, it is back at its baseline.</summary>
[ExclusiveAccess]
public sealed class RedisServer
{
    /// <summary>Those before it belong to applications and to tests that ask for the server.</summary>
    private const int FirstTestDatabase = 32;

    private const string ListKeys = """
        local lines = {}
        for _, key in ipairs(redis.call('SCAN', 0, 'COUNT', 200)[2]) do
            lines[#lines + 1] = redis.call('TYPE', key).ok .. ' ' .. key .. ' (expires in ' .. redis.call('TTL', key) .. ' s)'
        end
        return lines
        """;

    private readonly SortedSet<int> _freeDatabases = [];
    private int _nextDatabase = FirstTestDatabase;

    internal RedisServer(Topology topology, Instance instance)
    {
        Topology = topology;
        Instance = instance;
    }

    /// <summary>The process: kill it, suspend it, read its log.</summary>
    public Instance Instance { get; }

    /// <summary>Connection string for StackExchange.Redis.</summary>
    public string ConnectionString => Instance.Access["connectionString"];

    internal Topology Topology { get; }

    internal string? Password => Instance.Access.GetValueOrDefault("password");

    /// <summary>Runs a command, for example <c>ExecuteAsync("SET", "key", "value")</c>.</summary>
    /// <param name="command">The command and its arguments.</param>
    /// <returns>The reply as text, a list line by line; <see langword="null"/> when there is none.</returns>
    /// <exception cref="InvalidOperationException">Redis refused it; the message contains its error.</exception>
    public Task<string?> ExecuteAsync(params IReadOnlyList<string> command) => ExecuteAsync(0, command, CancellationToken.None);

    internal async Task<string?> ExecuteAsync(int database, IReadOnlyList<string> command, CancellationToken cancellationToken)
    {
        using var connection = await RedisConnection.OpenAsync(Instance, cancellationToken).ConfigureAwait(false);
        await connection.ExecuteAsync(new Command("SELECT", database), cancellationToken).ConfigureAwait(false);
        return (await connection.ExecuteAsync(new Command(command), cancellationToken).ConfigureAwait(false)).Text;
    }

    internal TestRedis TakeDatabase()
    {
        lock (_freeDatabases)
        {
            var number = _freeDatabases.Count > 0 ? _freeDatabases.Min : _nextDatabase++;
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
        using var connection = await RedisConnection.OpenAsync(Instance, cancellationToken).ConfigureAwait(false);
        var lines = new List<string>();
        foreach (var (number, summary) in (await ServerInfo.ReadAsync(connection, cancellationToken).ConfigureAwait(false)).Databases)
        {
            await connection.ExecuteAsync(new Command("SELECT", number), cancellationToken).ConfigureAwait(false);
            var keys = await connection.ExecuteAsync(new Command("EVAL", ListKeys, 0), cancellationToken).ConfigureAwait(false);
            lines.AddRange([$"database {number}: {summary}", .. keys.Items!.Select(key => key.Text!)]);
        }

        return lines;
    }
}
