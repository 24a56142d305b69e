using System.Net.Sockets;
using Armadillo.Testing.Links;
using Armadillo.Testing.Tests.Processes;
using Armadillo.Testing.Tests.Time;
using static Armadillo.Testing.Tests.Links.LinkEnds;

namespace Armadillo.Testing.Tests.Links;

/// <summary>What each kind of fault does to the bytes of a connection, on a clock that the test moves.</summary>
public sealed class LinkEffectTests : IAsyncLifetime
{
    private readonly ManualTime _time = new();
    private LinkEnds _ends = null!;
    private Socket _caller = null!;
    private Socket _callee = null!;

    public async Task InitializeAsync()
    {
        _ends = new LinkEnds(_time);
        (_caller, _callee) = await _ends.ConnectAsync();
        await SendAsync(_caller, "hello");
        await ExpectAsync(_callee, "hello");
    }

    public Task DisposeAsync() => _ends.DisposeAsync().AsTask();

    [Fact]
    public async Task A_drop_discards_one_direction_and_resets_the_connection_when_it_ends()
    {
        var (idleCaller, idleCallee) = await _ends.ConnectAsync();
        var fault = await _ends.ApplyAsync(() => new DropEffect(closeAfter: null), Responses);

        await SendAsync(_caller, "commit");
        await ExpectAsync(_callee, "commit");
        await SendAsync(_callee, "done");
        _callee.Close();
        _ends.Flush();
        Assert.False(_caller.Poll(0, SelectMode.SelectRead));
        _ends.Links.Heal(fault);

        await ExpectResetAsync(_caller);
        Assert.Equal((1, 4), (fault.AffectedConnections, fault.AffectedBytes));
        await SendAsync(idleCallee, "intact");
        await ExpectAsync(idleCaller, "intact");
    }

    [Fact]
    public async Task A_drop_closes_the_connection_after_its_time()
    {
        await _ends.ApplyAsync(() => new DropEffect(TimeSpan.FromSeconds(3)));
        await SendAsync(_caller, "lost");

        Advance(2999);
        Assert.False(_caller.Poll(0, SelectMode.SelectRead));
        Advance(1);

        await ExpectEndAsync(_caller);
        await ExpectEndAsync(_callee);
    }

    [Fact]
    public async Task A_cut_delivers_exactly_its_bytes_and_then_closes_both_ends()
    {
        var fault = await _ends.ApplyAsync(() => new CutEffect(5, LinkChunkKind.Cut), Responses);
        await SendAsync(_callee, "abc");
        await ExpectAsync(_caller, "abc");
        await SendAsync(_caller, "requests do not count");
        await ExpectAsync(_callee, "requests do not count");
        Assert.Equal(0, fault.AffectedConnections);

        await SendAsync(_callee, "defgh");

        await ExpectAsync(_caller, "de");
        await ExpectEndAsync(_caller);
        await ExpectEndAsync(_callee);
        Assert.Equal((1, 3), (fault.AffectedConnections, fault.AffectedBytes));
        _caller.Close();
        _callee.Close();
        await Workbench.WaitUntilAsync(() => _ends.Links.ConnectionCount == 0, "the connection is still open");
    }

    [Fact]
    public async Task A_reset_in_place_of_data_is_delayed_like_data()
    {
        await _ends.DelayAsync(500);
        await _ends.ApplyAsync(() => new CutEffect(0, LinkChunkKind.Reset), LinkEnds.Requests);
        await SendAsync(_caller, "never");

        Advance(499);
        Assert.False(_caller.Poll(0, SelectMode.SelectRead));
        Advance(1);

        await ExpectResetAsync(_caller);
        await ExpectResetAsync(_callee);
    }

    [Fact]
    public async Task Delays_add_up_and_a_link_stays_blocked_until_its_last_block_ends()
    {
        var (block, other) = (await _ends.BlockAsync(), await _ends.BlockAsync());
        await _ends.DelayAsync(10);
        await _ends.DelayAsync(200);
        await SendAsync(_caller, "a");
        Advance(1000);
        await SendAsync(_caller, "b");

        _ends.Links.Heal(block);
        Assert.Equal(0, _callee.Available);
        _ends.Links.Heal(other);
        await ExpectAsync(_callee, "a");
        Advance(209);
        Assert.Equal(0, _callee.Available);
        Advance(1);

        await ExpectAsync(_callee, "b");
    }

    [Fact]
    public async Task Jitter_varies_the_delay_within_its_bounds()
    {
        await _ends.ApplyAsync(() => new DelayEffect(TimeSpan.FromMilliseconds(100), TimeSpan.FromMilliseconds(50)));
        var delays = new HashSet<int>();
        for (var round = 0; round < 30; round++)
        {
            await SendAsync(_caller, "x");
            var delay = 0;
            for (; _callee.Available == 0 && delay < 200; delay += 10)
            {
                Advance(10);
            }

            await ExpectAsync(_callee, "x");
            delays.Add(delay);
        }

        Assert.All(delays, delay => Assert.InRange(delay, 50, 160));
        Assert.True(delays.Min() < delays.Max() - 20, string.Join(' ', delays));
    }

    [Fact]
    public async Task A_bandwidth_limit_delivers_at_its_rate_and_saves_nothing_up()
    {
        var fault = await _ends.ApplyAsync(() => new BandwidthEffect(1000));
        Advance(60_000);
        await SendAsync(_caller, new string('x', 1000));

        for (var elapsed = 20; elapsed <= 500; elapsed += 20)
        {
            Advance(20);
            await Workbench.WaitUntilAsync(() => _callee.Available >= elapsed, "the data is late");
            Assert.Equal(elapsed, _callee.Available);
        }

        _ends.Links.Heal(fault);
        await ExpectAsync(_callee, new string('x', 1000));
    }

