using System.Buffers;
using System.Buffers.Binary;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;
using static Armadillo.Testing.RabbitMq.Wire.AmqpFrames;

namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>
/// Reads one connection in AMQP 0-9-1. The effects are publishes, acknowledgements, commits and the removal of messages. None of them has
/// a response here, because confirmations are optional and come in batches. See https://www.rabbitmq.com/amqp-0-9-1-reference.
/// </summary>
internal sealed class AmqpReader : ProtocolReader, IFailurePointReader
{
    private const int PassiveFlag = 1;

    private readonly ByteScanner _requests = new();
    private readonly ByteScanner _responses = new();
    private readonly Dictionary<ushort, AmqpChannel> _channels = [];
    private readonly RoutingChanges _routing = new();

    /// <summary>The bytes that each channel still lacks of the message that the broker is sending.</summary>
    private readonly Dictionary<ushort, long> _missingContent = [];
    private bool _hasStarted;

    /// <summary>Null until a failure point has changed the numbers of a channel.</summary>
    private FrameAssembler? _amendedResponses;

    /// <summary>The virtual host.</summary>
    public string? Database { get; private set; }

    /// <summary>What the broker has said in its greeting; null if that had no version.</summary>
    public Version? BrokerVersion { get; private set; }

    public override int ConsumerCount => _channels.Values.Sum(channel => channel.ConsumerCount);

    public bool IsWithinResponse => _responses.IsIncomplete || _missingContent.Count > 0;

    public bool AmendsTraffic => _amendedResponses is not null;

    public override ProtocolRequest? ReadRequest(ref ReadOnlySpan<byte> data)
    {
        if (!_hasStarted)
        {
            return ReadProtocolHeader(ref data);
        }

        while (TryReadFrame(ref data))
        {
            // A message counts with its last frame, because the broker ignores one that is incomplete.
            var frame = _requests.Kept;
            var request = ReadFrame(frame);
            var isPartOfMessage = frame[0] is ContentHeaderFrame or BodyFrame || GetMethod(frame) == AmqpMethod.Publish;
            if (request is not null || !isPartOfMessage || !NeedsWholeRequests)
            {
                return request ?? ProtocolRequest.Passing;
            }
        }

        return null;
    }

    public override ProtocolResponse? ReadResponse(ref ReadOnlySpan<byte> data, ProtocolRequest? request)
    {
        while (_responses.TryReadMessage(ref data, HeaderLength, GetLength))
        {
            var frame = _responses.Kept;
            FollowContent(frame);
            if (GetMethod(frame) == AmqpMethod.ConnectionStart)
            {
                BrokerVersion = BrokerGreeting.FindVersion(frame);
            }
            else if (frame[0] == MethodFrame)
            {
                CountConsumers(frame);
                FollowDeliveries(frame);
            }
        }

        return null;
    }

    public AmqpChannel GetChannel(ReadOnlySpan<byte> frame)
    {
        var number = GetChannelNumber(frame);
        if (!_channels.TryGetValue(number, out var channel))
        {
            channel = _channels[number] = new AmqpChannel(number);
        }

        return channel;
    }

    public IReadOnlyList<ProtocolRequest> TakeEvents() =>
        [.. from channel in _channels.Values from queue in channel.Deliveries.TakeNew() select new AwaitedAcknowledgement(channel, queue)];

    public void BeginAmending() => _amendedResponses ??= new FrameAssembler();

    public byte[] Amend(ProtocolRequest request, byte[] bytes) => (request as Settlement)?.Amend(bytes) ?? bytes;

    public ReadOnlySpan<byte> AmendResponse(ReadOnlySpan<byte> data)
    {
        var amended = new ArrayBufferWriter<byte>();
        while (_amendedResponses!.TryRead(ref data) is { } frame)
        {
            if (GetMethod(frame) is AmqpMethod.Ack or AmqpMethod.Nack)
            {
                GetChannel(frame).Confirmations?.Renumber(frame.AsSpan(ArgumentsStart));
            }

            amended.Write(frame);
        }

        return amended.WrittenSpan;
    }

