using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using StackExchange.Redis;

namespace Armadillo.Testing.Redis.Tests;

/// <summary>States of the whole server: what it does to pings, logins and scripts.</summary>
public sealed partial class RedisFailurePointTests
{
    private FailurePointSet Points => server.Instance.FailurePoints;

    [Fact]
    public async Task A_loading_server_refuses_pings_and_allows_what_the_real_one_does()
    {
        string[] commands = ["PING", "SET a 1", "PUBLISH news 1", "SLOWLOG RESET", "SELECT 0", "OBJECT FREQ a"];
        using var client = await RawClient.OpenAsync(server.Instance);
        var real = await WhileLoadingAsync(() => client.SendAsync(commands));

        await Points.SetAsync(Requests.Any, RedisErrors.Loading);

        Assert.Equal(real, await client.SendAsync(commands));
    }

    [Fact]
    public async Task A_ping_uses_up_only_a_point_that_asks_for_pings()
    {
        using var client = await RawClient.OpenAsync(server.Instance);
        await Points.SetAsync(Requests.Any, RedisErrors.Loading.Once());
        await Points.SetAsync(Requests.Ping, RedisErrors.Loading.Once());

        var replies = await client.SendAsync("PING", "PING", "INCR a", "INCR a");

        Assert.Equal(["-LOADING", "+PONG", "-LOADING", ":1"], replies.Select(reply => reply.Split(' ')[0]));
    }

    [Fact]
    public async Task A_server_that_cannot_save_refuses_writes_and_pings_like_the_real_one()
    {
        string[] commands = ["PING", "SET a 1", "EXISTS a"];
        using var client = await RawClient.OpenAsync(server.Instance);
        var snapshot = Path.Combine((await server.ExecuteAsync("CONFIG", "GET", "dir"))!.Split('\n')[1], "dump.rdb");
        File.Delete(snapshot);
        Directory.CreateDirectory(snapshot);
        await server.ExecuteAsync("CONFIG", "SET", "save", "3600 1");
        await server.ExecuteAsync("BGSAVE");
        while ((await server.ExecuteAsync("INFO", "persistence"))!.Contains("rdb_bgsave_in_progress:1", StringComparison.Ordinal))
        {
            await Task.Yield();
        }

        var real = await client.SendAsync(commands);
        Directory.Delete(snapshot);
        await server.ExecuteAsync("CONFIG", "SET", "save", "");

        await Points.SetAsync(Requests.Any, RedisErrors.SaveFailed);

        Assert.Equal(real, await client.SendAsync(commands));
    }

    [Theory]
    [InlineData("OOM", "return redis.call('del', KEYS[1])")]
    [InlineData("OOM", "return redis.call('set', KEYS[1], ARGV[1])")]
    [InlineData("OOM", "redis.call('del', KEYS[1]) return redis.call('set', KEYS[1], ARGV[1])")]
    [InlineData("OOM", "#!lua\nreturn 1")]
    [InlineData("OOM", "#!lua flags=allow-oom\nreturn 1")]
    [InlineData("READONLY", "-- ü\nif redis.call('exists', KEYS[1]) == 1 then redis.call('del', KEYS[1]) end return ARGV[1]")]
    [InlineData("READONLY", "return redis.call('xgroup', 'create', KEYS[1], 'g', 0, 'mkstream')")]
    public async Task A_script_is_refused_only_where_the_real_server_refuses_it(string code, string script)
    {
        await using var connection = await ConnectAsync(RedisProtocol.Resp2);
        var redis = connection.GetDatabase();
        var hash = $"{await redis.ExecuteAsync("SCRIPT", "LOAD", script)}";
        var real = await WhileFailingAsync(code, () => EvaluateAsync("EVAL", script));

        await Points.SetAsync(Requests.Any, GetError(code).AllowNoEffect());

        Assert.Equal(real, await EvaluateAsync("EVAL", script));
        Assert.Equal(real, await EvaluateAsync("EVALSHA", hash));

        async Task<string> EvaluateAsync(string command, string argument)
        {
            RedisResult? result = null;
            var error = await Record.ExceptionAsync(async () => result = await redis.ExecuteAsync(command, argument, 1, "k", "\r\nü"));
            return $"{error?.Message.Split(' ')[0]} {result} {await database.ExecuteAsync("DBSIZE")}";
        }
    }

