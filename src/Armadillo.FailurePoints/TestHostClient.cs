using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Armadillo.FailurePoints;

/// <summary>
/// Asks the test host at each failure point what to do, so that the host alone knows what is set. A connection begins with a line that
/// has the secret. A request is a line with the trace id, the group and the name of the point; a response is a line with a verb and
/// its text. Fields are percent-encoded and separated by spaces. The host delays its response to pause the caller.
/// </summary>
/// <remarks>Armadillo.Testing compiles this file, too, for applications that do not reference this package.</remarks>
internal sealed class TestHostClient(int port, string secret)
{
    public const string PortVariable = "ARMADILLO_FAILURE_POINTS_PORT";
    public const string SecretVariable = "ARMADILLO_FAILURE_POINTS_SECRET";
    public const string ActivitiesVariable = "ARMADILLO_FAILURE_POINTS_ACTIVITIES";
    public const string Continue = "continue";
    public const string Throw = "throw";
    public const string Return = "return";

    /// <summary>Each hit has a connection to itself, because it may be paused.</summary>
    private readonly ConcurrentBag<Connection> _idle = [];

    /// <summary>Returns the client of the test host that has started this process; null when none has.</summary>
    public static TestHostClient? FromEnvironment() =>
        ushort.TryParse(Environment.GetEnvironmentVariable(PortVariable), CultureInfo.InvariantCulture, out var port)
        && Environment.GetEnvironmentVariable(SecretVariable) is { Length: > 0 } secret
            ? new TestHostClient(port, secret)
            : null;

    /// <summary>Returns the verb and the text of a response.</summary>
    public static (string Verb, string Text) Parse(string response) =>
        response.Split(' ', 2) is [var verb, var text] ? (verb, Uri.UnescapeDataString(text)) : (response, "");

    /// <param name="group">What stays the same when the point is passed with other data.</param>
    /// <param name="name">Name of the point.</param>
    public string Ask(string group, string name)
    {
        Connection? connection = null;
        try
        {
            connection = Take();
            connection.Stream.Write(Compose(group, name));
            return Finish(connection, connection.Reader.ReadLine());
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            return Finish(connection, response: null);
        }
    }

    public async Task<string> AskAsync(string name, CancellationToken cancellationToken)
    {
        Connection? connection = null;
        try
        {
            connection = Take();
            await connection.Stream.WriteAsync(Compose(name, name), cancellationToken).ConfigureAwait(false);
            return Finish(connection, await connection.Reader.ReadLineAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            return Finish(connection, response: null);
        }
        catch (OperationCanceledException)
        {
            connection?.Reader.Dispose();
            throw;
        }
    }

    private static byte[] Compose(string group, string name) => Encoding.UTF8.GetBytes(
        $"{Activity.Current?.TraceId.ToHexString()} {Uri.EscapeDataString(group)} {Uri.EscapeDataString(name)}\n");

    /// <summary>Without a host, the application goes on as in production.</summary>
    private string Finish(Connection? connection, string? response)
    {
        if (response is null)
        {
            connection?.Reader.Dispose();
            return Continue;
        }

        _idle.Add(connection!);
        return response;
    }

    private Connection Take()
    {
        if (_idle.TryTake(out var connection))
        {
            return connection;
        }

        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            socket.Connect(IPAddress.Loopback, port);
            socket.Send(Encoding.UTF8.GetBytes($"{secret}\n"));
            var stream = new NetworkStream(socket, ownsSocket: true);
            return new Connection(stream, new StreamReader(stream));
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private sealed record Connection(NetworkStream Stream, StreamReader Reader);
}
