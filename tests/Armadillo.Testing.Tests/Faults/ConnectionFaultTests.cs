using System.Net.Sockets;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Faults;

/// <summary>Faults between the test process and a server. They need nothing that only Linux has.</summary>
public sealed class ConnectionFaultTests : IAsyncLifetime
{
    private readonly TestSeries<LinkedEcho> _series = new(static () => new LinkedEcho());

    private Instance Echo => _series.Fixture["echo"];

    private IFaults Faults => _series.Fixture.Topology.Faults;

    public Task InitializeAsync() => _series.Fixture.StartAsync();

    public Task DisposeAsync() => _series.DisposeAsync().AsTask();

    [Fact]
    public Task A_refusal_refuses_new_connections_and_spares_open_ones_and_the_library() => _series.RunAsync(async () =>
    {
        using var open = await EchoClient.ConnectAsync(Echo);

        await using (var fault = await Faults.RefuseConnectionsAsync(Echo))
        {
            var failure = await Assert.ThrowsAsync<SocketException>(() => EchoClient.ConnectAsync(Echo));

            Assert.Equal(SocketError.ConnectionRefused, failure.SocketErrorCode);
            Assert.Equal(1, fault.AffectedConnections);
            Assert.True(await open.WorksAsync());
            Assert.True(await EchoClient.WorksAsync(Echo.Endpoint));
            Assert.False(await EchoClient.WorksAsync(Echo.PeerEndpoint));
        }

        Assert.True(await EchoClient.WorksAsync(Echo.ClientEndpoint));
    });

    [Fact]
    public Task A_server_without_a_process_refuses_connections_as_it_does_without_a_link() => _series.RunAsync(async () =>
    {
        await using (await Faults.KillAsync(Echo))
        {
            var failure = await Assert.ThrowsAsync<SocketException>(() => EchoClient.ConnectAsync(Echo));
            Assert.Equal(SocketError.ConnectionRefused, failure.SocketErrorCode);
        }

        Assert.True(await EchoClient.WorksAsync(Echo.ClientEndpoint));
    });

    [Fact]
    public Task A_reset_ends_the_open_connections_and_spares_new_ones() => _series.RunAsync(async () =>
    {
        using var one = await EchoClient.ConnectAsync(Echo);
        using var other = await EchoClient.ConnectAsync(Echo);

        var fault = await Faults.ResetConnectionsAsync(Echo.Connections.FromTests());

        Assert.Equal(2, fault.AffectedConnections);
        Assert.False(await one.WorksAsync());
        Assert.False(await other.WorksAsync());
        Assert.True(await EchoClient.WorksAsync(Echo.ClientEndpoint));
    });

    [Fact]
    public Task The_next_connections_are_those_that_carry_data_first() => _series.RunAsync(async () =>
    {
        using var idle = await EchoClient.ConnectAsync(Echo);
        using var pooled = await EchoClient.ConnectAsync(Echo);

        var fault = await Faults.ResetConnectionsAsync(Echo.Connections.Next(2));

        Assert.False(await pooled.WorksAsync());
        Assert.False(await EchoClient.WorksAsync(Echo.ClientEndpoint));
        Assert.True(await idle.WorksAsync());
        Assert.Equal("reset of the next 2 connections to echo", fault.ToString());
    });

    [Fact]
    public Task A_fault_of_new_connections_spares_open_ones() => _series.RunAsync(async () =>
    {
        using var open = await EchoClient.ConnectAsync(Echo);

        await Faults.CutAfterAsync(Echo.Connections.New().Next(1), bytes: 0);

        Assert.True(await open.WorksAsync());
        Assert.False(await EchoClient.WorksAsync(Echo.ClientEndpoint));
        Assert.True(await EchoClient.WorksAsync(Echo.ClientEndpoint));
    });

    [Fact]
    [Slow]
    public Task The_same_seed_selects_the_same_share() => _series.RunAsync(async () =>
    {
        var (first, again, other) = (await ConnectOftenAsync(7), await ConnectOftenAsync(7), await ConnectOftenAsync(8));

        Assert.Equal(first, again);
        Assert.NotEqual(first, other);
        Assert.InRange(first.Count(works => !works), 5, 25);

        async Task<List<bool>> ConnectOftenAsync(int seed)
        {
            await using var fault = await Faults.RefuseConnectionsAsync(Echo.Connections.WithProbability(0.25, seed));
            var results = new List<bool>();
            while (results.Count < 60)
            {
                results.Add(await EchoClient.WorksAsync(Echo.ClientEndpoint));
            }

            Assert.Equal(results.Count(works => !works), fault.AffectedConnections);
            return results;
        }
    });

    [Fact]
    public async Task A_test_waits_for_the_effect_and_the_timeline_shows_it()
    {
        await _series.RunAsync(async () =>
        {
            using var client = await EchoClient.ConnectAsync(Echo);
            await using var fault = await Faults.DropResponsesAsync(Echo);
            var effect = fault.WaitForEffectAsync();
            Assert.Equal((0, 0), (fault.AffectedConnections, fault.AffectedBytes));

            await client.SendAsync("hello");
            await effect;

            Assert.Equal((1, 5), (fault.AffectedConnections, fault.AffectedBytes));
        });

        var timeline = string.Join('\n', _series.Fixture.Topology.Events.Events);
        const string Drop = "drop of responses on connections to echo";
        Assert.Contains($"link fault takes effect on a connection from the tests to echo: {Drop}", timeline, StringComparison.Ordinal);
        Assert.Matches($@"link healed: {Drop} \(after \d+ ms, affected 1 connection and 5 bytes\)", timeline);
    }

