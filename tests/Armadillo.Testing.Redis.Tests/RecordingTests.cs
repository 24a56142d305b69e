using System.Net.Sockets;
using System.Text.RegularExpressions;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;
using StackExchange.Redis;

namespace Armadillo.Testing.Redis.Tests;

[Collection(nameof(IdleProcess))]
public sealed class RecordingTests(RedisServer server, TestRedis database) : IClassFixture<ObservedRedis>
{
    [Fact]
    public async Task A_recording_agrees_with_MONITOR()
    {
        await using var client = await ConnectionMultiplexer.ConnectAsync(database.ConnectionString);
        var redis = client.GetDatabase();
        using var monitor = new TcpClient();
        await monitor.ConnectAsync(server.Instance.Endpoint!.Host, server.Instance.Endpoint.Port);
        using var lines = new StreamReader(monitor.GetStream());
        var password = ConfigurationOptions.Parse(database.ConnectionString).Password;
        await monitor.GetStream().WriteAsync(System.Text.Encoding.UTF8.GetBytes($"AUTH {password}\r\nMONITOR\r\n"));
        await lines.ReadLineAsync();
        Assert.Equal("+OK", await lines.ReadLineAsync());

        var sent = await database.RecordRequestsAsync(async () =>
        {
            await Task.WhenAll(redis.StringSetAsync("user:ann", "errors"), redis.ListRightPushAsync("jobs", ["a", "b"]));
            await redis.StringGetAsync("user:ann");
            var transaction = redis.CreateTransaction();
            _ = transaction.ListRangeAsync("jobs");
            var wrong = transaction.StringIncrementAsync("jobs");
            await transaction.ExecuteAsync();
            await Assert.ThrowsAsync<RedisServerException>(() => wrong);
            await redis.StringGetAsync("user:last");
        });

        var monitored = await ReadCommandsAsync(lines, first: "user:ann", last: "GET user:last");
        Assert.Equal(monitored, sent.Select(entry => entry.Statement.Source ?? entry.Text));
        Assert.Equal(
            """
            redis: SET user:?
            redis: RPUSH ?
            redis: GET user:? [1 row]
            redis (transaction 1): MULTI
            redis (transaction 1): LRANGE ? [2 rows]
            redis (transaction 1): INCR ? [error WRONGTYPE]
            redis (transaction 1): EXEC
            redis: GET user:? [0 rows]
            Background work is included for redis, where the recording does not tell callers apart.
            """,
            sent.ToString());
        sent.AssertNoRepeats(Requests.Writing());
        Assert.Throws<RequestAssertionException>(() => sent.AssertNoRepeats(Requests.Reading("user:*")));
    }

    [Fact]
    public async Task The_handshake_of_the_driver_is_left_out() => Assert.Empty(await server.RecordRequestsAsync(async () =>
    {
        await using var client = await ConnectionMultiplexer.ConnectAsync(database.ConnectionString);
        await client.GetDatabase().PingAsync();
    }));

    [Fact]
    public async Task A_key_that_begins_with_a_value_is_hidden_as_a_whole()
    {
        await using var client = await ConnectionMultiplexer.ConnectAsync(database.ConnectionString);

        var sent = await database.RecordRequestsAsync(() => client.GetDatabase().KeyDeleteAsync(["ann@example.org:cart", "{u17}:cart"]));

        Assert.EndsWith(" ?", Assert.Single(sent).Text, StringComparison.Ordinal);
        Assert.DoesNotContain(':', sent[0].Text);
    }

    private async Task<List<string>> ReadCommandsAsync(StreamReader monitor, string first, string last)
    {
        var commands = new List<string>();
        while (commands.LastOrDefault() != last && await monitor.ReadLineAsync() is { } line)
        {
            if (Regex.Match(line, $@"\[{database.Number} .*?\] (?!""(?:SELECT|PING|INFO))(.*)") is { Success: true } command
                && (commands.Count > 0 || line.Contains(first, StringComparison.Ordinal)))
            {
                commands.Add(command.Groups[1].Value.Replace("\"", "", StringComparison.Ordinal));
            }
        }

        return commands;
    }
}
