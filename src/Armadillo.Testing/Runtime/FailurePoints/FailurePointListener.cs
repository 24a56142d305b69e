using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Armadillo.FailurePoints;

namespace Armadillo.Testing.FailurePoints;

/// <summary>Serves the requests of one launch of an application; see <see cref="TestHostClient"/>.</summary>
internal sealed class FailurePointListener : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly string _secret = RandomNumberGenerator.GetHexString(32, lowercase: true);
    private readonly CancellationTokenSource _end = new();

    public FailurePointListener() => _listener.Start();

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>What tells the application where to connect.</summary>
    public IEnumerable<KeyValuePair<string, string>> Variables =>
    [
        new(TestHostClient.PortVariable, Port.ToString(CultureInfo.InvariantCulture)),
        new(TestHostClient.SecretVariable, _secret),
    ];

    /// <summary>Responds until the process has exited, and then disposes itself. Earlier callers have waited in the backlog.</summary>
    public async Task ServeAsync(FailurePointSet points, Task exited)
    {
        var accepting = AcceptAsync(points, _end.Token);
        await Task.WhenAny(exited).ConfigureAwait(false);
        await _end.CancelAsync().ConfigureAwait(false);
        await accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Dispose();
    }

    public void Dispose()
    {
        _listener.Dispose();
        _end.Dispose();
    }

    private async Task AcceptAsync(FailurePointSet points, CancellationToken cancellationToken)
    {
        while (true)
        {
            var socket = await _listener.AcceptSocketAsync(cancellationToken).ConfigureAwait(false);
            _ = RespondAsync(socket, points, cancellationToken);
        }
    }

    private async Task RespondAsync(Socket socket, FailurePointSet points, CancellationToken cancellationToken)
    {
        using var stream = new NetworkStream(socket, ownsSocket: true);
        try
        {
            socket.NoDelay = true;
            var expected = Encoding.ASCII.GetBytes($"{_secret}\n");
            var given = new byte[expected.Length];
            await stream.ReadExactlyAsync(given, cancellationToken).ConfigureAwait(false);
            using var reader = new StreamReader(stream);
            while (CryptographicOperations.FixedTimeEquals(expected, given)
                && (await reader.ReadLineAsync(cancellationToken).ConfigureAwait(false))?.Split(' ') is [var trace, var group, var name])
            {
                var hit = new FailurePointHit(trace, Uri.UnescapeDataString(group), Uri.UnescapeDataString(name));
                var response = await points.RespondAsync(hit, cancellationToken).ConfigureAwait(false);
                await stream.WriteAsync(Encoding.UTF8.GetBytes($"{response}\n"), cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            // The process has exited, or the caller has cancelled its wait.
        }
    }
}