    [Fact]
    [Slow]
    public Task A_wait_for_an_effect_explains_why_there_is_none() => _series.RunAsync(async () =>
    {
        var fault = (await Faults.BlockAsync(Echo)).AllowNoEffect();

        var timeout = await Assert.ThrowsAsync<WaitTimeoutException>(() => fault.WaitForEffectAsync(TimeSpan.FromMilliseconds(50)));
        await fault.HealAsync();

        Assert.Contains("Endpoint goes around the link", timeout.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<IneffectiveFaultException>(() => fault.WaitForEffectAsync());
    });

    [Fact]
    [Slow]
    public Task A_refusal_without_an_effect_points_to_pooled_connections() => _series.RunAsync(async () =>
    {
        var fault = (await Faults.RefuseConnectionsAsync(Echo)).AllowNoEffect();
        await fault.HealAsync();

        var failure = await Assert.ThrowsAsync<IneffectiveFaultException>(() => fault.WaitForEffectAsync());

        Assert.Contains("are not affected; ResetConnectionsAsync ends them", failure.Message, StringComparison.Ordinal);
    });

    [Fact]
    public Task A_text_that_is_never_sent_is_named_as_a_reason_for_no_effect() => _series.RunAsync(async () =>
    {
        var fault = (await Faults.DropAsync(Echo.Connections.StartingAt("X"))).AllowNoEffect();
        Assert.True(await EchoClient.WorksAsync(Echo.ClientEndpoint));
        await fault.HealAsync();

        var failure = await Assert.ThrowsAsync<IneffectiveFaultException>(() => fault.WaitForEffectAsync());

        Assert.Contains("case-sensitive", failure.Message, StringComparison.Ordinal);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_fault_without_an_effect_fails_the_test(bool isHealedByTest)
    {
        var (_, problems) = await _series.TryRunAsync(
            async () =>
            {
                var fault = await Faults.DelayAsync(Echo, TimeSpan.FromSeconds(1), jitter: TimeSpan.FromMilliseconds(20));
                Assert.True(await EchoClient.WorksAsync(Echo.Endpoint));
                await (isHealedByTest ? fault.DisposeAsync() : default);
            },
            [_series.Fixture]);

        var problem = Assert.IsType<IneffectiveFaultException>(Assert.Single(problems));
        Assert.StartsWith(
            "The delay (1000 ms, jitter 20 ms) of connections to echo had no effect.", problem.Message, StringComparison.Ordinal);
        await _series.RunAsync(async () => Assert.True(await EchoClient.WorksAsync(Echo.ClientEndpoint)));
    }

    [Fact]
    [Slow]
    public async Task Outside_of_tests_the_end_of_a_fault_without_an_effect_throws()
    {
        var fault = await Faults.SliceAsync(Echo, size: 10);
        Assert.True(await EchoClient.WorksAsync(Echo.ClientEndpoint));

        await Assert.ThrowsAsync<IneffectiveFaultException>(() => fault.DisposeAsync().AsTask());

        Assert.Empty(Faults.Active);
        await fault.DisposeAsync();
    }

    [Fact]
    public async Task Invalid_faults_are_rejected_with_a_reason()
    {
        await using var container = new TestServiceContainer();
        await using var plain = await container.Starter.StartAsync(EchoClient.Server);

        await AssertRejectedAsync<InvalidOperationException>("[AllowLinkFaults]", () => plain.Faults.DropAsync(plain["echo"]));
        await AssertRejectedAsync<ArgumentException>("is not in topology", () => Faults.DropAsync(plain["echo"]));
        await AssertRejectedAsync<InvalidOperationException>("idle has no port", () => Faults.DropAsync(_series.Fixture["idle"]));
        await AssertRejectedAsync<InvalidOperationException>("It has: main", () => Faults.DropAsync(Echo.Connections.OnPort("admin")));
        await AssertRejectedAsync<InvalidOperationException>("one direction", () => Faults.DropRequestsAsync(Echo.Connections.Responses()));
        await AssertRejectedAsync<ArgumentException>("before it carries", () => Faults.RefuseConnectionsAsync(Echo.Connections.Requests()));
        await AssertRejectedAsync<ArgumentOutOfRangeException>(
            "probability", () => Faults.DropAsync(Echo.Connections.WithProbability(double.NaN)));
        await AssertRejectedAsync<ArgumentOutOfRangeException>("bytesPerSecond", () => Faults.LimitBandwidthAsync(Echo, 0));
        await AssertRejectedAsync<ArgumentOutOfRangeException>("sizeVariation", () => Faults.SliceAsync(Echo, 3, sizeVariation: 3));
        await AssertRejectedAsync<ArgumentOutOfRangeException>(
            "jitter", () => Faults.DelayAsync(Echo, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(2)));
        Assert.Empty(Faults.Active);

        static async Task AssertRejectedAsync<T>(string reason, Func<Task> call)
            where T : Exception => Assert.Contains(reason, (await Assert.ThrowsAsync<T>(call)).Message, StringComparison.Ordinal);
    }

    [AllowLinkFaults]
    private sealed class LinkedEcho() : SystemFixture(EchoClient.Server, new ServerSpec("sleep", "1000") { Name = "idle" })
    {
        protected override void ConfigureServices(IServiceCollection services) => QuietFixtures.Configure(services);
    }
}
