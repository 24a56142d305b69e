using System.Net;
using System.Net.Sockets;
using System.Text;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Http;

/// <summary>Creates HTTP clients that connect as the spec requires: with HTTP/2, or through unix sockets.</summary>
internal sealed record ArangoHttpClientFactory(bool Http2, bool UnixSockets)
{
    /// <summary>The kernel limits socket paths to 108 bytes, including a terminating zero.</summary>
    private const int MaxSocketPathLength = 107;

    /// <summary>What the clients may change on an existing deployment; null for no limit.</summary>
    public DeploymentClaims? Claims { get; init; }

    /// <summary>Path of a server's unix socket.</summary>
    /// <exception cref="SpecException">It is too long for the kernel.</exception>
    public static string GetSocketPath(InstanceDirectories directories) =>
        Path.Combine(directories.Root, "arangod.sock") is var path && Encoding.UTF8.GetByteCount(path) <= MaxSocketPathLength
            ? path
            : throw new SpecException("ArangoDB", [$"UnixSockets: the path '{path}' has more than {MaxSocketPathLength} bytes. Choose a shorter directory with the option RootDirectory."]);

    /// <summary>Creates a client for the library's own work on some servers.</summary>
    public HttpClient CreateClient(IReadOnlyList<IInstanceInfo> servers) =>
        LoopbackHttp.CreateClient(CreateHandler(port => servers.FirstOrDefault(server => server.Endpoint?.Port == port)));

    /// <summary>Creates a client for a running topology, which hits the failure points of the tested servers.</summary>
    public HttpClient CreateClient(Topology topology, IReadOnlyList<Instance> testedServers)
    {
        var handler = CreateHandler(port =>
            topology.Instances.FirstOrDefault(server => server.Endpoint?.Port == port || server.ClientEndpoint?.Port == port));
        return LoopbackHttp.CreateClient(new WriteNotingHandler(topology, new FailurePointHandler(testedServers, handler)));
    }

    private ContentLengthHandler CreateHandler(Func<int, IInstanceInfo?> findByPort)
    {
        var handler = LoopbackHttp.CreateHandler();
        if (UnixSockets)
        {
            handler.ConnectCallback = (context, token) => ConnectAsync(findByPort(context.DnsEndPoint.Port), context.DnsEndPoint, token);
        }

        HttpMessageHandler transport = Http2 ? new Http2Handler(handler) : handler;
        return new ContentLengthHandler(Claims is null ? transport : new ClaimsHandler(Claims, transport));
    }

    /// <summary>Uses TCP for an address that belongs to no server of the topology.</summary>
    private static ValueTask<Stream> ConnectAsync(IInstanceInfo? server, DnsEndPoint address, CancellationToken cancellationToken)
    {
        if (server is null)
        {
            return ConnectAsync(new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true }, address, cancellationToken);
        }

        var file = new UnixDomainSocketEndPoint(GetSocketPath(server.Directories));
        return ConnectAsync(new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified), file, cancellationToken);
    }

    private static async ValueTask<Stream> ConnectAsync(Socket socket, EndPoint endpoint, CancellationToken cancellationToken)
    {
        try
        {
            await socket.ConnectAsync(endpoint, cancellationToken).ConfigureAwait(false);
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
