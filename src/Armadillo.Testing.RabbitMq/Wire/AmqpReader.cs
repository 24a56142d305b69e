using System.Buffers.Binary;
using System.Text;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>
/// Reads one connection in AMQP 0-9-1. The effects are publishes, acknowledgements, commits and the removal of messages. None of them has
/// a response here, because confirmations are optional and come in batches. See https://www.rabbitmq.com/amqp-0-9-1-reference.
/// </summary>
internal sealed class AmqpReader : ProtocolReader, IFailurePointReader
{
    private const int HeaderLength = 7;
    private const byte MethodFrame = 1;
    private const byte ContentHeaderFrame = 2;
    private const byte BodyFrame = 3;

    private readonly ByteScanner _requests = new();
    private readonly ByteScanner _responses = new();
    private readonly Dictionary<ushort, AmqpChannel> _channels = [];
    private readonly RoutingChanges _routing = new();
    private bool _hasStarted;

    /// <summary>The class in the upper half, and the method in the lower one.</summary>
    private enum Method
    {
        ConnectionOpen = (10 << 16) | 40,
        ChannelClose = (20 << 16) | 40,
        ExchangeDelete = (40 << 16) | 20,
        ExchangeBind = (40 << 16) | 30,
        ExchangeUnbind = (40 << 16) | 40,
        QueueDeclare = (50 << 16) | 10,
        QueueBind = (50 << 16) | 20,
        QueuePurge = (50 << 16) | 30,
        QueueDelete = (50 << 16) | 40,
        QueueUnbind = (50 << 16) | 50,
        Consume = (60 << 16) | 20,
        ConsumeOk = (60 << 16) | 21,
        Cancel = (60 << 16) | 30,
        Publish = (60 << 16) | 40,
        Deliver = (60 << 16) | 60,
        Get = (60 << 16) | 70,
        GetOk = (60 << 16) | 71,
        Ack = (60 << 16) | 80,
        Reject = (60 << 16) | 90,
        Nack = (60 << 16) | 120,
        TxSelect = (90 << 16) | 10,
        TxCommit = (90 << 16) | 20,
        TxRollback = (90 << 16) | 30,
    }

    /// <summary>The virtual host.</summary>
    public string? Database { get; private set; }

    public override int ConsumerCount => _channels.Values.Sum(channel => channel.ConsumerCount);

    public override ProtocolRequest? ReadRequest(ref ReadOnlySpan<byte> data)
    {
        if (!_hasStarted)
        {
            return ReadProtocolHeader(ref data);
        }

        var before = data;
        var isComplete = _requests.TryReadMessage(ref data, HeaderLength, GetLength);
        if (NeedsDetails && _requests.Length > HeaderLength && _requests.Kept[0] == BodyFrame)
        {
            KeepBody(before[..^data.Length], isComplete);
        }

        // A message counts with its last frame, because the broker ignores one that is incomplete.
        return isComplete ? ReadFrame(_requests.Kept) ?? ProtocolRequest.Passing : null;
    }

    public override ProtocolResponse? ReadResponse(ref ReadOnlySpan<byte> data, ProtocolRequest? request)
    {
        while (_responses.TryReadMessage(ref data, HeaderLength, GetLength))
        {
            var frame = _responses.Kept;
            if (frame[0] == MethodFrame)
            {
                CountConsumers(frame);
                FollowDeliveries(frame);
            }
        }

        return null;
    }

    private static long GetLength(ReadOnlySpan<byte> header) => HeaderLength + BinaryPrimitives.ReadUInt32BigEndian(header[3..]) + 1L;

    private static Method GetMethod(ReadOnlySpan<byte> frame) => (Method)BinaryPrimitives.ReadInt32BigEndian(frame[HeaderLength..]);

    private static string TakeName(ref ReadOnlySpan<byte> arguments) => RequestNames.Generalize(TakeString(ref arguments));

    private static string TakeString(ref ReadOnlySpan<byte> arguments)
    {
        var text = Encoding.UTF8.GetString(arguments.Slice(1, arguments[0]));
        arguments = arguments[(1 + arguments[0])..];
        return text;
    }

    private static ProtocolRequest CreateEffect(string name) =>
        new(RequestKind.Write, name) { MayHaveEffect = true, HasResponse = false, ReadStatements = AmqpStatements.Write };

    private static ProtocolRequest ReadGet(string queue, bool removesMessage, AmqpChannel channel)
    {
        var name = RequestNames.Generalize(queue);
        channel.QueueOfGet = removesMessage ? null : name;
        if (removesMessage)
        {
            return CreateEffect($"get {name}");
        }

        var read = new ProtocolRequest(RequestKind.Read, $"get {name}") { ReadStatements = () => AmqpStatements.Get(queue) };
        return channel.WithoutEffect(read);
    }

