using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;
using Armadillo.Testing.RabbitMq.Wire;
using static Armadillo.Testing.RabbitMq.Wire.AmqpFrames;

namespace Armadillo.Testing.RabbitMq.FailurePoints;

/// <summary>An error that a failure point injects into one channel, or into the connection.</summary>
internal abstract class AmqpError(string name) : ServerError(name)
{
    public override string ServerKind => "RabbitMQ";

    public override bool BelongsTo(IWireProtocol? protocol) => protocol is AmqpProtocol;

    public sealed override string? FindReasonToIgnore(ErrorSite site)
    {
        if (!CanRespondTo(site))
        {
            return $"RabbitMQ never responds to it with '{this}'";
        }

        return FindChannel(site) is { IsClosedByBroker: true } ? "the broker had closed its channel before" : null;
    }

    public sealed override ErrorInjection Inject(ErrorSite site)
    {
        if (FindChannel(site) is not { } channel)
        {
            throw new NotSupportedException("the broker has got its first frames, or its client has mixed them with those of others");
        }

        return Inject(site, channel);
    }

    protected abstract bool CanRespondTo(ErrorSite site);

    protected abstract ErrorInjection Inject(ErrorSite site, AmqpChannel channel);

    /// <returns>Null unless the bytes are one method with its content.</returns>
    private static AmqpChannel? FindChannel(ErrorSite site)
    {
        if (site.Request is AwaitedAcknowledgement awaited)
        {
            return awaited.Channel;
        }

        var bytes = site.Bytes.Span;
        var rest = bytes;
        while (rest.Length > HeaderLength && GetLength(rest) <= rest.Length && GetChannelNumber(rest) == GetChannelNumber(bytes))
        {
            rest = rest[(int)GetLength(rest)..];
        }

        return rest.IsEmpty && bytes[0] == MethodFrame ? ((AmqpReader)site.Reader).GetChannel(bytes) : null;
    }
}
