using System.Buffers;
using System.Buffers.Binary;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;
using Armadillo.Testing.RabbitMq.Protocol;
using Armadillo.Testing.RabbitMq.Wire;
using static Armadillo.Testing.RabbitMq.Wire.AmqpFrames;

namespace Armadillo.Testing.RabbitMq.FailurePoints;

/// <summary>
/// Cancels a consumer at the broker, returns its messages to their queue, and tells the client that the broker has cancelled it.
/// See https://www.rabbitmq.com/docs/consumer-cancel.
/// </summary>
internal sealed class ConsumerCancellation() : AmqpError("cancelled consumer")
{
    protected override bool CanRespondTo(ErrorSite site) =>
        site.Statement.Roles == StatementRoles.Subscription
        || site.Request is Settlement { Receiver: { ConsumerTag: not null, IsCancelled: false } };

    protected override ErrorInjection Inject(ErrorSite site, AmqpChannel channel)
    {
        if (channel.HasTransactions)
        {
            throw new NotSupportedException("its channel has transactions, in which its messages cannot be returned at once");
        }

        ((AmqpReader)site.Reader).BeginAmending();
        if (site.Request is Settlement { Receiver.ConsumerTag: { } consumer, Tag: { } tag } settlement)
        {
            return new Injection(ComposeCancel(channel, consumer, isConfirmed: true), channel, consumer)
            {
                HoldsLaterRequests = true,
                Withheld = ComposeRejection(channel.Number, tag, settlement.IsMultiple, requeues: true),
            };
        }

        var consume = Consume.Read(site.Bytes.Span[ArgumentsStart..]);
        byte[] cancel = consume.IsConfirmed ? [] : ComposeCancel(channel, consume.Tag, isConfirmed: true);
        return new Injection([.. site.Bytes.Span, .. cancel], channel, consume.IsConfirmed ? null : consume.Tag)
        {
            HoldsLaterRequests = true,
            Acknowledges = consume.Acknowledges,
        };
    }

    private static byte[] ComposeCancel(AmqpChannel channel, string consumer, bool isConfirmed) =>
        Compose(channel.Number, AmqpMethod.Cancel, [.. AmqpFields.ShortString(consumer), isConfirmed ? (byte)0 : (byte)1]);

    /// <param name="substitute">What the broker gets first.</param>
    /// <param name="channel">The channel.</param>
    /// <param name="consumer">The tag of the consumer; null until the broker has confirmed it.</param>
    private sealed class Injection(byte[] substitute, AmqpChannel channel, string? consumer) : ErrorInjection(substitute)
    {
        private readonly FrameAssembler _frames = new();
        private readonly List<long> _hiddenDeliveries = [];
        private bool _hidesContent;

        /// <summary>Returns the messages of the acknowledgement that has hit the point.</summary>
        public byte[] Withheld { get; init; } = [];

        /// <summary>Without acknowledgements, a delivery cannot be returned, so the client must get it. Default: yes.</summary>
        public bool Acknowledges { get; init; } = true;

        public override bool TryRewrite(ref ReadOnlySpan<byte> data, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
        {
            while (_frames.TryRead(ref data) is { } frame)
            {
                var isOwn = GetChannelNumber(frame) == channel.Number;
                var method = GetMethod(frame);
                if (isOwn && method != AmqpMethod.None)
                {
                    Follow(method, frame.AsSpan(ArgumentsStart), toServer);
                }

                if (WasInjected)
                {
                    toClient.Write(ComposeCancel(channel, consumer!, isConfirmed: false));
                    return true;
                }

                if (!isOwn || !_hidesContent)
                {
                    toClient.Write(frame);
                }

                if (method == AmqpMethod.ConnectionClose || (isOwn && method == AmqpMethod.ChannelClose))
                {
                    return true;
                }
            }

            return false;
        }

        private void Follow(AmqpMethod method, ReadOnlySpan<byte> arguments, IBufferWriter<byte> toServer)
        {
            _hidesContent = false;
            switch (method)
            {
                case AmqpMethod.ConsumeOk when consumer is null:
                    consumer = TakeString(ref arguments);
                    toServer.Write(ComposeCancel(channel, consumer, isConfirmed: true));
                    break;
                case AmqpMethod.Deliver when Acknowledges && TakeString(ref arguments) == consumer:
                    _hiddenDeliveries.Add(BinaryPrimitives.ReadInt64BigEndian(arguments));
                    _hidesContent = true;
                    break;
                case AmqpMethod.CancelOk when TakeString(ref arguments) == consumer:
                    toServer.Write(Withheld);
                    foreach (var tag in channel.Deliveries.Return(consumer).Concat(_hiddenDeliveries).Order())
                    {
                        toServer.Write(ComposeRejection(channel.Number, tag, isMultiple: false, requeues: true));
                    }

                    WasInjected = true;
                    break;
            }
        }
    }
}
