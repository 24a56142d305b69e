using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>Lets sweeps read the connections to a server of a <see cref="CallbackServerSpec"/>, as they do for this kit.</summary>
public sealed class AmqpProtocol : IWireProtocol
{
    /// <summary>Without a confirmation, a publish returns as soon as the client has queued its frames.</summary>
    bool IWireProtocol.ClientsSendInBackground => true;

    /// <summary>MassTransit has schemes of its own, and EasyNetQ has keywords.</summary>
    ServerAddressing IWireProtocol.Addressing => new()
    {
        ProductName = "RabbitMQ",
        DefaultPort = 5672,
        Schemes = ["amqp", "amqps", "rabbitmq", "rabbitmqs"],
        IsConnectionString = static keywords => keywords.ContainsKey("virtualHost"),
    };

    /// <inheritdoc/>
    public ProtocolReader CreateReader() => new AmqpReader();
}
