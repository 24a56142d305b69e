using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Text;
using Armadillo.Testing.ForeignServers;

namespace Armadillo.Testing.Redis.Protocol;

/// <summary>A connection without a client library, so that the one of the tests, whatever its version, is the only one loaded.</summary>
internal sealed class RedisConnection : IDisposable
{
    private readonly TcpClient _client = new() { NoDelay = true };

    /// <summary>It is never completed, which would take its buffer away from a read that is still running.</summary>
    private PipeReader? _input;

    private RedisConnection()
    {
    }

    /// <summary>Connects and logs in.</summary>
    public static Task<RedisConnection> OpenAsync(Instance server, CancellationToken cancellationToken) => OpenAsync(
        new RedisAddress(server.Endpoint!, server.Access.GetValueOrDefault("user"), server.Access.GetValueOrDefault("password")),
        cancellationToken);

    /// <summary>Connects and logs in.</summary>
    public static async Task<RedisConnection> OpenAsync(RedisAddress server, CancellationToken cancellationToken)
    {
        var connection = new RedisConnection();
        try
        {
            await KitSockets.ConnectAsync(connection._client, server.Endpoint, cancellationToken).ConfigureAwait(false);
            connection._input = PipeReader.Create(connection._client.GetStream());
            if ((server.User ?? server.Password) is not null)
            {
                Command login = server.User is null ? new("AUTH", server.Password!) : new("AUTH", server.User, server.Password ?? "");
                await connection.ExecuteAsync(login, cancellationToken).ConfigureAwait(false);
            }

            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <exception cref="InvalidOperationException">Redis refused the command.</exception>
    public async Task<Reply> ExecuteAsync(Command command, CancellationToken cancellationToken) =>
        (await SendAsync([command], cancellationToken).ConfigureAwait(false))[0].EnsureSuccess();

    /// <summary>Sends commands in one round trip.</summary>
    /// <returns>A reply for each, which may be an error.</returns>
    public async Task<IReadOnlyList<Reply>> SendAsync(IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        using var request = new MemoryStream();
        foreach (var command in commands)
        {
            command.WriteTo(request);
        }

        request.Position = 0;
        await request.CopyToAsync(_client.GetStream(), cancellationToken).ConfigureAwait(false);
        return await ReadRepliesAsync(commands.Count, cancellationToken).ConfigureAwait(false);
    }

    public void Dispose() => _client.Dispose();

    private async Task<List<Reply>> ReadRepliesAsync(int count, CancellationToken cancellationToken)
    {
        var replies = new List<Reply>(count);
        while (replies.Count < count)
        {
            replies.Add(await ReadReplyAsync(cancellationToken).ConfigureAwait(false));
        }

        return replies;
    }

    /// <summary>Reads the next reply, or a pushed message. Of RESP 3, it knows what HELLO and tracking need.</summary>
    public async Task<Reply> ReadReplyAsync(CancellationToken cancellationToken)
    {
        var line = await ReadLineAsync(cancellationToken).ConfigureAwait(false);
        var (type, rest) = ((char)line[0], line[1..]);
        if (type == '_')
        {
            return new Reply();
        }

        if (type is not ('$' or '*' or '>' or '%'))
        {
            return type == '-' ? new Reply(Error: Encoding.UTF8.GetString(rest)) : new Reply(rest);
        }

        var length = int.Parse(rest, CultureInfo.InvariantCulture);
        if (length < 0)
        {
            return new Reply();
        }

        if (type != '$')
        {
            // A map has a key and a value for each entry.
            var count = type == '%' ? 2 * length : length;
            return new Reply(Items: await ReadRepliesAsync(count, cancellationToken).ConfigureAwait(false));
        }

        var bytes = new byte[length];
        await _input!.AsStream(leaveOpen: true).ReadExactlyAsync(bytes, cancellationToken).ConfigureAwait(false);
        await ReadLineAsync(cancellationToken).ConfigureAwait(false);
        return new Reply(bytes);
    }

    private async ValueTask<byte[]> ReadLineAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var received = await _input!.ReadAsync(cancellationToken).ConfigureAwait(false);
            var reader = new SequenceReader<byte>(received.Buffer);
            if (reader.TryReadTo(out ReadOnlySequence<byte> line, "\r\n"u8))
            {
                var bytes = line.ToArray();
                _input.AdvanceTo(reader.Position);
                return bytes;
            }

            if (received.IsCompleted)
            {
                throw new EndOfStreamException();
            }

            _input.AdvanceTo(received.Buffer.Start, received.Buffer.End);
        }
    }
}
