using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Armadillo.Testing.ArangoDb.Http;

/// <summary>Creates HTTP clients that connect as the spec requires: with HTTP/2, or through unix sockets.</summary>
internal static class ArangoHttpClientFactory
{
    /// <summary>The kernel limits socket paths to 108 bytes, including a terminating zero.</summary>
    private const int MaxSocketPathLength = 107;

    /// <summary>Path of a server's unix socket.</summary>
    /// <exception cref="SpecException">It is too long for the kernel.</exception>
    public static string GetSocketPath(InstanceDirectories directories) =>
        Path.Combine(directories.Root, "arangod.sock") is var path && Encoding.UTF8.GetByteCount(path) <= MaxSocketPathLength
            ? path
            : throw new SpecException("ArangoDB", [$"UnixSockets: the path '{path}' has more than {MaxSocketPathLength} bytes. Choose a shorter directory with the option RootDirectory."]);

    public static HttpClient CreateClient(Topology topology, bool http2, bool unixSockets, IReadOnlyList<Instance> testedServers)
    {
        var handler = LoopbackHttp.CreateHandler();
        if (unixSockets)
        {
            handler.ConnectCallback = (context, token) => ConnectAsync(topology, context.DnsEndPoint, token);
        }

        return LoopbackHttp.CreateClient(
            new FailurePointHandler(testedServers, new ContentLengthHandler(http2 ? new Http2Handler(handler) : handler)));
    }

    private static async ValueTask<Stream> ConnectAsync(Topology topology, DnsEndPoint endpoint, CancellationToken cancellationToken)
    {
        var instance = topology.Instances.First(i => i.Endpoint?.Port == endpoint.Port || i.ClientEndpoint?.Port == endpoint.Port);
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(GetSocketPath(instance.Directories)), cancellationToken).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Without TLS the protocol is not negotiated, so the client must use HTTP/2 from the start.</summary>
    private sealed class Http2Handler(HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            (request.Version, request.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
            return base.SendAsync(request, cancellationToken);
        }
    }
}
