using Armadillo.Testing.Postgres;
using Armadillo.Testing.Redis;
using Armadillo.Testing.WebProgram;

namespace Armadillo.Testing.Kits.Tests.Faults;

[AllowLinkFaults]
public sealed class LinkedServers() : SystemFixture(
    new PostgresSpec { Name = "db" }, new RedisSpec { Name = "cache" }, new ApplicationSpec<Settings>("web"));

/// <summary>Npgsql, StackExchange.Redis and HttpClient see the error that belongs to each fault, and recover when it has ended.</summary>
[Needs("postgres", "redis-server")]
public sealed class RealClientTests(LinkedServers servers, IFaults faults) : IClassFixture<LinkedServers>
{
    private static readonly string _text = string.Concat(Enumerable.Range(0, 200));

    public static TheoryData<string> Servers => ["db", "cache", "web"];

    [Theory]
    [MemberData(nameof(Servers))]
    public async Task A_refusal_fails_the_connection(string server)
    {
        await using var client = RealClient.Create(servers[server]);

        await using (await faults.RefuseConnectionsAsync(servers[server]))
        {
            client.AssertRefused(await Record.ExceptionAsync(() => client.EchoAsync(_text)));
        }

        await WaitForEchoAsync(client);
    }

    [Theory]
    [MemberData(nameof(Servers))]
    public async Task A_reset_breaks_the_request(string server)
    {
        await using var client = await ConnectAsync(server);

        client.AssertDisconnected(await FailAsync(client, faults.ResetConnectionsAsync(servers[server].Connections.StartingAt(_text))));
    }

    [Theory]
    [MemberData(nameof(Servers))]
    public async Task A_cut_ends_the_response_early(string server)
    {
        await using var client = await ConnectAsync(server);

        client.AssertDisconnected(await FailAsync(client, faults.CutAfterAsync(servers[server].Connections.Responses(), bytes: 300)));
    }

    [Theory]
    [MemberData(nameof(Servers))]
    public async Task Dropped_responses_are_a_timeout(string server)
    {
        await using var client = await ConnectAsync(server);

        client.AssertTimedOut(await FailAsync(client, faults.DropResponsesAsync(servers[server])));
    }

    [Fact]
    public async Task A_drop_that_closes_is_a_broken_connection()
    {
        await using var client = await ConnectAsync("db");

        client.AssertDisconnected(await FailAsync(client, faults.DropAsync(servers["db"], closeAfter: TimeSpan.FromMilliseconds(1))));
    }

    [Fact]
    [Slow]
    public async Task A_long_delay_is_a_timeout()
    {
        await using var client = await ConnectAsync("web");

        client.AssertTimedOut(await FailAsync(client, faults.DelayAsync(servers["web"], TimeSpan.FromHours(1), TimeSpan.FromMinutes(1))));
    }

    [Fact]
    [Slow]
    public async Task A_block_is_a_timeout()
    {
        await using var client = await ConnectAsync("db");

        client.AssertTimedOut(await FailAsync(client, faults.BlockAsync(servers["db"])));
    }

    [Fact]
    [Slow]
    public async Task A_low_bandwidth_is_a_timeout()
    {
        await using var client = await ConnectAsync("cache");

        client.AssertTimedOut(await FailAsync(client, faults.LimitBandwidthAsync(servers["cache"], bytesPerSecond: 5)));
    }

    [Theory]
    [MemberData(nameof(Servers))]
    public async Task Sliced_messages_are_put_together_again(string server)
    {
        await using var client = await ConnectAsync(server);
        await using var fault = await faults.SliceAsync(servers[server], size: 40, sizeVariation: 39);

        await WaitForEchoAsync(client);

        Assert.True(fault.AffectedBytes > 2 * _text.Length);
    }

    [Fact]
    public async Task A_slow_close_turns_a_closed_connection_into_a_timeout()
    {
        await using var client = await ConnectAsync("cache");
        var fault = await faults.DelayCloseAsync(servers["cache"], TimeSpan.FromMinutes(5));

        await servers.GetServer<RedisServer>().ExecuteAsync("CLIENT", "KILL", "TYPE", "normal");
        await fault.WaitForEffectAsync();

        client.AssertTimedOut(await FailAsync(client, Task.FromResult(fault)));
    }

    [Fact]
    [Slow]
    public async Task A_suspension_is_a_timeout()
    {
        await using var client = await ConnectAsync("db");

        client.AssertTimedOut(await FailAsync(client, faults.SuspendAsync(servers["db"])));
    }

    [Fact]
    public async Task A_kill_refuses_connections()
    {
        await using var client = RealClient.Create(servers["db"]);

        client.AssertRefused(await FailAsync(client, faults.KillAsync(servers["db"])));
    }

    private async Task<RealClient> ConnectAsync(string server)
    {
        var client = RealClient.Create(servers[server]);
        await WaitForEchoAsync(client);
        return client;
    }

    /// <summary>Returns the error of a request during a fault, after the client has recovered from it.</summary>
    private async Task<Exception?> FailAsync(RealClient client, Task<Fault> fault)
    {
        Exception? failure;
        await using (await fault)
        {
            failure = await Record.ExceptionAsync(() => client.EchoAsync(_text));
        }

        await WaitForEchoAsync(client);
        return failure;
    }

    /// <summary>On a busy machine, a request may exceed its timeout without a fault.</summary>
    private Task WaitForEchoAsync(RealClient client) => servers.Topology.WaitAsync(
        Condition.When("the client works", async (_, _) => (await client.EchoAsync(_text) == _text, "another text came back")),
        TimeSpan.FromMinutes(1));
}
