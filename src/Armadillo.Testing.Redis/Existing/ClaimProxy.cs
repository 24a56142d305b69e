using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.ForeignServers;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Existing;

/// <summary>
/// Stands between the tests and an existing server, and applies <see cref="ClaimRules"/> to their commands. ACL rules cannot do that: they
/// do not know databases, and every connection begins in database 0. Clients log in to the server itself.
/// </summary>
internal sealed class ClaimProxy : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentDictionary<Task, bool> _connections = [];
    private readonly Uri _server;
    private readonly Func<int, WrittenKeys?> _findClaim;
    private readonly Task _accepting;

    /// <param name="server">The existing server.</param>
    /// <param name="findClaim">Returns where the writes to a database are noted; null unless the run has claimed it.</param>
    public ClaimProxy(Uri server, Func<int, WrittenKeys?> findClaim)
    {
        (_server, _findClaim) = (server, findClaim);
        _listener.Start();
        Endpoint = new Uri($"{RedisInstances.Scheme}://{_listener.LocalEndpoint}");
        _accepting = AcceptAsync();
    }

    public Uri Endpoint { get; }

    /// <summary>Closes all connections.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listener.Dispose();
        await Task.WhenAll(_connections.Keys).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            try
            {
                var client = await _listener.AcceptTcpClientAsync(_stopping.Token).ConfigureAwait(false);
                _connections[RelayAsync(client)] = true;
            }
            catch (SocketException e) when (e.SocketErrorCode is SocketError.ConnectionReset or SocketError.ConnectionAborted)
            {
                // The client has given up already.
            }

            foreach (var ended in _connections.Keys.Where(connection => connection.IsCompleted))
            {
                _connections.TryRemove(ended, out _);
            }
        }
    }

    /// <summary>A failure on either side closes both, which is all that a client would see of a failed server.</summary>
    private async Task RelayAsync(TcpClient client)
    {
        using var closesClient = client;
        using var server = new TcpClient { NoDelay = true };
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        try
        {
            client.NoDelay = true;
            await KitSockets.ConnectAsync(server, _server, ended.Token).ConfigureAwait(false);
            var (clientStream, serverStream) = (client.GetStream(), server.GetStream());
            var replies = serverStream.CopyToAsync(clientStream, ended.Token);
            var commands = ForwardCommandsAsync(clientStream, serverStream, ended.Token);
            await Task.WhenAny(replies, commands).ConfigureAwait(false);
            if (commands.IsCompletedSuccessfully)
            {
                // The client may still read, and the server closes its side when it has seen the end.
                await replies.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            await ended.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(replies, commands).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or InvalidOperationException)
        {
            // The server is out of reach, or the client has gone.
        }
    }

    private async Task ForwardCommandsAsync(NetworkStream client, NetworkStream server, CancellationToken cancellationToken)
    {
        var rules = new ClaimRules(_findClaim);
        var input = PipeReader.Create(client, new StreamPipeReaderOptions(bufferSize: 1 << 16, leaveOpen: true));
        try
        {
            ReadResult received;
            do
            {
                received = await input.ReadAsync(cancellationToken).ConfigureAwait(false);
                var rest = received.Buffer;
                using var output = new MemoryStream();
                while (CommandParser.TryRead(ref rest) is { } words)
                {
                    if (words.Count > 0)
                    {
                        rules.Confine(words).WriteTo(output);
                    }
                }

                input.AdvanceTo(rest.Start, rest.End);
                output.Position = 0;
                await output.CopyToAsync(server, cancellationToken).ConfigureAwait(false);
            }
            while (!received.IsCompleted);

            server.Socket.Shutdown(SocketShutdown.Send);
        }
        finally
        {
            await input.CompleteAsync().ConfigureAwait(false);
        }
    }
}
