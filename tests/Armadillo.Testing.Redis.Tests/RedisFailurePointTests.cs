using System.Net.Sockets;
using System.Text;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Redis.Wire;
using Armadillo.Testing.RequestFailures;
using StackExchange.Redis;
using RedisProtocol = StackExchange.Redis.RedisProtocol;

namespace Armadillo.Testing.Redis.Tests;

[ObserveConnections]
public sealed class ObservedRedis : RedisFixture
{
    protected override RedisSpec Configure(RedisSpec spec) => spec with { Arguments = ["--enable-debug-command", "yes"] };
}

/// <summary>For clients that send single commands, of which the first stands for the login.</summary>
[ObserveConnections]
public sealed class OpenRedis : RedisFixture
{
    protected override RedisSpec Configure(RedisSpec spec) => spec with { Authentication = false };
}

/// <summary>Provokes each error for real, and then injects it.</summary>
public sealed partial class RedisFailurePointTests(RedisServer server, TestRedis database) : IClassFixture<OpenRedis>
{
    public static TheoryData<string, string, RedisProtocol> Errors => new()
    {
        { "READONLY", "SET", RedisProtocol.Resp2 },
        { "READONLY", "MULTI", RedisProtocol.Resp3 },
        { "OOM", "SET", RedisProtocol.Resp3 },
        { "OOM", "MULTI", RedisProtocol.Resp2 },
        { "LOADING", "SET", RedisProtocol.Resp2 },
        { "LOADING", "MULTI", RedisProtocol.Resp2 },
    };

    [Theory]
    [MemberData(nameof(Errors))]
    public async Task An_error_is_like_the_real_one(string code, string shape, RedisProtocol protocol)
    {
        // After READONLY, the driver refuses writes by itself until it has checked the role again. So each connection writes only once.
        List<string> real;
        await using (var first = await ConnectAsync(protocol))
        {
            real = await WhileFailingAsync(code, () => ObserveAsync(first.GetDatabase(), shape));
        }

        await using var second = await ConnectAsync(protocol);
        var redis = second.GetDatabase();
        await using (await database.FailurePoints.SetAsync(Requests.Any, GetError(code)))
        {
            Assert.Equal(real, await ObserveAsync(redis, shape));
        }

        Assert.Contains(shape == "MULTI" ? "EXECABORT" : code, real[1], StringComparison.Ordinal);
        Assert.Equal("0", await database.ExecuteAsync("DBSIZE"));
        Assert.False(await redis.KeyExistsAsync("cart:1"));
    }

    [Theory]
    [InlineData("READONLY")]
    [InlineData("OOM")]
    public async Task An_error_at_the_EXEC_discards_the_transaction_like_the_real_one(string code)
    {
        using var client = await RawClient.OpenAsync(server.Instance);
        await client.SendAsync("MULTI", "SET a 1");
        var real = await WhileFailingAsync(code, () => client.SendAsync("EXEC", "EXEC"));
        await server.Instance.FailurePoints.SetAsync(Requests.Commit, GetError(code).Once());

        await client.SendAsync("MULTI", "SET a 1");

        Assert.Equal(real, await client.SendAsync("EXEC", "EXEC"));
        Assert.Equal([":0"], await client.SendAsync("DBSIZE"));
    }

    [Fact]
    public async Task One_command_of_a_pipeline_fails_in_its_place_and_one_in_a_transaction_discards_it()
    {
        using var client = await RawClient.OpenAsync(server.Instance);
        await server.Instance.FailurePoints.SetAsync(Requests.Writing("cart:*"), RedisErrors.Error("NOREPLICAS Not enough good replicas."));

        var replies = await client.SendAsync("INCR a", "INCR cart:1", "INCR Cart:1", "MULTI", "INCR a", "INCR cart:1", "EXEC", "INCR a");

        string[] expected = [":1", "-NOREPLICAS", ":1", "+OK", "+QUEUED", "-NOREPLICAS", "-EXECABORT", ":2"];
        Assert.Equal(expected, replies.Select(reply => reply.Split(' ')[0]));
    }

    [Fact]
    public async Task A_point_finds_its_key_in_a_script_and_in_a_long_command_of_its_database_alone()
    {
        await using var connection = await ConnectAsync(RedisProtocol.Resp2);
        var redis = connection.GetDatabase();
        await database.FailurePoints.SetAsync(Requests.Writing("k40"), RedisErrors.Error("NOREPLICAS Not enough good replicas."));

        await connection.GetDatabase(1).StringSetAsync("k40", "a");
        await Assert.ThrowsAsync<RedisServerException>(() => redis.ScriptEvaluateAsync("return redis.call('SET', KEYS[1], 1)", ["k40"]));
        await Assert.ThrowsAsync<RedisServerException>(
            () => redis.KeyDeleteAsync([.. Enumerable.Range(1, 50).Select(number => (RedisKey)$"k{number}")]));
    }

