using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Links;
using Armadillo.Testing.Network;
using Armadillo.Testing.Tests.Processes;
using Armadillo.Testing.Tests.Time;
using static Armadillo.Testing.Tests.Links.LinkEnds;

namespace Armadillo.Testing.Tests.Links;

public sealed class TopologyLinksTests
{
    [Fact]
    public async Task Data_flows_both_ways_and_each_direction_closes_independently()
    {
        await using var ends = new LinkEnds();
        var (caller, callee) = await ends.ConnectAsync();
        using var _ = caller;
        using var __ = callee;

        await SendAsync(caller, "question");
        caller.Shutdown(SocketShutdown.Send);
        await ExpectAsync(callee, "question");
        await ExpectEndAsync(callee);

        // The caller has closed its direction, the callee has not.
        await SendAsync(callee, "answer");
        callee.Close();
        await ExpectAsync(caller, "answer");
        await ExpectEndAsync(caller);
    }

    [Fact]
    public async Task A_blocked_link_holds_data_in_both_directions_and_loses_nothing()
    {
        await using var ends = new LinkEnds();
        var (caller, callee) = await ends.ConnectAsync();
        using var _ = caller;
        using var __ = callee;
        await SendAsync(caller, "before");
        await ExpectAsync(callee, "before");

        var fault = await ends.BlockAsync();
        await SendAsync(caller, "during");
        caller.Shutdown(SocketShutdown.Send);
        await SendAsync(callee, "back");
        var arrived = callee.ReceiveAsync(new byte[1], Workbench.TimeoutToken).AsTask();

        // Meanwhile an open link transfers far more data.
        await AllowTimeForDeliveryAsync();
        Assert.False(arrived.IsCompleted);
        Assert.Equal(0, caller.Available);
        Assert.True(ends.Links.Heal(fault));

        Assert.Equal(1, await arrived);
        await ExpectAsync(callee, "uring");
        await ExpectEndAsync(callee);
        await ExpectAsync(caller, "back");
    }

    [Fact]
    public async Task A_connection_over_a_blocked_link_is_accepted_and_delivered_after_healing()
    {
        await using var ends = new LinkEnds();
        var fault = await ends.BlockAsync();

        using var caller = await ends.ConnectCallerAsync();
        await SendAsync(caller, "patience");
        caller.Close();
        await AllowTimeForDeliveryAsync();
        Assert.False(ends.Listener.Pending());

        ends.Links.Heal(fault);
        using var callee = await ends.Listener.AcceptSocketAsync(Workbench.TimeoutToken);
        await ExpectAsync(callee, "patience");
        await ExpectEndAsync(callee);
    }

