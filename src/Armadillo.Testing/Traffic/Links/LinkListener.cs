using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.Links;

/// <summary>The port of one link. While it is closed, connections are refused as by a server that does not run.</summary>
internal sealed class LinkListener(LinkTarget target, LinkLoop loop, Action<Socket> onAccepted)
{
    private const int Backlog = 512;
    private static readonly TimeSpan _pauseAfterError = TimeSpan.FromMilliseconds(25);

    private LinkSocket? _socket;

    public LinkTarget Target => target;

    public bool IsOpen => _socket is not null;

    /// <summary>Whether its instance has no process.</summary>
    public bool IsInstanceDown { get; set; }

    /// <summary>Whether it has ever accepted a connection.</summary>
    public bool WasUsed { get; private set; }

    /// <exception cref="PortException">A process outside of this library has taken the port.</exception>
    public void Open()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, target.Port));
            socket.Listen(Backlog);
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new PortException($"Port {target.Port}, at which others reach {target.Server}, cannot be listened on: {e.Message}.");
        }

        _socket = loop.Add(socket, Accept, static () => { });
        _socket.WantsToRead = true;
    }

    public void Close()
    {
        // A process that is being launched has a copy of the socket, which would go on listening.
        _socket?.TryShutDown(SocketShutdown.Both);
        loop.Close(_socket, reset: false);
        _socket = null;
    }

    private void Accept()
    {
        var listener = _socket!;
        try
        {
            var count = 0;
            do
            {
                WasUsed = true;
                onAccepted(listener.Socket.Accept());
            }
            while (++count < Backlog && listener.Socket.Poll(0, SelectMode.SelectRead));
        }
        catch (SocketException)
        {
            // The caller has disconnected, or the process is briefly out of file descriptors.
            listener.WantsToRead = false;
            _ = ResumeAsync(listener);
        }
    }

    private async Task ResumeAsync(LinkSocket listener)
    {
        await Task.Delay(_pauseAfterError, TimeProvider.System).ConfigureAwait(false);
        loop.Post(() => listener.WantsToRead = true);
    }
}
