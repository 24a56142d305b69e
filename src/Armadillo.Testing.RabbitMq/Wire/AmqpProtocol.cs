using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>Lets sweeps read the connections to a server of a <see cref="CallbackServerSpec"/>, as they do for this kit.</summary>
public sealed class AmqpProtocol : IWireProtocol
{
    /// <summary>Without a confirmation, a publish returns as soon as the client has queued its frames.</summary>
    bool IWireProtocol.ClientsSendInBackground => true;

    /// <inheritdoc/>
    public ProtocolReader CreateReader() => new AmqpReader();
}
