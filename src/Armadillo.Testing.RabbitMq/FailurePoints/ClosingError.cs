using System.Buffers;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;
using Armadillo.Testing.RabbitMq.Protocol;
using Armadillo.Testing.RabbitMq.Wire;
using static Armadillo.Testing.RabbitMq.Wire.AmqpFrames;

namespace Armadillo.Testing.RabbitMq.FailurePoints;

/// <summary>An error with which the broker closes a channel or a connection. See https://www.rabbitmq.com/docs/channels.</summary>
/// <param name="name">What messages call it.</param>
/// <param name="code">The reply code.</param>
/// <param name="getText">Gets the number of the channel and the statement, and returns the reply text.</param>
internal sealed class ClosingError(string name, int code, Func<int, RequestStatement, string> getText) : AmqpError(name)
{
    private const long UnknownTag = long.MaxValue;

    /// <summary>The role of the only requests that get it. Default: any request does.</summary>
    public StatementRoles OnlyAt { get; init; }

    /// <summary>Whether the error names the method that has caused it. Default: yes.</summary>
    public bool NamesMethod { get; init; } = true;

    /// <summary>Whether it comes while a consumer works on a message, and not at a request. Default: no.</summary>
    public bool ComesDuringWork { get; init; }

    /// <summary>Whether it stands for <c>consumer_timeout</c>. Default: no.</summary>
    public bool IsConsumerTimeout { get; init; }

    public override bool ComesUnasked => ComesDuringWork;

    /// <summary>What AMQP calls hard errors.</summary>
    private bool ClosesConnection => code is 320 or 402 or >= 500;

    public override async Task PrepareAsync(
        IWireProtocol protocol, Uri endpoint, IReadOnlyDictionary<string, string> access, CancellationToken cancellationToken)
    {
        if (!IsConsumerTimeout)
        {
            return;
        }

        try
        {
            var greeting = await AmqpConnection.ReadGreetingAsync(endpoint, cancellationToken).ConfigureAwait(false);
            if (FindObstacle(BrokerGreeting.FindVersion(greeting)) is { } obstacle)
            {
                throw new TestSkippedException(obstacle);
            }
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            // The server is down, so the greeting of a later connection decides.
        }
    }

    protected override bool CanRespondTo(ErrorSite site) =>
        site.Statement.Roles.HasFlag(OnlyAt) && (!ComesDuringWork || site.Request is AwaitedAcknowledgement);

    protected override ErrorInjection Inject(ErrorSite site, AmqpChannel channel)
    {
        if (IsConsumerTimeout && FindObstacle(((AmqpReader)site.Reader).BrokerVersion) is { } obstacle)
        {
            throw new NotSupportedException(obstacle);
        }

        var text = getText(channel.Number, site.Statement);
        var cause = NamesMethod ? GetMethod(site.Bytes.Span) : AmqpMethod.None;
        if (channel.Number == 0)
        {
            return ErrorInjection.CreateImmediate(substitute: default, ComposeClose(channel: 0, code, text, cause), endsConnection: true);
        }

        if (ClosesConnection)
        {
            var secondOpen = Compose(channel.Number, AmqpMethod.ChannelOpen, [0]);
            return new Closure(secondOpen, "channel.open", ComposeClose(channel: 0, code, text, cause)) { HoldsLaterRequests = true };
        }

        var rejection = ComposeRejection(channel.Number, UnknownTag, isMultiple: false, requeues: true);
        return new Closure(rejection, UnknownTag.ToString(CultureInfo.InvariantCulture), ComposeClose(channel.Number, code, text, cause));
    }

    /// <summary>See https://github.com/rabbitmq/rabbitmq-server/releases/tag/v4.3.7.</summary>
    private static string? FindObstacle(Version? version) => version >= new Version(4, 3)
        ? $"RabbitMQ {version} closes no channel at a consumer timeout. Its classic queues never time out, and by default a quorum queue "
            + "cancels the consumer. To test that, use SetAsync(Requests.Acknowledging(queue), RabbitMqErrors.ConsumerCancelled.Once())."
        : null;

    /// <summary>Breaks a rule of the protocol, so that the broker really closes, and replaces its reason.</summary>
    /// <param name="violation">What the broker gets.</param>
    /// <param name="complaint">A part of the broker's reason for that.</param>
    /// <param name="close">What the client gets.</param>
    private sealed class Closure(byte[] violation, string complaint, byte[] close) : ErrorInjection(violation)
    {
        private readonly FrameAssembler _frames = new();

        public override bool TryRewrite(ref ReadOnlySpan<byte> data, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
        {
            while (_frames.TryRead(ref data) is { } frame)
            {
                var isOwnChannel = GetChannelNumber(frame) == GetChannelNumber(Substitute.Span);
                if (GetMethod(frame) == AmqpMethod.ConnectionClose || (isOwnChannel && GetMethod(frame) == AmqpMethod.ChannelClose))
                {
                    WasInjected = frame.AsSpan().IndexOf(Encoding.ASCII.GetBytes(complaint)) >= 0;
                    toClient.Write(WasInjected ? close : frame);
                    return true;
                }

                toClient.Write(frame);
            }

            return false;
        }
    }
}
