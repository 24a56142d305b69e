using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text;
using Npgsql;

namespace Armadillo.Testing.Postgres.Confinement;

/// <summary>
/// The address at which migrations reach an existing server. They need a superuser, whom the server cannot confine to one database, and
/// only their connections show what includes, psql's commands and code really send. So the proxy applies <see cref="MigrationRules"/>.
/// </summary>
internal sealed class MigrationProxy : IAsyncDisposable
{
    private const int CancelRequest = 80877102;
    private const int GssEncryptionRequest = 80877104;
    private const int CleartextPasswordRequest = 3;
    private const int SaslRequest = 10;
    private const int BufferSize = 64 * 1024;

    /// <summary>Tools such as DbUp connect to it to find out whether their database exists.</summary>
    private const string LookupDatabase = "postgres";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopSource = new();
    private readonly ServerConnector _connector;
    private readonly PostgresAccess _access;
    private readonly MigrationRules _rules;
    private readonly Task _serving;

    /// <param name="access">The server. The migrations run in its template.</param>
    public MigrationProxy(PostgresAccess access)
    {
        _access = access;
        _connector = new ServerConnector(access.CreateSuperuserBuilder(OwnDatabase));
        _rules = new MigrationRules(access.Names.Prefix);
        _listener.Start();
        _serving = AcceptAsync(_stopSource.Token);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    private string OwnDatabase => _access.Names.Template;

    /// <summary>Closes all connections.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopSource.CancelAsync().ConfigureAwait(false);
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listener.Dispose();
        _stopSource.Dispose();
    }

    /// <summary>Declines encryption, which loopback does not need, and returns the message that follows.</summary>
    private static async Task<WireMessage> ReadStartupAsync(Stream client, CancellationToken cancellationToken)
    {
        while (true)
        {
            var message = await WireMessage.ReadAsync(client, isFirst: true, cancellationToken).ConfigureAwait(false);
            if (message.Code is not (ServerConnector.SslRequest or GssEncryptionRequest))
            {
                return message;
            }

            await client.WriteAsync("N"u8.ToArray(), cancellationToken).ConfigureAwait(false);
        }
    }

    private static string? FindParameter(WireMessage startup, string name) =>
        Encoding.UTF8.GetString(startup.Body.AsSpan(sizeof(int))).Split('\0').Chunk(2)
            .LastOrDefault(parameter => parameter.Length == 2 && parameter[0] == name)?[1];

    /// <summary>Passes the server's first response on. Any login other than SCRAM continues between the client and the server.</summary>
    private static async Task LogInAsync(Stream client, Stream server, CancellationToken cancellationToken)
    {
        var response = await WireMessage.ReadAsync(server, isFirst: false, cancellationToken).ConfigureAwait(false);
        if (response is { Type: 'R', Code: SaslRequest })
        {
            await WireMessage.FromCode('R', CleartextPasswordRequest).WriteAsync(client, cancellationToken).ConfigureAwait(false);
            var password = await WireMessage.ReadAsync(client, isFirst: false, cancellationToken).ConfigureAwait(false);
            response = await ScramLogin.RunAsync(server, Encoding.UTF8.GetString(password.Body).TrimEnd('\0'), cancellationToken)
                .ConfigureAwait(false);
        }

        await response.WriteAsync(client, cancellationToken).ConfigureAwait(false);
    }

    private async Task AcceptAsync(CancellationToken cancellationToken)
    {
        var sessions = new List<Task>();
        try
        {
            while (true)
            {
                var socket = await _listener.AcceptSocketAsync(cancellationToken).ConfigureAwait(false);
                sessions.RemoveAll(session => session.IsCompleted);
                sessions.Add(ServeAsync(socket, cancellationToken));
            }
        }
        finally
        {
            await Task.WhenAll(sessions).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ServeAsync(Socket socket, CancellationToken cancellationToken)
    {
        using var client = new NetworkStream(socket, ownsSocket: true);
        try
        {
            socket.NoDelay = true;
            if (await RunSessionAsync(client, cancellationToken).ConfigureAwait(false) is { } error)
            {
                await error.WriteAsync(client, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            // The client has gone, or the migrations are over.
        }
    }

    /// <returns>The error with which the session is refused; null when it has run.</returns>
    private async Task<WireMessage?> RunSessionAsync(Stream client, CancellationToken cancellationToken)
    {
        var startup = await ReadStartupAsync(client, cancellationToken).ConfigureAwait(false);
        var database = startup.Code == CancelRequest ? OwnDatabase : FindParameter(startup, "database") ?? FindParameter(startup, "user");
        if (database == LookupDatabase)
        {
            startup = startup with { Body = [.. startup.Body.AsSpan(..^1), .. "default_transaction_read_only\0on\0\0"u8] };
        }
        else if (database != OwnDatabase)
        {
            var refusal = $"{GuardStatements.Refusal} connect to the database {database}. {GuardStatements.Advice}";
            return WireMessage.CreateFatalError(PostgresErrorCodes.InsufficientPrivilege, refusal);
        }

        try
        {
            using var server = await _connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
            await startup.WriteAsync(server, cancellationToken).ConfigureAwait(false);
            if (startup.Code != CancelRequest)
            {
                await LogInAsync(client, server, cancellationToken).ConfigureAwait(false);
            }

            var isPsql = FindParameter(startup, "application_name") == "psql";
            await RelayAsync(client, server, database == OwnDatabase, isPsql, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (e is IOException or SocketException or AuthenticationException or CryptographicException)
        {
            return WireMessage.CreateFatalError(PostgresErrorCodes.ConnectionFailure, $"cannot reach the existing server: {e.Message}");
        }
    }

    private async Task RelayAsync(Stream client, Stream server, bool isOwnDatabase, bool isPsql, CancellationToken cancellationToken)
    {
        using var endSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] directions = [server.CopyToAsync(client, endSource.Token), ForwardRequestsAsync(endSource.Token)];
        await Task.WhenAny(directions).ConfigureAwait(false);
        await endSource.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(directions).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task ForwardRequestsAsync(CancellationToken token)
        {
            // Not disposed, which would close the connection.
            var requests = new BufferedStream(client, BufferSize);
            while (true)
            {
                var request = await WireMessage.ReadAsync(requests, isFirst: false, token).ConfigureAwait(false);
                request = await ApplyRulesAsync(request, isOwnDatabase, isPsql, token).ConfigureAwait(false);
                await request.WriteAsync(server, token).ConfigureAwait(false);
            }
        }
    }

    private async Task<WireMessage> ApplyRulesAsync(
        WireMessage request, bool isOwnDatabase, bool isPsql, CancellationToken cancellationToken)
    {
        if (request.Type is not ('Q' or 'P'))
        {
            return request;
        }

        // Query has only the text. Parse has the name of the statement before it, and the types of the parameters after it.
        var body = request.Text;
        var start = request.Type == 'P' ? body.IndexOf('\0', StringComparison.Ordinal) + 1 : 0;
        var end = body.IndexOf('\0', start);
        var sql = body[start..end];
        var replacement = isOwnDatabase
            ? null
            : await TemplateRecreation.TryRunAsync(sql, _access, cancellationToken).ConfigureAwait(false);
        replacement ??= _rules.Apply(sql, isOwnDatabase, isPsql && request.Type == 'Q');
        return replacement == sql ? request : WireMessage.FromText(request.Type, body[..start] + replacement + body[end..]);
    }
}
