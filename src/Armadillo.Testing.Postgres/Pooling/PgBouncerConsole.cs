using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Postgres;

/// <summary>
/// The administration console of PgBouncer. It supports only the simple query protocol, which Npgsql does not use.
/// </summary>
public sealed class PgBouncerConsole
{
    private const int AuthenticationOk = 0;
    private const int AuthenticationCleartextPassword = 3;
    private const int ProtocolVersion = 196608;
    private const int MaxMessageLength = 16 * 1024 * 1024;

    private readonly int _port;
    private readonly string _user;
    private readonly string _password;
    private string? _waitTimeout;

    internal PgBouncerConsole(int port, string user, string password)
    {
        _port = port;
        _user = user;
        _password = password;
    }

    /// <summary>The topology of a console that tests can use; otherwise null.</summary>
    internal Topology? Topology { get; set; }

    /// <summary>Whether a command has paused all databases. PgBouncer itself tells only from version 1.19 on.</summary>
    internal bool IsPausedAsWhole { get; set; }

    /// <summary>Runs a command, for example <c>SHOW POOLS</c>.</summary>
    /// <returns>The rows, each by column name; empty for a command without a result.</returns>
    /// <exception cref="InvalidOperationException">PgBouncer rejected the command. The message contains its error.</exception>
    public async Task<IReadOnlyList<IReadOnlyDictionary<string, string?>>> ExecuteAsync(string command, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(command);
        IsPausedAsWhole = command.Trim().TrimEnd(';').TrimEnd().ToUpperInvariant() switch
        {
            "PAUSE" or "SUSPEND" => true,
            "RESUME" => false,
            _ => IsPausedAsWhole,
        };
        using var client = new TcpClient { NoDelay = true };
        await client.ConnectAsync(IPAddress.Loopback, _port, cancellationToken).ConfigureAwait(false);
        var stream = client.GetStream();
        string[] parameters = ["user", _user, "database", "pgbouncer"];
        await SendAsync(stream, null, [.. EncodeInt32(ProtocolVersion), .. parameters.SelectMany(EncodeText), 0], cancellationToken)
            .ConfigureAwait(false);
        await ReadUntilReadyAsync(stream, cancellationToken).ConfigureAwait(false);
        await SendAsync(stream, 'Q', EncodeText(command), cancellationToken).ConfigureAwait(false);
        return await ReadUntilReadyAsync(stream, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits for the running transactions of a database and holds new ones until <see cref="ResumeAsync"/>. Clients only notice a delay, however long it is.</summary>
    public async Task PauseAsync(string database, CancellationToken cancellationToken = default)
    {
        Topology?.ThrowIfTestShares("A pause in PgBouncer");

        // PgBouncer disconnects clients that have to wait, which otherwise shows that a pool has no connection left.
        var configuration = await ExecuteAsync("SHOW CONFIG", cancellationToken).ConfigureAwait(false);
        if (configuration.First(row => row["key"] == "query_wait_timeout")["value"] is { } waitTimeout and not "0")
        {
            _waitTimeout = waitTimeout;
            await ExecuteAsync("SET query_wait_timeout = 0", cancellationToken).ConfigureAwait(false);
        }

        await ExecuteAsync($"PAUSE {PostgresAccess.Quote(database)}", cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Lets the clients of a paused database continue.</summary>
    public async Task ResumeAsync(string database, CancellationToken cancellationToken = default)
    {
        Topology?.ThrowIfTestShares("Ending a pause in PgBouncer");
        await ExecuteAsync($"RESUME {PostgresAccess.Quote(database)}", cancellationToken).ConfigureAwait(false);
        if (_waitTimeout is not null && (await ExecuteAsync("SHOW DATABASES", cancellationToken).ConfigureAwait(false)).All(row => row["paused"] == "0"))
        {
            await WaitUntilServedAsync(TimeSpan.FromSeconds(double.Parse(_waitTimeout, CultureInfo.InvariantCulture)), cancellationToken).ConfigureAwait(false);
            await ExecuteAsync($"SET query_wait_timeout = {_waitTimeout}", cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Waits until no client is left that has waited since before this call: the timeout counts the whole wait, the pause included.</summary>
    /// <param name="limit">When to give up, because a pool has no free connection.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    private async Task WaitUntilServedAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(start) is var elapsed && elapsed < limit
            && (await ExecuteAsync("SHOW POOLS", cancellationToken).ConfigureAwait(false)).Any(row => GetLongestWait(row) > elapsed))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(25), TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
    }

    private static TimeSpan GetLongestWait(IReadOnlyDictionary<string, string?> pool) =>
        TimeSpan.FromSeconds(long.Parse(pool["maxwait"]!, CultureInfo.InvariantCulture)) + TimeSpan.FromMicroseconds(long.Parse(pool["maxwait_us"]!, CultureInfo.InvariantCulture));

    internal static PgBouncerConsole FromInstance(Instance instance)
    {
        var fields = File.ReadLines(Path.Combine(instance.Directories.Root, "users")).First().Split('"');
        return new(instance.Endpoint!.Port, fields[1], fields[3]);
    }

    internal async Task ShutDownAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ExecuteAsync("SHUTDOWN", cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            // It exits without an answer.
        }
    }

    private static byte[] EncodeText(string text) => [.. Encoding.UTF8.GetBytes(text), 0];

    private static byte[] EncodeInt32(int value)
    {
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return bytes;
    }

    private static async Task SendAsync(NetworkStream stream, char? type, byte[] body, CancellationToken cancellationToken) =>
        await stream.WriteAsync((byte[])[.. type is { } typeCode ? [(byte)typeCode] : Array.Empty<byte>(), .. EncodeInt32(body.Length + sizeof(int)), .. body], cancellationToken).ConfigureAwait(false);

    private async Task<List<IReadOnlyDictionary<string, string?>>> ReadUntilReadyAsync(NetworkStream stream, CancellationToken cancellationToken)
    {
        var rows = new List<IReadOnlyDictionary<string, string?>>();
        List<string> columns = [];
        var header = new byte[1 + sizeof(int)];
        while (true)
        {
            await stream.ReadExactlyAsync(header, cancellationToken).ConfigureAwait(false);
            var length = BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(1)) - sizeof(int);
            var body = new byte[length is >= 0 and <= MaxMessageLength ? length : throw new InvalidDataException("Port " + _port + " does not answer like PgBouncer.")];
            await stream.ReadExactlyAsync(body, cancellationToken).ConfigureAwait(false);
            switch ((char)header[0])
            {
                case 'R' when BinaryPrimitives.ReadInt32BigEndian(body) == AuthenticationCleartextPassword:
                    await SendAsync(stream, 'p', EncodeText(_password), cancellationToken).ConfigureAwait(false);
                    break;
                case 'R' when BinaryPrimitives.ReadInt32BigEndian(body) != AuthenticationOk:
                    throw new InvalidDataException("PgBouncer requests a different authentication method than its configuration specifies.");
                case 'T':
                    columns = ReadColumns(body);
                    break;
                case 'D':
                    rows.Add(ReadRow(body, columns));
                    break;
                case 'E':
                    throw new InvalidOperationException($"PgBouncer: {ReadError(body)}");
                case 'Z':
                    return rows;
            }
        }
    }

    private static List<string> ReadColumns(ReadOnlySpan<byte> body)
    {
        const int DescriptionLength = 18;
        var columns = new List<string>();
        for (var rest = body[sizeof(short)..]; !rest.IsEmpty;)
        {
            var end = rest.IndexOf((byte)0);
            columns.Add(Encoding.UTF8.GetString(rest[..end]));
            rest = rest[(end + 1 + DescriptionLength)..];
        }

        return columns;
    }

    private static Dictionary<string, string?> ReadRow(ReadOnlySpan<byte> body, List<string> columns)
    {
        var row = new Dictionary<string, string?>(StringComparer.Ordinal);
        var rest = body[sizeof(short)..];
        foreach (var column in columns)
        {
            var length = BinaryPrimitives.ReadInt32BigEndian(rest);
            rest = rest[sizeof(int)..];
            row[column] = length < 0 ? null : Encoding.UTF8.GetString(rest[..length]);
            rest = rest[Math.Max(0, length)..];
        }

        return row;
    }

    /// <summary>Returns the readable message; each field starts with a letter and ends with a zero.</summary>
    private static string ReadError(byte[] body) =>
        Encoding.UTF8.GetString(body).Split('\0').FirstOrDefault(field => field.StartsWith('M'))?[1..] ?? "unknown error";
}
