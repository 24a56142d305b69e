using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Containers.Engines;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>Forwards connections from a port of 127.0.0.1 to the port that the engine has published for a container.</summary>
/// <param name="port">The port of 127.0.0.1.</param>
/// <param name="connect">Opens a connection to the other side.</param>
internal sealed class PortRelay(int port, Func<CancellationToken, Task<Socket>> connect) : IDisposable
{
    private readonly ConnectionListener _listener = new(
        new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp),
        new IPEndPoint(IPAddress.Loopback, port),
        (caller, cancellationToken) => RelayAsync(caller, connect, cancellationToken));

    /// <summary>The port of 127.0.0.1.</summary>
    internal int Port => ((IPEndPoint)_listener.Address).Port;

    internal static PortRelay Create(int port, string host, int publishedPort) => new(port, async cancellationToken =>
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(host, publishedPort, cancellationToken).ConfigureAwait(false);
        return socket;
    });

    public void Dispose() => _listener.Dispose();

    private static async Task RelayAsync(Socket caller, Func<CancellationToken, Task<Socket>> connect, CancellationToken cancellationToken)
    {
        using var _ = caller;
        try
        {
            // Otherwise the end of a large response waits for a delayed acknowledgement.
            caller.NoDelay = true;
            using var server = await connect(cancellationToken).ConfigureAwait(false);
            Task[] copies = [CopyAsync(caller, server, cancellationToken), CopyAsync(server, caller, cancellationToken)];

            // When one direction breaks, both connections close.
            await (await Task.WhenAny(copies).ConfigureAwait(false)).ConfigureAwait(false);
            await Task.WhenAll(copies).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException or ObjectDisposedException)
        {
            // The caller sees a reset, as it would without the relay.
            caller.LingerState = new LingerOption(enable: true, seconds: 0);
        }
    }

    private static async Task CopyAsync(Socket source, Socket destination, CancellationToken cancellationToken)
    {
        var buffer = new byte[32 * 1024];
        while (await source.ReceiveAsync(buffer, SocketFlags.None, cancellationToken).ConfigureAwait(false) is var count and > 0)
        {
            for (var sent = 0; sent < count;)
            {
                sent += await destination.SendAsync(buffer.AsMemory(sent, count - sent), SocketFlags.None, cancellationToken).ConfigureAwait(false);
            }
        }

        // The other direction may still have data to send.
        destination.Shutdown(SocketShutdown.Send);
    }
}
