using System.Net;
using System.Net.Sockets;
using System.Text;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Links;
using Armadillo.Testing.Native;
using Armadillo.Testing.Tests.Processes;

namespace Armadillo.Testing.Tests.Links;

/// <summary>A link whose two ends are both in the test: the test host connects as instance <c>a</c> and listens as <c>b</c>.</summary>
internal sealed class LinkEnds : IAsyncDisposable
{
    private readonly TimeProvider _time;
    private readonly List<Socket> _sockets = [];

    public LinkEnds(TimeProvider? time = null)
    {
        _time = time ?? TimeProvider.System;
        Listener.Start();
        using var probe = new TcpListener(IPAddress.Loopback, 0);
        probe.Start();
        PeerPort = ((IPEndPoint)probe.LocalEndpoint).Port;
        probe.Stop();
        var self = new ProcessIdentity(Environment.ProcessId, ProcessTable.GetStartTicks(Environment.ProcessId)!.Value);
        Links = new TopologyLinks(
            [
                new LinkEndpoint("a", [], () => self, () => false),
                new LinkEndpoint("b", [new LinkTarget("b", PeerPort, (IPEndPoint)Listener.LocalEndpoint)], () => null, () => false),
            ],
            _time);
        Links.Listen();
    }

    public TopologyLinks Links { get; }

    public TcpListener Listener { get; } = new(IPAddress.Loopback, 0);

    public int PeerPort { get; }

    public static LinkScope Everything { get; } = new([new LinkRoute(null, "b")]);

    public static LinkScope Requests { get; } = Everything with { Directions = LinkDirections.Requests };

    public static LinkScope Responses { get; } = Everything with { Directions = LinkDirections.Responses };

    public Task<LinkFault> BlockAsync() => ApplyAsync(() => new BlockEffect(), new LinkScope([new LinkRoute(new LinkCaller("a"), "b")]));

    public Task<LinkFault> DelayAsync(int milliseconds) =>
        ApplyAsync(() => new DelayEffect(TimeSpan.FromMilliseconds(milliseconds), TimeSpan.Zero));

    public async Task<LinkFault> ApplyAsync(Func<LinkEffect> createEffect, LinkScope? scope = null)
    {
        var fault = new LinkFault("fault", scope ?? Everything, createEffect, _time);
        await Links.ApplyAsync(fault);
        return fault;
    }

    /// <summary>Returns when the link has handled everything that was sent so far.</summary>
    public void Flush() => _ = Links.ConnectionCount;

    public async Task<Socket> ConnectCallerAsync()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _sockets.Add(socket);
        await socket.ConnectAsync(IPAddress.Loopback, PeerPort, Workbench.TimeoutToken);
        return socket;
    }

    /// <summary>Opens a connection and returns both of its ends.</summary>
    public async Task<(Socket Caller, Socket Callee)> ConnectAsync()
    {
        var caller = await ConnectCallerAsync();
        _sockets.Add(await Listener.AcceptSocketAsync(Workbench.TimeoutToken));
        return (caller, _sockets[^1]);
    }

    public static async Task SendAsync(Socket end, string text) => await end.SendAsync(Encoding.ASCII.GetBytes(text), Workbench.TimeoutToken);

    /// <summary>Reads as many characters as the text has and compares them.</summary>
    public static async Task ExpectAsync(Socket end, string text)
    {
        var buffer = new byte[text.Length];
        for (var read = 0; read < buffer.Length;)
        {
            var count = await end.ReceiveAsync(buffer.AsMemory(read), Workbench.TimeoutToken);
            Assert.True(count > 0, $"only {read} of {text}");
            read += count;
        }

        Assert.Equal(text, Encoding.ASCII.GetString(buffer));
    }

    public static async Task ExpectEndAsync(Socket end) => Assert.Equal(0, await end.ReceiveAsync(new byte[1], Workbench.TimeoutToken));

    public static async Task ExpectResetAsync(Socket end) => Assert.Equal(
        SocketError.ConnectionReset, (await Assert.ThrowsAsync<SocketException>(async () => await end.ReceiveAsync(new byte[1], Workbench.TimeoutToken))).SocketErrorCode);

    /// <summary>Returns the sockets on either port that a process still holds, except listening ones.</summary>
    public IReadOnlyList<string> GetOpenSockets()
    {
        string[] ports = [$":{PeerPort:X4} ", $":{((IPEndPoint)Listener.LocalEndpoint).Port:X4} "];
        return [.. File.ReadAllLines("/proc/net/tcp").Where(line => ports.Any(p => line.Contains(p, StringComparison.Ordinal)))
            .Where(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is var fields && fields[3] != "0A" && fields[9] != "0")];
    }

    public async ValueTask DisposeAsync()
    {
        await Links.DisposeAsync();
        Listener.Dispose();
        _sockets.ForEach(socket => socket.Dispose());
    }
}
