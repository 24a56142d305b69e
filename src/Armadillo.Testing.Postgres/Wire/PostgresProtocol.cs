using Armadillo.Testing.Protocols;
using Npgsql;

namespace Armadillo.Testing.Postgres.Wire;

/// <summary>Lets sweeps read the connections to a server of a <see cref="CallbackServerSpec"/>, as they do for this kit.</summary>
public sealed class PostgresProtocol : IWireProtocol
{
    /// <inheritdoc/>
    string IWireProtocol.PlainTextSettings => "SSL Mode=Disable";

    /// <summary>Npgsql 10 has renamed the tags, and also traces how it opens a connection. No version traces a commit.</summary>
    DriverTracing IWireProtocol.Tracing => new()
    {
        SourceName = "Npgsql",
        PortTags = ["server.port", "net.peer.port"],
        SessionIdTags = ["db.npgsql.connection_id", "db.connection_id"],
        NeedsActivity = static (name, _) => !name.StartsWith("CONNECT ", StringComparison.Ordinal),
        Identify = static connection => connection is NpgsqlConnection open ? new DriverConnection(open.Port, open.ProcessID) : null,
    };

    /// <inheritdoc/>
    public ProtocolReader CreateReader() => new PostgresReader();
}
