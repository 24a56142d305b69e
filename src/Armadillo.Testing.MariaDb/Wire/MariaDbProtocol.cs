using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>Lets sweeps read the connections to a server of a <see cref="CallbackServerSpec"/>, as they do for this kit.</summary>
public sealed class MariaDbProtocol : ICancellingProtocol
{
    /// <summary>Whether the kit has started the server with its default options for TLS, and no client has changed them.</summary>
    internal bool HasDefaultTls { get; set; }

    /// <summary>Without TLS, MySQL's default authentication needs the server's RSA key.</summary>
    string IWireProtocol.PlainTextSettings => "SSL Mode=Disabled;AllowPublicKeyRetrieval=true";

    /// <summary>No activity must exist for a sweep's sake: MySqlConnector would send its <c>traceparent</c> to MySQL.</summary>
    DriverTracing IWireProtocol.Tracing => new()
    {
        SourceName = "MySqlConnector",
        PortTags = ["server.port", "net.peer.port"],
        SessionIdTags = ["db.connection_id"],
        ConnectionCounters = ["db.client.connection.count", "db.client.connections.usage"],
        OtherSourceNames = ["connector-net"],
    };

    /// <summary>SQL Server has no keyword <c>Port</c>, and 5432 is the port of PostgreSQL.</summary>
    ServerAddressing IWireProtocol.Addressing => new()
    {
        ProductName = "MariaDB or MySQL",
        DefaultPort = 3306,
        DefaultSockets = ["mysqld.sock", "mysql.sock"],
        Schemes = ["mysql", "mariadb"],
        IsConnectionString = static keywords => keywords.ContainsKey("Server") && keywords.ContainsKey("Database")
            && keywords.GetValueOrDefault("Port") is not (null or "5432"),
    };

    /// <inheritdoc/>
    ServerError ICancellingProtocol.CancellationError { get; } =
        new MariaDbError("cancellation", 1317, "70100", static _ => "Query execution was interrupted") { IsCancellation = true };

    /// <inheritdoc/>
    public ProtocolReader CreateReader() => new MariaDbReader { Protocol = this };

    /// <inheritdoc/>
    ErrorInjection? ICancellingProtocol.InterceptCancellation(ProtocolRequest request, ProtocolReader reader, ProtocolReader waiting) =>
        reader is MariaDbReader own && waiting is MariaDbReader { SessionId: { } session } && QueryKills.FindSession(request) == session
            ? ErrorInjection.CreateImmediate(PacketInjection.ComposeQuery("DO 0", own), response: default, endsConnection: false)
            : null;

    /// <inheritdoc/>
    ErrorInjection? ICancellingProtocol.AskForLockTimeout(ErrorSite site, Action<TimeSpan, ServerError> limit) =>
        LockTimeoutQuestion.TryCreate(site, limit);
}
