using System.Net.Security;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Links;

/// <summary>
/// Finds out whether the system's TLS library can serve a <see cref="TlsBridge"/>: with a key from memory, and without another thread.
/// Where it cannot, connections stay encrypted, and keep working.
/// </summary>
internal static class TlsTrial
{
    private static readonly Lazy<bool> _hasPassed = new(() => HostPlatform.IsLinux || Run());

    public static bool HasPassed => _hasPassed.Value;

    /// <summary>Connects two sessions in memory, and sends one byte.</summary>
    public static bool Run()
    {
        var inFlight = new Queue<(bool IsForServer, byte[] Bytes)>();
        var clientTransport = new TlsTransport(data => inFlight.Enqueue((true, data.ToArray())));
        var serverTransport = new TlsTransport(data => inFlight.Enqueue((false, data.ToArray())));
        using var client = new SslStream(clientTransport);
        using var server = new SslStream(serverTransport);
        var exchange = Task.WhenAll(SendAsync(client), ReceiveAsync(server));
        while (inFlight.TryDequeue(out var chunk))
        {
            (chunk.IsForServer ? serverTransport : clientTransport).Add(chunk.Bytes);
        }

        // Reading the exception marks it as observed.
        return exchange is { Exception: null, IsCompleted: true };
    }

    private static async Task SendAsync(SslStream client)
    {
        await client.AuthenticateAsClientAsync(TlsBridge.CreateClientOptions()).ConfigureAwait(false);
        await client.WriteAsync(new byte[1]).ConfigureAwait(false);
    }

    private static async Task ReceiveAsync(SslStream server)
    {
        await server.AuthenticateAsServerAsync(TlsBridge.CreateServerOptions(LinkCertificates.SelfSigned)).ConfigureAwait(false);
        await server.ReadExactlyAsync(new byte[1]).ConfigureAwait(false);
    }
}
