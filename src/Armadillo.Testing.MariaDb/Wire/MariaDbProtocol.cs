using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>Lets sweeps read the connections to a server of a <see cref="CallbackServerSpec"/>, as they do for this kit.</summary>
public sealed class MariaDbProtocol : IWireProtocol
{
    /// <summary>Without TLS, MySQL's default authentication needs the server's RSA key.</summary>
    string IWireProtocol.PlainTextSettings => "SSL Mode=Disabled;AllowPublicKeyRetrieval=true";

    /// <inheritdoc/>
    public ProtocolReader CreateReader() => new MariaDbReader();
}
