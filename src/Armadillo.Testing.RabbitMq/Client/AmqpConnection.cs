using System.Net.Sockets;
using static Armadillo.Testing.RabbitMq.Protocol.AmqpFields;

namespace Armadillo.Testing.RabbitMq.Protocol;

/// <summary>A message with its properties as they were on the wire.</summary>
internal sealed record AmqpMessage(string Exchange, string RoutingKey, byte[] Header, byte[] Body);

/// <summary>
/// The few AMQP commands for which the HTTP API is not exact: it reports the length of a quorum queue seconds late, and changes the types
/// of headers. A dependency on RabbitMQ.Client would force its version 6 or 7 on the tests, which are not compatible.
/// </summary>
internal sealed class AmqpConnection : IAsyncDisposable
{
    private const byte MethodFrame = 1;
    private const byte HeaderFrame = 2;
    private const byte BodyFrame = 3;
    private const byte FrameEnd = 0xCE;
    private const int FrameOverhead = 8;
    private const int NotFound = 404;

    private static readonly TimeSpan _closeTimeout = TimeSpan.FromSeconds(1);

    private readonly TcpClient _client = new() { NoDelay = true };
    private int _maxFrameLength;

    /// <summary>Takes back the permissions that were granted only for this connection.</summary>
    private Func<Task>? _revokeAsync;

    private AmqpConnection()
    {
    }

    /// <summary>The class in the upper half, the method in the lower one.</summary>
    private enum Method
    {
        ConnectionStartOk = (10 << 16) | 11,
        ConnectionTuneOk = (10 << 16) | 31,
        ConnectionOpen = (10 << 16) | 40,
        ConnectionClose = (10 << 16) | 50,
        ChannelOpen = (20 << 16) | 10,
        ChannelClose = (20 << 16) | 40,
        ChannelCloseOk = (20 << 16) | 41,
        QueueDeclare = (50 << 16) | 10,
        QueuePurge = (50 << 16) | 30,
        BasicPublish = (60 << 16) | 40,
        BasicGet = (60 << 16) | 70,
        BasicGetOk = (60 << 16) | 71,
        TransactionSelect = (90 << 16) | 10,
        TransactionCommit = (90 << 16) | 20,
    }

