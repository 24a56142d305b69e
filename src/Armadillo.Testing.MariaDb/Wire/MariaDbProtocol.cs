using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>Lets sweeps read the connections to a server of a <see cref="CallbackServerSpec"/>, as they do for this kit.</summary>
public sealed class MariaDbProtocol : IWireProtocol
{
    /// <summary>Without TLS, MySQL's default authentication needs the server's RSA key.</summary>
    string IWireProtocol.PlainTextSettings => "SSL Mode=Disabled;AllowPublicKeyRetrieval=true";

    /// <summary>No activity must exist for a sweep's sake: MySqlConnector would send its <c>traceparent</c> to MySQL.</summary>
    DriverTracing IWireProtocol.Tracing => new()
    {
        SourceName = "MySqlConnector",
        PortTags = ["server.port", "net.peer.port"],
        SessionIdTags = ["db.connection_id"],
    };

    /// <inheritdoc/>
    public ProtocolReader CreateReader() => new MariaDbReader();
}