    [Theory]
    [InlineData("MSET a 1 b 2")]
    [InlineData("BLPOP a b 0")]
    [InlineData("RENAME a b")]
    [InlineData("SUNIONSTORE a b c")]
    [InlineData("ZUNIONSTORE a 2 b c WEIGHTS 1 2")]
    [InlineData("BITOP AND a b c")]
    [InlineData("LMPOP 2 a b LEFT")]
    [InlineData("EVAL script 2 a b c")]
    [InlineData("XREADGROUP GROUP g c STREAMS a b > >")]
    [InlineData("XGROUP CREATE a g 0")]
    [InlineData("COPY a b")]
    [InlineData("SORT a STORE b")]
    [InlineData("SETBIT a 1 1")]
    public async Task The_keys_of_a_command_are_those_that_the_server_names(string command)
    {
        var words = command.Split(' ');

        var expected = (await server.ExecuteAsync(["COMMAND", "GETKEYS", .. words]))!.Split('\n').Order(StringComparer.Ordinal);

        Assert.Equal(expected, CommandKeys.List(words[0], words[1..]).Select(key => key.Table).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_commands_that_a_replica_and_a_full_server_refuse_are_those_that_the_server_names()
    {
        await using var connection = await ConnectAsync(RedisProtocol.Resp2);
        var commands = ((RedisResult[])(await connection.GetDatabase().ExecuteAsync("COMMAND"))!).Select(entry => (RedisResult[])entry!);

        var wrong =
            from entry in commands
            let name = $"{entry[0]}".ToUpperInvariant()
            let flags = (string[])entry[2]!
            where flags.Contains("write") || flags.Contains("readonly")
            where CommandKinds.ChangesData(name) != flags.Contains("write") || CommandKinds.NeedsMemory(name) != flags.Contains("denyoom")
            select name;

        Assert.Empty(wrong);
    }

    private static Fail GetError(string code) => code switch
    {
        "READONLY" => RedisErrors.ReadOnly,
        "OOM" => RedisErrors.OutOfMemory,
        _ => RedisErrors.Loading,
    };

    private static async Task<List<string>> ObserveAsync(IDatabase redis, string shape)
    {
        var transaction = redis.CreateTransaction();
        IDatabaseAsync target = shape == "MULTI" ? transaction : redis;
        List<Task> commands = [target.StringGetAsync("cart:1"), target.StringSetAsync("cart:1", "tea")];
        commands.AddRange(shape == "MULTI" ? [target.KeyDeleteAsync("cart:2"), transaction.ExecuteAsync()] : []);
        var outcomes = new List<string>();
        foreach (var command in commands)
        {
            // The commands of a transaction that the driver refuses by itself never end.
            var error = await Record.ExceptionAsync(() => command.WaitAsync(TimeSpan.FromSeconds(30)));
            outcomes.Add(error is null ? "ok" : $"{error.GetType().Name}: {error.Message}");
        }

        return outcomes;
    }

    /// <summary>The driver must not check the server meanwhile. Its heartbeat pings a slow one, and disconnects at LOADING.</summary>
    private Task<ConnectionMultiplexer> ConnectAsync(RedisProtocol protocol) =>
        ConnectionMultiplexer.ConnectAsync(database.ConnectionString, options =>
        {
            (options.Protocol, options.AllowAdmin) = (protocol, true);
            (options.ConfigCheckSeconds, options.HeartbeatInterval) = (0, TimeSpan.FromHours(1));
        });

    private async Task<T> WhileFailingAsync<T>(string code, Func<Task<T>> observeAsync)
    {
        if (code == "LOADING")
        {
            return await WhileLoadingAsync(observeAsync);
        }

        // Nothing listens on port 1, so it stays an empty replica.
        await server.ExecuteAsync(code == "OOM" ? ["CONFIG", "SET", "maxmemory", "1"] : ["REPLICAOF", "127.0.0.1", "1"]);
        var observation = await observeAsync();
        await server.ExecuteAsync(code == "OOM" ? ["CONFIG", "SET", "maxmemory", "0"] : ["REPLICAOF", "NO", "ONE"]);
        return observation;
    }

    /// <summary>The server loads its keys so slowly that it ends only when the delay is taken away.</summary>
    private async Task<T> WhileLoadingAsync<T>(Func<Task<T>> observeAsync)
    {
        using var control = await RawClient.OpenAsync(server.Instance);
        using var loader = await RawClient.OpenAsync(server.Instance);
        await control.SendAsync("DEBUG POPULATE 20000 k 1100", "CONFIG SET rdbcompression no");
        await control.SendAsync("CONFIG SET key-load-delay 5000", "CONFIG SET loading-process-events-interval-bytes 1024");
        var loading = loader.SendAsync("DEBUG RELOAD");
        while ((await control.SendAsync("DBSIZE"))[0].StartsWith(':'))
        {
            Assert.False(loading.IsCompleted);
        }

        var observation = await observeAsync();
        await control.SendAsync("CONFIG SET key-load-delay 0");
        await loading;
        await control.SendAsync("FLUSHALL");
        return observation;
    }

    /// <summary>Sends a pipeline through the link, and reads one line for each command.</summary>
    private sealed class RawClient : IDisposable
    {
        private readonly TcpClient _client = new();
        private StreamReader _reader = StreamReader.Null;

        public static async Task<RawClient> OpenAsync(Instance server)
        {
            var raw = new RawClient();
            await raw._client.ConnectAsync(server.ClientEndpoint!.Host, server.ClientEndpoint.Port);
            raw._reader = new StreamReader(raw._client.GetStream());
            return raw;
        }

        public async Task<List<string>> SendAsync(params string[] commands)
        {
            var text = string.Concat(commands.Select(command => command.Split(' '))
                .Select(words => $"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}"));
            await _client.GetStream().WriteAsync(Encoding.UTF8.GetBytes(text));
            var replies = new List<string>();
            while (replies.Count < commands.Length)
            {
                replies.Add((await _reader.ReadLineAsync())!);
            }

            return replies;
        }

        public void Dispose()
        {
            _reader.Dispose();
            _client.Dispose();
        }
    }
}