    private static ProtocolRequest CreateEffect(string name) =>
        new(RequestKind.Write, name) { MayHaveEffect = true, HasResponse = false, ReadStatements = AmqpStatements.Write };

    private static ProtocolRequest ReadGet(string queue, bool removesMessage, AmqpChannel channel)
    {
        var name = RequestNames.Generalize(queue);
        channel.Deliveries.QueueOfGet = removesMessage ? null : queue;
        if (removesMessage)
        {
            return CreateEffect($"get {name}");
        }

        var read = new ProtocolRequest(RequestKind.Read, $"get {name}") { ReadStatements = () => AmqpStatements.Get(queue) };
        return channel.WithoutEffect(read);
    }

    private ProtocolRequest? ReadMethod(AmqpMethod method, ReadOnlySpan<byte> arguments, AmqpChannel channel)
    {
        // Those methods that have names begin with a reserved number.
        var names = arguments[Math.Min(arguments.Length, sizeof(short))..];
        ReportDeclarations(method, names);
        switch (method)
        {
            case AmqpMethod.ConnectionStartOk:
                return CreateSelectable("login", StatementRoles.Authentication, subject: "");
            case AmqpMethod.ConnectionOpen:
                Database = TakeString(ref arguments);
                return CreateSelectable("open", StatementRoles.Login, Database);
            case AmqpMethod.ConnectionClose:
                NoteClosedByClient();
                return null;
            case AmqpMethod.ChannelOpen:
                _channels.Remove(channel.Number);
                return null;
            case AmqpMethod.ConfirmSelect:
                channel.Confirmations ??= new Confirmations();
                return null;
            case AmqpMethod.ExchangeDeclare:
                return CreateSelectable("declare exchange", StatementRoles.Declaration, TakeString(ref names));
            case AmqpMethod.Publish:
                var parts = new[] { TakeString(ref names), TakeString(ref names) }.Where(part => part.Length > 0).ToList();
                channel.Publish = $"publish {string.Join('/', parts.Select(RequestNames.Generalize))}";
                channel.Destination = $"publish {string.Join('/', parts)}";
                channel.Route = parts;
                channel.Body = new ContentBuffer();
                return null;
            case AmqpMethod.Ack or AmqpMethod.Nack or AmqpMethod.Reject:
                var isMultiple = method != AmqpMethod.Reject && (arguments[sizeof(long)] & 1) != 0;
                var verb = method == AmqpMethod.Ack ? "ack" : "reject";
                return channel.Settle(verb, BinaryPrimitives.ReadInt64BigEndian(arguments), isMultiple);
            case AmqpMethod.Consume:
                var consume = Consume.Read(arguments);
                channel.Deliveries.AddConsumer(consume);
                return CreateSelectable("consume", StatementRoles.Subscription, consume.Queue);
            case AmqpMethod.Get:
                return ReadGet(TakeString(ref names), removesMessage: (names[0] & 1) != 0, channel);
            case AmqpMethod.QueuePurge or AmqpMethod.QueueDelete:
                return _routing.RemoveMessages(method == AmqpMethod.QueuePurge ? "purge" : "delete", TakeString(ref names));
            case AmqpMethod.QueueDeclare:
                var declared = TakeString(ref names);
                var isExclusive = (names[0] & 4) != 0;
                if (isExclusive)
                {
                    _routing.AddExclusiveQueue(declared);
                }

                return CreateSelectable("declare", StatementRoles.Declaration, declared);
            case AmqpMethod.QueueBind or AmqpMethod.QueueUnbind:
                return _routing.ChangeBinding(method == AmqpMethod.QueueBind ? "bind" : "unbind", TakeString(ref names));
            case AmqpMethod.ExchangeBind or AmqpMethod.ExchangeUnbind:
                return RoutingChanges.Change(
                    method == AmqpMethod.ExchangeBind ? "bind exchange" : "unbind exchange", TakeString(ref names), StatementRoles.Binding);
            case AmqpMethod.ExchangeDelete:
                return RoutingChanges.Change("delete exchange", TakeString(ref names), StatementRoles.None);
            case AmqpMethod.TxRollback:
                return channel.Rollback();
            case AmqpMethod.TxSelect:
                channel.BeginTransaction();
                return null;
            case AmqpMethod.TxCommit:
                return channel.Commit();
            default:
                return null;
        }
    }