    [Fact]
    public async Task A_full_server_refuses_a_subcommand_by_its_own_flags()
    {
        string[] commands = ["XGROUP CREATE s g 0 MKSTREAM", "XGROUP DESTROY s g", "FUNCTION FLUSH"];
        using var client = await RawClient.OpenAsync(server.Instance);
        var real = await WhileFailingAsync("OOM", () => client.SendAsync(commands));

        await Points.SetAsync(Requests.Any, RedisErrors.OutOfMemory);

        Assert.Equal(real, await client.SendAsync(commands));
    }

    [Fact]
    public async Task A_wrong_password_locks_the_connection_out_like_the_real_one()
    {
        var real = await LogInWithSettingAsync("requirepass secret", "requirepass ", "AUTH wrong", "SET a 1", "PING");

        await Points.SetAsync(Requests.Login, RedisErrors.WrongPassword);

        Assert.Equal(real, await LogInAsync("AUTH wrong", "SET a 1", "PING"));
        Assert.Equal("0", await server.ExecuteAsync("DBSIZE"));
        await Assert.ThrowsAsync<NotSupportedException>(() => database.FailurePoints.SetAsync(Requests.Login, RedisErrors.WrongPassword));
    }

    [Fact]
    public async Task Too_many_clients_refuse_a_new_one_like_the_real_limit()
    {
        var real = await LogInWithSettingAsync("maxclients 1", "maxclients 1000", "PING");

        await Points.SetAsync(Requests.Login, RedisErrors.TooManyConnections.Once());

        Assert.Equal(real, await LogInAsync("PING"));
        Assert.Equal(["+PONG"], await LogInAsync("PING"));
    }

    [Fact]
    public async Task A_subscription_and_the_commit_of_a_key_can_be_selected()
    {
        await Points.SetAsync(Requests.Containing("news"), Fail.Disconnect);
        await Points.SetAsync(Requests.Subscribing("jobs"), RedisErrors.Error("NOPERM"));
        await Points.SetAsync(Requests.Commit.And(Requests.Writing("cart:*")), RedisErrors.ReadOnly);

        await Assert.ThrowsAsync<NotSupportedException>(() => database.FailurePoints.SetAsync(Requests.Subscribing(), Fail.Disconnect));
        await Assert.ThrowsAsync<IOException>(() => LogInAsync("SUBSCRIBE news"));
        Assert.Equal(["-NOPERM"], await LogInAsync("SUBSCRIBE mails jobs"));
        Assert.Equal("*1", (await LogInAsync("MULTI", "INCR a", "EXEC"))[^1]);
        Assert.StartsWith("-EXECABORT", (await LogInAsync("MULTI", "INCR cart:1", "EXEC"))[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_driver_that_probes_the_role_does_not_use_up_a_point()
    {
        await Points.SetAsync(Requests.Any, RedisErrors.OutOfMemory.Once());

        await using var connection = await ConnectionMultiplexer.ConnectAsync($"{server.ConnectionString},$INFO=,$CONFIG=");

        await Assert.ThrowsAsync<RedisServerException>(() => connection.GetDatabase().StringSetAsync("a", 1));
    }

    private async Task<List<string>> LogInWithSettingAsync(string setting, string restored, params string[] commands)
    {
        using var control = await RawClient.OpenAsync(server.Instance);
        await control.SendAsync($"CONFIG SET {setting}");
        var replies = await LogInAsync(commands);
        Assert.Equal(["+OK"], await control.SendAsync($"CONFIG SET {restored}"));
        return replies;
    }

    private async Task<List<string>> LogInAsync(params string[] commands)
    {
        using var client = await RawClient.OpenAsync(server.Instance);
        return await client.SendAsync(commands);
    }
}
