using System.Net;
using System.Net.Sockets;

namespace Armadillo.Testing.Windows.Tests;

/// <summary>Offers the container engine of the tests on a loopback port, because Wine 8 has no Unix sockets.</summary>
internal sealed class EngineRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public EngineRelay()
    {
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Address => $"tcp://{_listener.LocalEndpoint}";

    public void Dispose() => _listener.Dispose();

    private static async Task CopyAsync(Socket source, Socket target)
    {
        await new NetworkStream(source).CopyToAsync(new NetworkStream(target));
        target.Shutdown(SocketShutdown.Send);
    }

    private async Task AcceptAsync()
    {
        using var client = await _listener.AcceptSocketAsync();
        _ = AcceptAsync();
        using var engine = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await engine.ConnectAsync(new UnixDomainSocketEndPoint(new Uri(Environment.GetEnvironmentVariable("DOCKER_HOST")!).LocalPath));
        await Task.WhenAll(CopyAsync(client, engine), CopyAsync(engine, client));
    }
}