    /// <summary>Connects to a virtual host. If the user has no permissions there, it has them until the connection is closed.</summary>
    public static async Task<AmqpConnection> OpenAsync(
        Instance server, ManagementApi api, string virtualHost, CancellationToken cancellationToken)
    {
        var login = Login.OfKit(server);
        try
        {
            return await OpenAsync(login, virtualHost, revokeAsync: null, cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidOperationException)
        {
            var permissions = await api.ListAsync(["vhosts", virtualHost, "permissions"], cancellationToken).ConfigureAwait(false);
            if (permissions.Exists(permission => (string?)permission["user"] == login.User))
            {
                throw;
            }
        }

        await api.GrantAllAsync(virtualHost, login.User, cancellationToken).ConfigureAwait(false);
        return await OpenAsync(login, virtualHost, RevokeAsync, cancellationToken).ConfigureAwait(false);

        Task RevokeAsync() => api.DeleteAsync(["permissions", virtualHost, login.User], cancellationToken);
    }

    /// <summary>Reads the greeting of a server, without a login.</summary>
    public static async Task<byte[]> ReadGreetingAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        var connection = new AmqpConnection();
        using var client = connection._client;
        return await connection.GreetAsync(endpoint, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Connects to a virtual host in which the user has permissions.</summary>
    public static Task<AmqpConnection> OpenAsync(Login login, string virtualHost, CancellationToken cancellationToken) =>
        OpenAsync(login, virtualHost, revokeAsync: null, cancellationToken);

    /// <summary>Declares a queue that either ends with this connection or is durable.</summary>
    /// <exception cref="InvalidOperationException">Another connection has it as its exclusive queue.</exception>
    public Task DeclareAsync(string queue, bool isExclusive, CancellationToken cancellationToken)
    {
        const byte Durable = 2;
        const byte Exclusive = 4;
        byte[] request = [.. Short(0), .. ShortString(queue), isExclusive ? Exclusive : Durable, .. Long(0)];
        return CallAsync(Method.QueueDeclare, request, cancellationToken);
    }

    /// <summary>Returns the numbers of ready messages and of consumers; zeros when the queue is gone.</summary>
    public async Task<(int Messages, int Consumers)> CountAsync(string queue, CancellationToken cancellationToken)
    {
        const byte Passive = 1;
        byte[] request = [.. Short(0), .. ShortString(queue), Passive, .. Long(0)];
        if (await CallAsync(Method.QueueDeclare, request, cancellationToken).ConfigureAwait(false) is not (_, var fields))
        {
            return (0, 0);
        }

        fields.ReadShortString();
        return (fields.ReadLong(), fields.ReadLong());
    }

    public Task PurgeAsync(string queue, CancellationToken cancellationToken) =>
        CallAsync(Method.QueuePurge, [.. Short(0), .. ShortString(queue), 0], cancellationToken);

    /// <summary>Takes the next message out of a queue; null when it is empty.</summary>
    public async Task<AmqpMessage?> TakeAsync(string queue, CancellationToken cancellationToken)
    {
        const byte NoAcknowledgement = 1;
        byte[] request = [.. Short(0), .. ShortString(queue), NoAcknowledgement];
        if (await CallAsync(Method.BasicGet, request, cancellationToken).ConfigureAwait(false) is not (Method.BasicGetOk, var fields))
        {
            return null;
        }

        // Skips the delivery tag and the flag for a redelivery.
        fields.Read(9);
        var (exchange, routingKey) = (fields.ReadShortString(), fields.ReadShortString());
        var header = await ReadFrameAsync(cancellationToken).ConfigureAwait(false);
        var length = new AmqpFields(header.AsMemory(8)).ReadLong();
        using var body = new MemoryStream(length);
        while (body.Length < length)
        {
            body.Write(await ReadFrameAsync(cancellationToken).ConfigureAwait(false));
        }

        return new AmqpMessage(exchange, routingKey, header, body.ToArray());
    }

    /// <summary>Publishes messages, and waits until their queues have them.</summary>
    public async Task PublishAsync(IEnumerable<AmqpMessage> messages, CancellationToken cancellationToken)
    {
        await CallAsync(Method.TransactionSelect, [], cancellationToken).ConfigureAwait(false);
        foreach (var message in messages)
        {
            byte[] target = [.. Short(0), .. ShortString(message.Exchange), .. ShortString(message.RoutingKey), 0];
            await SendAsync(Method.BasicPublish, target, cancellationToken).ConfigureAwait(false);
            await WriteFrameAsync(HeaderFrame, channel: 1, message.Header, cancellationToken).ConfigureAwait(false);
            foreach (var part in message.Body.Chunk(_maxFrameLength - FrameOverhead))
            {
                await WriteFrameAsync(BodyFrame, channel: 1, part, cancellationToken).ConfigureAwait(false);
            }
        }

        _ = await CallAsync(Method.TransactionCommit, [], cancellationToken).ConfigureAwait(false)
            ?? throw new InvalidOperationException("RabbitMQ does not have the exchange of a message.");
    }

    /// <summary>Says goodbye, because the server logs a warning otherwise.</summary>
    public async ValueTask DisposeAsync()
    {
        using var limit = new CancellationTokenSource(_closeTimeout, TimeProvider.System);
        try
        {
            await CallAsync(Method.ConnectionClose, [.. Short(200), .. ShortString(""), .. Long(0)], limit.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or InvalidOperationException)
        {
            // The connection has failed before, and that exception says why.
        }

        _client.Dispose();
        await (_revokeAsync?.Invoke() ?? Task.CompletedTask).ConfigureAwait(false);
    }

    private static async Task<AmqpConnection> OpenAsync(
        Login server, string virtualHost, Func<Task>? revokeAsync, CancellationToken cancellationToken)
    {
        var connection = new AmqpConnection { _revokeAsync = revokeAsync };
        try
        {
            await connection.ConnectAsync(server, virtualHost, cancellationToken).ConfigureAwait(false);
            return connection;
        }
        catch
        {
            connection._client.Dispose();
            await (revokeAsync?.Invoke() ?? Task.CompletedTask).ConfigureAwait(false);
            throw;
        }
    }

    private async Task<byte[]> GreetAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        await _client.ConnectAsync(endpoint.IdnHost, endpoint.Port, cancellationToken).ConfigureAwait(false);
        await _client.GetStream().WriteAsync((byte[])[.. "AMQP"u8, 0, 0, 9, 1], cancellationToken).ConfigureAwait(false);
        return await ReadFrameAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task ConnectAsync(Login server, string virtualHost, CancellationToken cancellationToken)
    {
        await GreetAsync(server.Endpoint, cancellationToken).ConfigureAwait(false);
        var credentials = LongString($"\0{server.User}\0{server.Password}");
        byte[] login = [.. Long(0), .. ShortString("PLAIN"), .. credentials, .. ShortString("en_US")];
        var (_, tuning) = (await CallAsync(Method.ConnectionStartOk, login, cancellationToken).ConfigureAwait(false))!.Value;
        var maxChannel = tuning.ReadShort();
        _maxFrameLength = tuning.ReadLong() is > 0 and var length ? length : ushort.MaxValue;

        // No heartbeats.
        await SendAsync(Method.ConnectionTuneOk, [.. Short(maxChannel), .. Long(_maxFrameLength), .. Short(0)], cancellationToken)
            .ConfigureAwait(false);
        await CallAsync(Method.ConnectionOpen, [.. ShortString(virtualHost), 0, 0], cancellationToken).ConfigureAwait(false);
        await CallAsync(Method.ChannelOpen, [0], cancellationToken).ConfigureAwait(false);
    }

    /// <returns>The reply; null when the server did not find what the request names.</returns>
    private async Task<(Method Method, AmqpFields Fields)?> CallAsync(Method method, byte[] request, CancellationToken cancellationToken)
    {
        await SendAsync(method, request, cancellationToken).ConfigureAwait(false);
        var fields = new AmqpFields(await ReadFrameAsync(cancellationToken).ConfigureAwait(false));
        var reply = (Method)fields.ReadLong();
        if (reply is not (Method.ChannelClose or Method.ConnectionClose))
        {
            return (reply, fields);
        }

        if (fields.ReadShort() != NotFound || reply == Method.ConnectionClose)
        {
            throw new InvalidOperationException($"RabbitMQ refused a command: {fields.ReadShortString()}");
        }

        await SendAsync(Method.ChannelCloseOk, [], cancellationToken).ConfigureAwait(false);
        await CallAsync(Method.ChannelOpen, [0], cancellationToken).ConfigureAwait(false);
        return null;
    }

    private Task SendAsync(Method method, byte[] fields, CancellationToken cancellationToken) =>
        WriteFrameAsync(MethodFrame, channel: method < Method.ChannelOpen ? 0 : 1, [.. Long((int)method), .. fields], cancellationToken);

    private async Task WriteFrameAsync(byte type, int channel, byte[] payload, CancellationToken cancellationToken)
    {
        byte[] frame = [type, .. Short(channel), .. Long(payload.Length), .. payload, FrameEnd];
        await _client.GetStream().WriteAsync(frame, cancellationToken).ConfigureAwait(false);
    }

    private async Task<byte[]> ReadFrameAsync(CancellationToken cancellationToken)
    {
        var header = new byte[FrameOverhead - 1];
        await _client.GetStream().ReadExactlyAsync(header, cancellationToken).ConfigureAwait(false);
        var payload = new byte[new AmqpFields(header.AsMemory(3)).ReadLong() + 1];
        await _client.GetStream().ReadExactlyAsync(payload, cancellationToken).ConfigureAwait(false);
        return payload[..^1];
    }
}
