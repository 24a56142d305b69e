using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>Stands for the acknowledgement of a message on which its consumer is still working.</summary>
internal sealed class AwaitedAcknowledgement : ProtocolRequest
{
    public AwaitedAcknowledgement(AmqpChannel channel, string queue)
        : base(RequestKind.Session, $"delivery from {RequestNames.Generalize(queue)}")
    {
        Channel = channel;
        HasResponse = false;
        IsOnlyRecorded = true;
        ReadStatements = () => [new(StatementOperation.Session) { Roles = StatementRoles.Acknowledgement, Subjects = [queue] }];
    }

    public AmqpChannel Channel { get; }
}
