using System.IO.Pipelines;
using System.Net.Sockets;
using Armadillo.Testing.ForeignServers;

namespace Armadillo.Testing.Redis.Protocol;

/// <summary>A connection without a client library, so that the one of the tests, whatever its version, is the only one loaded.</summary>
internal sealed class RedisConnection : IDisposable
{
    private readonly TcpClient _client = new() { NoDelay = true };
    private readonly ReplyParser _parser = new();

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
        var replies = new List<Reply>(commands.Count);
        while (replies.Count < commands.Count)
        {
            replies.Add(await ReadReplyAsync(cancellationToken).ConfigureAwait(false));
        }

        return replies;
    }

    /// <summary>Reads the next reply, or a pushed message.</summary>
    public async ValueTask<Reply> ReadReplyAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var received = await _input!.ReadAsync(cancellationToken).ConfigureAwait(false);
            var rest = received.Buffer;
            if (_parser.Read(ref rest) is { } reply)
            {
                _input.AdvanceTo(rest.Start);
                return reply;
            }

            if (received.IsCompleted)
            {
                throw new EndOfStreamException();
            }

            _input.AdvanceTo(rest.Start, rest.End);
        }
    }

    public void Dispose() => _client.Dispose();
}
