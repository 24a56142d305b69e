using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Postgres.Wire;

/// <summary>Lets sweeps read the connections to a server of a <see cref="CallbackServerSpec"/>, as they do for this kit.</summary>
public sealed class PostgresProtocol : IWireProtocol
{
    /// <inheritdoc/>
    string IWireProtocol.PlainTextSettings => "SSL Mode=Disable";

    /// <inheritdoc/>
    public ProtocolReader CreateReader() => new PostgresReader();
}