    private void ReportDeclarations(AmqpMethod method, ReadOnlySpan<byte> names)
    {
        if (method is not (AmqpMethod.QueueDeclare or AmqpMethod.QueueBind or AmqpMethod.ExchangeBind or AmqpMethod.Consume))
        {
            return;
        }

        var name = TakeString(ref names);
        if (method != AmqpMethod.ExchangeBind)
        {
            NoteReliance(DeclaredObjects.Queue(Database, name));
        }

        if (method is AmqpMethod.QueueBind or AmqpMethod.ExchangeBind)
        {
            var type = method == AmqpMethod.QueueBind ? "queue" : "exchange";
            NoteDeclarations([DeclaredObjects.Binding(Database, type, name, TakeString(ref names), TakeString(ref names))]);
        }
        else if (method == AmqpMethod.QueueDeclare && (names[0] & PassiveFlag) == 0)
        {
            NoteDeclarations([DeclaredObjects.Queue(Database, name)]);
        }
    }

    private ProtocolRequest? CreateSelectable(string verb, StatementRoles role, string subject) =>
        NeedsWholeRequests ? ProtocolRequest.CreatePassing($"{verb} {RequestNames.Generalize(subject)}".TrimEnd(), role, subject) : null;

    private bool TryReadFrame(ref ReadOnlySpan<byte> data)
    {
        var before = data;
        var isComplete = _requests.TryReadMessage(ref data, HeaderLength, GetLength);
        if (NeedsDetails && _requests.Length > HeaderLength && _requests.Kept[0] == BodyFrame)
        {
            KeepBody(before[..^data.Length], isComplete);
        }

        return isComplete;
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

    /// <summary>No method may come between the frames of a message, so an injected one waits for the end.</summary>
    private void FollowContent(ReadOnlySpan<byte> frame)
    {
        var number = GetChannelNumber(frame);
        var missing = frame[0] switch
        {
            ContentHeaderFrame => BinaryPrimitives.ReadInt64BigEndian(frame[ArgumentsStart..]),
            BodyFrame => _missingContent.GetValueOrDefault(number) - (_responses.Length - HeaderLength - 1),
            _ => GetMethod(frame) is AmqpMethod.Deliver or AmqpMethod.GetOk or AmqpMethod.Return ? long.MaxValue : 0,
        };
        if (missing > 0)
        {
            _missingContent[number] = missing;
        }
        else
        {
            _missingContent.Remove(number);
        }
    }

    /// <summary>An acknowledgement has only the number of a delivery, so its queue is remembered.</summary>
    private void FollowDeliveries(ReadOnlySpan<byte> frame)
    {
        var arguments = frame[(HeaderLength + sizeof(int))..];
        switch (GetMethod(frame))
        {
            case AmqpMethod.ChannelClose:
                GetChannel(frame).IsClosedByBroker = true;
                break;
            case AmqpMethod.ConsumeOk:
                GetChannel(frame).Deliveries.NameConsumer(TakeString(ref arguments));
                break;
            case AmqpMethod.Deliver:
                GetChannel(frame).Deliveries.Add(TakeString(ref arguments), BinaryPrimitives.ReadInt64BigEndian(arguments));
                break;
            case AmqpMethod.GetOk:
                GetChannel(frame).Deliveries.Add(consumer: null, BinaryPrimitives.ReadInt64BigEndian(arguments));
                break;
        }
    }

    /// <summary>Either side can cancel a consumer or close a channel.</summary>
    private void CountConsumers(ReadOnlySpan<byte> frame)
    {
        switch (GetMethod(frame))
        {
            case AmqpMethod.Consume:
                GetChannel(frame).ConsumerCount++;
                break;
            case AmqpMethod.Cancel when GetChannel(frame) is { ConsumerCount: > 0 } channel:
                var arguments = frame[ArgumentsStart..];
                channel.ConsumerCount--;
                channel.Deliveries.OnCancelled(TakeString(ref arguments));
                break;
            case AmqpMethod.ChannelClose:
                GetChannel(frame).Close();
                break;
        }
    }
}
