using Armadillo.Testing.Protocols.Injection;
using Armadillo.Testing.RabbitMq.Wire;
using static Armadillo.Testing.RabbitMq.Wire.AmqpFrames;

namespace Armadillo.Testing.RabbitMq.FailurePoints;

/// <summary>Keeps a message from the broker, and sends its publisher a <c>basic.nack</c> if it has asked for confirmations.</summary>
internal sealed class PublishRejection() : AmqpError("rejected publish")
{
    protected override bool CanRespondTo(ErrorSite site) => site.Request is Publication;

    protected override ErrorInjection Inject(ErrorSite site, AmqpChannel channel)
    {
        byte[] response = [];
        if (site.Request is Publication { Number: { } number })
        {
            ((AmqpReader)site.Reader).BeginAmending();
            channel.Confirmations!.Withhold(number);
            response = ComposeRejection(channel.Number, number, isMultiple: false, requeues: false);
        }

        return ErrorInjection.CreateImmediate(substitute: default, response, endsConnection: false);
    }
}