    [Fact]
    public async Task Slicing_does_not_lower_a_bandwidth_limit()
    {
        await _ends.ApplyAsync(() => new BandwidthEffect(1000));
        await _ends.ApplyAsync(() => new SliceEffect(2, variation: 0, TimeSpan.Zero));
        await SendAsync(_caller, new string('x', 100));

        Advance(2);

        await ExpectAsync(_callee, "xx");
    }

    [Fact]
    public async Task Slices_arrive_one_by_one()
    {
        await _ends.ApplyAsync(() => new SliceEffect(3, variation: 0, TimeSpan.FromMilliseconds(5)));
        await SendAsync(_caller, "abcdefgh");

        foreach (var slice in new[] { "abc", "def", "gh" })
        {
            await ExpectAsync(_callee, slice);
            _ends.Flush();
            Assert.Equal(0, _callee.Available);
            Advance(5);
        }
    }

    [Fact]
    public async Task A_slow_close_delays_only_the_end_of_the_stream()
    {
        var fault = await _ends.ApplyAsync(() => new CloseDelayEffect(TimeSpan.FromSeconds(2)));
        await SendAsync(_callee, "bye");
        await ExpectAsync(_caller, "bye");
        Assert.Equal(0, fault.AffectedConnections);
        _callee.Close();

        Advance(1999);
        Assert.False(_caller.Poll(0, SelectMode.SelectRead));
        Advance(1);

        await ExpectEndAsync(_caller);
        Assert.Equal(1, fault.AffectedConnections);
    }

    [Fact]
    public async Task A_fault_begins_at_a_request_whose_text_is_split_between_two_reads()
    {
        await _ends.ApplyAsync(() => new CutEffect(0, LinkChunkKind.Reset), Responses with { RequestText = "COMMIT"u8.ToArray() });
        await SendAsync(_caller, "READ COMMITTED; COM");
        await ExpectAsync(_callee, "READ COMMITTED; COM");
        await SendAsync(_callee, "COMMIT in a response");
        await ExpectAsync(_caller, "COMMIT in a response");

        await SendAsync(_caller, "MIT");
        await ExpectAsync(_callee, "MIT");
        await SendAsync(_callee, "done");

        await ExpectResetAsync(_caller);
    }

    [Fact]
    public async Task Discarding_a_fault_delivers_nothing_that_it_holds_and_spares_idle_connections()
    {
        var (idleCaller, idleCallee) = await _ends.ConnectAsync();
        var fault = await _ends.BlockAsync();
        await SendAsync(_caller, "held");
        var late = await _ends.ConnectCallerAsync();
        await SendAsync(late, "held, too");

        _ends.Links.Discard([fault]);

        await ExpectEndAsync(_callee);
        await ExpectResetAsync(_caller);
        await ExpectResetAsync(late);
        Assert.False(_ends.Listener.Pending());
        await SendAsync(idleCaller, "intact");
        await ExpectAsync(idleCallee, "intact");
    }

    [Fact]
    public async Task The_links_are_settled_when_the_server_has_responded_to_a_late_request()
    {
        var fault = await _ends.BlockAsync();
        await SendAsync(_caller, "late");
        _ends.Links.Heal(fault);
        await ExpectAsync(_callee, "late");

        var settled = _ends.Links.WaitUntilSettledAsync(TimeSpan.FromMinutes(10), includesInstances: true, Workbench.TimeoutToken);
        Assert.False(settled.IsCompleted);
        await SendAsync(_callee, "done");

        await settled;
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Faults_that_lose_nothing_keep_the_stream_intact_however_they_come_and_go(int seed)
    {
        await using var ends = new LinkEnds();
        var (caller, callee) = await ends.ConnectAsync();
        var random = new Random(seed);
        var sent = new byte[300_000];
        random.NextBytes(sent);
        var received = new byte[sent.Length];
        await using var stream = new NetworkStream(callee);
        var receiving = stream.ReadExactlyAsync(received, Workbench.TimeoutToken);
        Func<LinkEffect>[] effects =
        [
            () => new BlockEffect(),
            () => new DelayEffect(TimeSpan.FromMilliseconds(2), TimeSpan.FromMilliseconds(2)),
            () => new BandwidthEffect(50_000),
            () => new SliceEffect(7, 6, TimeSpan.Zero),
        ];
        var faults = new List<LinkFault>();

        foreach (var part in sent.Chunk(1500))
        {
            await caller.SendAsync(part);
            if (faults.Count > 0 && random.Next(2) == 0)
            {
                var index = random.Next(faults.Count);
                ends.Links.Heal(faults[index]);
                faults.RemoveAt(index);
            }
            else
            {
                faults.Add(await ends.ApplyAsync(effects[random.Next(effects.Length)]));
            }
        }

        faults.ForEach(fault => ends.Links.Heal(fault));
        await receiving;
        Assert.Equal(sent, received);
    }

    /// <summary>Moves the clock after the link has taken what was sent, and lets it deliver what is due.</summary>
    private void Advance(int milliseconds)
    {
        _ends.Flush();
        _time.Advance(TimeSpan.FromMilliseconds(milliseconds));
        _ends.Flush();
    }
}
