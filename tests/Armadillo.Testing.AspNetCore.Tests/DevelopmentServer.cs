using System.Net;
using System.Net.Sockets;

namespace Armadillo.Testing.AspNetCore.Tests;

/// <summary>Stands for a server that the library does not know. It forwards a port of its own to an instance.</summary>
internal sealed class DevelopmentServer : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Instance _target;

    public DevelopmentServer(Instance target)
    {
        _target = target;
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Address => $"{_listener.LocalEndpoint}";

    public bool HasAccepted { get; private set; }

    public string ConnectionString => _target.Access["connectionString"]
        .Replace(_target.Access["port"], $"{((IPEndPoint)_listener.LocalEndpoint).Port}", StringComparison.Ordinal);

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ForwardAsync(await _listener.AcceptTcpClientAsync());
        }
    }

    private async Task ForwardAsync(TcpClient accepted)
    {
        HasAccepted = true;
        using var client = accepted;
        using var server = new TcpClient();
        await server.ConnectAsync(IPAddress.Loopback, _target.Endpoint!.Port);
        await Task.WhenAny(client.GetStream().CopyToAsync(server.GetStream()), server.GetStream().CopyToAsync(client.GetStream()));
    }
}