    private ProtocolRequest? ReadMethod(Method method, ReadOnlySpan<byte> arguments, AmqpChannel channel)
    {
        // Those methods that have names begin with a reserved number.
        var names = arguments[Math.Min(arguments.Length, sizeof(short))..];
        switch (method)
        {
            case Method.ConnectionOpen:
                Database = TakeString(ref arguments);
                return null;
            case Method.Publish:
                var parts = new[] { TakeString(ref names), TakeString(ref names) }.Where(part => part.Length > 0).ToList();
                channel.Publish = $"publish {string.Join('/', parts.Select(RequestNames.Generalize))}";
                channel.Destination = $"publish {string.Join('/', parts)}";
                channel.Route = parts;
                channel.Body = new ContentBuffer();
                return null;
            case Method.Ack or Method.Nack or Method.Reject:
                var isMultiple = method != Method.Reject && (arguments[sizeof(long)] & 1) != 0;
                return channel.Settle(method == Method.Ack ? "ack" : "reject", BinaryPrimitives.ReadInt64BigEndian(arguments), isMultiple);
            case Method.Consume:
                channel.AddConsumer(TakeName(ref names), TakeString(ref names), acknowledges: (names[0] & 2) == 0);
                return null;
            case Method.Get:
                return ReadGet(TakeString(ref names), removesMessage: (names[0] & 1) != 0, channel);
            case Method.QueuePurge or Method.QueueDelete:
                return _routing.RemoveMessages(method == Method.QueuePurge ? "purge" : "delete", TakeString(ref names));
            case Method.QueueDeclare:
                var declared = TakeString(ref names);
                var isExclusive = (names[0] & 4) != 0;
                if (isExclusive)
                {
                    _routing.AddExclusiveQueue(declared);
                }

                return null;
            case Method.QueueBind or Method.QueueUnbind:
                return _routing.ChangeBinding(method == Method.QueueBind ? "bind" : "unbind", TakeString(ref names));
            case Method.ExchangeBind or Method.ExchangeUnbind:
                return RoutingChanges.Change(method == Method.ExchangeBind ? "bind exchange" : "unbind exchange", TakeString(ref names));
            case Method.ExchangeDelete:
                return RoutingChanges.Change("delete exchange", TakeString(ref names));
            case Method.TxRollback:
                return channel.Rollback();
            case Method.TxSelect:
                channel.BeginTransaction();
                return null;
            case Method.TxCommit:
                return channel.Commit();
            default:
                return null;
        }
    }

    private ProtocolRequest? ReadProtocolHeader(ref ReadOnlySpan<byte> data)
    {
        var expected = "AMQP\0\0\u0009\u0001"u8;
        _hasStarted = _requests.TryReadBlock(ref data, expected.Length);
        if (!expected.StartsWith(_requests.Kept))
        {
            throw new InvalidDataException(_requests.Kept[0] == 0x16 ? "it uses TLS" : "it does not speak AMQP 0-9-1");
        }

        return _hasStarted ? ProtocolRequest.Passing : null;
    }

    /// <summary>A frame may be longer than what the scanner keeps, so its payload is taken from the slices.</summary>
    private void KeepBody(ReadOnlySpan<byte> slice, bool endsFrame)
    {
        var payload = slice[^(int)Math.Min(slice.Length, _requests.Length - HeaderLength)..];
        GetChannel(_requests.Kept).Body.Append(endsFrame ? payload[..^1] : payload);
    }

    private ProtocolRequest? ReadFrame(ReadOnlySpan<byte> frame)
    {
        var channel = GetChannel(frame);
        var payload = frame[HeaderLength..];
        switch (frame[0])
        {
            case MethodFrame:
                CountConsumers(frame);
                return ReadMethod(GetMethod(frame), payload[sizeof(int)..], channel);
            case ContentHeaderFrame:
                channel.MissingBytes = BinaryPrimitives.ReadInt64BigEndian(payload[4..]);
                var properties = payload[(4 + sizeof(long))..^(_requests.IsTruncated ? 0 : 1)];
                channel.Properties = NeedsDetails ? MessageProperties.Read(properties) : [];
                break;
            case BodyFrame:
                channel.MissingBytes -= _requests.Length - HeaderLength - 1;
                break;
            default:
                return null;
        }

        return channel.MissingBytes <= 0 ? channel.EndPublish() : null;
    }

    /// <summary>An acknowledgement has only the number of a delivery, so its queue is remembered.</summary>
    private void FollowDeliveries(ReadOnlySpan<byte> frame)
    {
        var arguments = frame[(HeaderLength + sizeof(int))..];
        switch (GetMethod(frame))
        {
            case Method.ConsumeOk:
                GetChannel(frame).NameConsumer(TakeString(ref arguments));
                break;
            case Method.Deliver:
                GetChannel(frame).AddDelivery(TakeString(ref arguments), BinaryPrimitives.ReadInt64BigEndian(arguments));
                break;
            case Method.GetOk:
                GetChannel(frame).AddDelivery(consumer: null, BinaryPrimitives.ReadInt64BigEndian(arguments));
                break;
        }
    }

    /// <summary>Either side can cancel a consumer or close a channel.</summary>
    private void CountConsumers(ReadOnlySpan<byte> frame)
    {
        switch (GetMethod(frame))
        {
            case Method.Consume:
                GetChannel(frame).ConsumerCount++;
                break;
            case Method.Cancel when GetChannel(frame) is { ConsumerCount: > 0 } channel:
                channel.ConsumerCount--;
                break;
            case Method.ChannelClose:
                _channels.Remove(BinaryPrimitives.ReadUInt16BigEndian(frame[1..]));
                break;
        }
    }

    private AmqpChannel GetChannel(ReadOnlySpan<byte> frame)
    {
        var number = BinaryPrimitives.ReadUInt16BigEndian(frame[1..]);
        if (!_channels.TryGetValue(number, out var channel))
        {
            channel = _channels[number] = new AmqpChannel();
        }

        return channel;
    }
}
