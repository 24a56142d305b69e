using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;
using Npgsql;

namespace Armadillo.Testing.Postgres.Wire;

/// <summary>Lets sweeps read the connections to a server of a <see cref="CallbackServerSpec"/>, as they do for this kit.</summary>
public sealed class PostgresProtocol : ICancellingProtocol
{
    /// <inheritdoc/>
    string IWireProtocol.PlainTextSettings => "SSL Mode=Disable";

    /// <summary>Npgsql 10 has renamed the tags, and also traces how it opens a connection. No version traces a commit.</summary>
    DriverTracing IWireProtocol.Tracing => new()
    {
        SourceName = "Npgsql",
        PortTags = ["server.port", "net.peer.port"],
        SessionIdTags = ["db.npgsql.connection_id", "db.connection_id"],
        ConnectionCounters = ["db.client.connection.count", "db.client.connections.usage"],
        PoolNameTag = "db.npgsql.data_source",
        NeedsActivity = static (name, _) => !name.StartsWith("CONNECT ", StringComparison.Ordinal),
        OpensConnection = static name => name.StartsWith("CONNECT ", StringComparison.Ordinal),
        Identify = static connection => connection is NpgsqlConnection open ? new DriverConnection(open.Port, open.ProcessID) : null,
    };

    /// <summary>Npgsql also accepts <c>Server</c>, but so do other drivers. The excluded ports are MySQL's and ClickHouse's.</summary>
    ServerAddressing IWireProtocol.Addressing => new()
    {
        ProductName = "PostgreSQL",
        DefaultPort = 5432,
        DefaultSockets = [".s.PGSQL.5432"],
        Schemes = ["postgres", "postgresql"],
        IsConnectionString = static keywords => keywords.ContainsKey("Database") && keywords.GetValueOrDefault("Port") switch
        {
            // Further installations get the next ports. Otherwise the keyword Server fits other products too.
            ['5', '4', '3', _] => true,
            "3306" or "8123" or "8443" or "9000" => false,
            _ => keywords.ContainsKey("Host"),
        },
    };

    /// <inheritdoc/>
    ServerError ICancellingProtocol.CancellationError { get; } =
        new PostgresError("cancellation", "57014", static _ => "canceling statement due to user request");

    /// <inheritdoc/>
    public ProtocolReader CreateReader() => new PostgresReader();

    /// <summary>The server closes the connection of a CancelRequest without a response.</summary>
    ErrorInjection? ICancellingProtocol.InterceptCancellation(ProtocolRequest request, ProtocolReader reader, ProtocolReader waiting) =>
        reader is PostgresReader own && waiting is PostgresReader other && own.Cancels(other)
            ? ErrorInjection.CreateImmediate(substitute: default, response: default, endsConnection: true)
            : null;

    /// <inheritdoc/>
    ErrorInjection? ICancellingProtocol.AskForLockTimeout(ErrorSite site, Action<TimeSpan, ServerError> limit) =>
        LockTimeoutQuestion.TryCreate(site, limit);
}