    [Fact]
    public async Task A_connection_to_an_instance_that_does_not_listen_is_reset()
    {
        await using var ends = new LinkEnds();
        ends.Listener.Stop();

        // The reset may arrive before the caller has noticed that it is connected.
        var failure = await Assert.ThrowsAsync<SocketException>(async () => await ExpectEndAsync(await ends.ConnectCallerAsync()));

        Assert.Equal(SocketError.ConnectionReset, failure.SocketErrorCode);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_connection_reset_by_one_end_is_reset_for_the_other(bool byCaller)
    {
        await using var ends = new LinkEnds();
        var (caller, callee) = await ends.ConnectAsync();
        using var _ = caller;
        using var __ = callee;
        await SendAsync(caller, "hello");
        await ExpectAsync(callee, "hello");

        var (breaker, other) = byCaller ? (caller, callee) : (callee, caller);
        breaker.LingerState = new LingerOption(true, 0);
        breaker.Close();

        await ExpectResetAsync(other);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Slow]
    public async Task A_slow_receiver_slows_the_sender_down_and_no_data_is_lost(bool blocked)
    {
        const int TotalBytes = 64 * 1024 * 1024;
        await using var ends = new LinkEnds();
        var (caller, callee) = await ends.ConnectAsync();
        using var _ = caller;
        using var __ = callee;
        var fault = blocked ? await ends.BlockAsync() : null;
        var written = 0L;
        var pattern = Enumerable.Range(0, 8191).Select(n => (byte)n).ToArray();
        var sending = Task.Run(async () =>
        {
            while (written < TotalBytes)
            {
                for (var sent = 0; sent < pattern.Length;)
                {
                    sent += await caller.SendAsync(pattern.AsMemory(sent));
                }

                Interlocked.Add(ref written, pattern.Length);
            }

            caller.Shutdown(SocketShutdown.Send);
        });

        await WaitUntilStableAsync(() => Interlocked.Read(ref written));
        Assert.False(sending.IsCompleted);
        Assert.InRange(Interlocked.Read(ref written), 1, TotalBytes - 1);
        if (fault is not null)
        {
            ends.Links.Heal(fault);
        }

        var (read, buffer) = (0L, new byte[64 * 1024]);
        var expected = Enumerable.Repeat(pattern, 10).SelectMany(bytes => bytes).ToArray();
        while (await callee.ReceiveAsync(buffer, Workbench.TimeoutToken) is var count and > 0)
        {
            var isIntact = buffer.AsSpan(0, count).SequenceEqual(expected.AsSpan((int)(read % pattern.Length), count));
            Assert.True(isIntact, $"The bytes after {read} differ.");
            read += count;
        }

        await sending;
        Assert.Equal(written, read);
    }

    [Fact]
    public async Task Delayed_data_arrives_on_time_and_healing_releases_it_immediately()
    {
        var time = new ManualTime();
        await using var ends = new LinkEnds(time);
        var (caller, callee) = await ends.ConnectAsync();
        using var _ = caller;
        using var __ = callee;
        var fault = await ends.DelayAsync(5000);

        await SendAsync(caller, "first");
        await Workbench.WaitUntilAsync(() => time.ActiveTimerCount == 1, "it did not happen in time");
        time.Advance(TimeSpan.FromMilliseconds(4999));
        Assert.Equal(0, callee.Available);
        time.Advance(TimeSpan.FromMilliseconds(1));
        await ExpectAsync(callee, "first");

        await SendAsync(caller, "second");
        await Workbench.WaitUntilAsync(() => time.ActiveTimerCount == 1, "it did not happen in time");
        ends.Links.Heal(fault);
        await ExpectAsync(callee, "second");
    }

    [Fact]
    [Slow]
    public async Task Three_hundred_connections_leak_no_socket_however_they_are_closed()
    {
        var unobserved = new ConcurrentQueue<string>();
        void OnUnobservedException(object? sender, UnobservedTaskExceptionEventArgs e) => unobserved.Enqueue(e.Exception.ToString());
        TaskScheduler.UnobservedTaskException += OnUnobservedException;
        await using var ends = new LinkEnds();
        for (var round = 0; round < 6; round++)
        {
            var pairs = new List<(Socket Caller, Socket Callee)>();
            for (var number = 0; number < 50; number++)
            {
                pairs.Add(await ends.ConnectAsync());
            }

            await Task.WhenAll(pairs.Select(p => SendAsync(p.Caller, "x")));
            await Task.WhenAll(pairs.Select(p => ExpectAsync(p.Callee, "x")));
            foreach (var (caller, callee) in pairs)
            {
                var (first, second) = round % 2 == 0 ? (caller, callee) : (callee, caller);
                first.LingerState = new LingerOption(round % 3 == 0, 0);
                first.Close();
                second.Close();
            }
        }

        await Workbench.WaitUntilAsync(() => ends.Links.ConnectionCount == 0, "connections are still open");
        Assert.Empty(ends.GetOpenSockets());
        GC.Collect();
        GC.WaitForPendingFinalizers();
        TaskScheduler.UnobservedTaskException -= OnUnobservedException;

        // Other tests run at the same time.
        Assert.DoesNotContain(unobserved, text => text.Contains(typeof(Armadillo.Testing.Links.TopologyLinks).Namespace!, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Disposal_resets_all_connections_including_held_ones()
    {
        await using var ends = new LinkEnds();
        var (caller, callee) = await ends.ConnectAsync();
        using var _ = caller;
        using var __ = callee;
        await ends.BlockAsync();
        await SendAsync(caller, "never");
        using var held = await ends.ConnectCallerAsync();

        await ends.Links.DisposeAsync();

        Assert.Equal(0, ends.Links.ConnectionCount);
        await ExpectResetAsync(held);
        await ExpectResetAsync(callee);
        using var late = new TcpClient();
        await Assert.ThrowsAsync<SocketException>(async () => await late.ConnectAsync(IPAddress.Loopback, ends.PeerPort, Workbench.TimeoutToken));
    }

    [Fact]
    public async Task A_taken_peer_port_is_reported_with_its_instance()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        var port = ((IPEndPoint)taken.LocalEndpoint).Port;
        await using var links = new Armadillo.Testing.Links.TopologyLinks(
            [new("b", [new("b", port, new IPEndPoint(IPAddress.Loopback, 1))], () => null, () => false)], TimeProvider.System);

        var failure = Assert.Throws<PortException>(links.Listen);

        Assert.Contains($"Port {port}, at which others reach b", failure.Message, StringComparison.Ordinal);
    }

    /// <summary>Makes a hundred round trips over an open link, which takes longer than delivering a byte that is not held.</summary>
    private static async Task AllowTimeForDeliveryAsync()
    {
        await using var open = new LinkEnds();
        var (caller, callee) = await open.ConnectAsync();
        using var _ = caller;
        using var __ = callee;
        for (var round = 0; round < 100; round++)
        {
            await SendAsync(caller, "ping");
            await ExpectAsync(callee, "ping");
            await SendAsync(callee, "pong");
            await ExpectAsync(caller, "pong");
        }
    }

    /// <summary>Waits until the counter has stopped changing.</summary>
    private static async Task WaitUntilStableAsync(Func<long> counter)
    {
        var timeout = Workbench.TimeoutToken;
        for (var (last, same) = (-1L, 0); same < 20; await Task.Delay(25, timeout))
        {
            var now = counter();
            same = now == last && now > 0 ? same + 1 : 0;
            last = now;
        }
    }
}
