using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Laptop;

/// <summary>Forwards the engine's API to the laptop, and each port that the API reports as published, as Docker Desktop does.</summary>
internal sealed partial class DesktopProxy : IDisposable
{
    /// <summary>Longer than the text of one port, which two reads may split.</summary>
    private const int Overlap = 64;

    private readonly Socket _api = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly HashSet<int> _ports = [];
    private readonly EndPoint _engine;

    public DesktopProxy(string socket, string engineSocket)
    {
        _engine = new UnixDomainSocketEndPoint(engineSocket);
        _api.Bind(new UnixDomainSocketEndPoint(socket));
        _api.Listen();
    }

    /// <param name="laptop">The ID of a process in the laptop's network.</param>
    public Task ServeAsync(int laptop) => AcceptAsync(_api, _engine, () =>
    {
        var text = "";
        return response =>
        {
            text = text[Math.Max(0, text.Length - Overlap)..] + Encoding.Latin1.GetString(response.Span);
            foreach (Match match in PublishedPort().Matches(text))
            {
                Publish(laptop, int.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture));
            }
        };
    });

    public void Dispose() => _api.Dispose();

    [GeneratedRegex("\"HostIp\":\"127\\.0\\.0\\.1\",\"HostPort\":\"([0-9]+)\"")]
    private static partial Regex PublishedPort();

    private static async Task AcceptAsync(Socket listener, EndPoint target, Func<Action<ReadOnlyMemory<byte>>>? createReader)
    {
        while (true)
        {
            _ = RelayAsync(await listener.AcceptAsync(), target, createReader?.Invoke());
        }
    }

    private static async Task RelayAsync(Socket client, EndPoint target, Action<ReadOnlyMemory<byte>>? readResponse)
    {
        using var _ = client;
        using var server = new Socket(target.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            if (target is IPEndPoint)
            {
                client.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.NoDelay, true);
                server.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.NoDelay, true);
            }

            await server.ConnectAsync(target);
            Task[] copies = [CopyAsync(client, server, read: null), CopyAsync(server, client, readResponse)];
            await await Task.WhenAny(copies);
            await Task.WhenAll(copies);
        }
        catch (SocketException)
        {
            // Both connections close.
        }
    }

    private static async Task CopyAsync(Socket source, Socket destination, Action<ReadOnlyMemory<byte>>? read)
    {
        var buffer = new byte[64 * 1024];
        while (await source.ReceiveAsync(buffer) is var count and > 0)
        {
            read?.Invoke(buffer.AsMemory(0, count));
            await destination.SendAsync(buffer.AsMemory(0, count));
        }

        destination.Shutdown(SocketShutdown.Send);
    }

    private void Publish(int laptop, int port)
    {
        lock (_ports)
        {
            if (_ports.Add(port))
            {
                var address = new IPEndPoint(IPAddress.Loopback, port);
                var listener = NetworkNamespace.CreateSocket(laptop);
                listener.Bind(address);
                listener.Listen();
                _ = AcceptAsync(listener, address, createReader: null);
            }
        }
    }
}
