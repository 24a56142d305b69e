namespace Armadillo.Testing.Protocols;

/// <summary>The protocol of one server, through which sweeps understand its connections.</summary>
public interface IWireProtocol
{
    /// <summary>
    /// The settings with which a connection string turns encryption off, for example <c>SSL Mode=Disable</c>. A local server of a callback
    /// gets them if its connections are observed, and its connection string says nothing about encryption. Default: none.
    /// </summary>
    string? PlainTextSettings => null;

    /// <summary>How the server's usual driver traces its commands, so that findings show their lines. Default: none.</summary>
    DriverTracing? Tracing => null;

    /// <summary>How the addresses of the product are recognized. Default: not at all.</summary>
    ServerAddressing? Addressing => null;

    /// <summary>
    /// Whether its clients usually return from a call before they have sent the request. A recording then waits briefly for late requests.
    /// Default: no.
    /// </summary>
    bool ClientsSendInBackground => false;

    /// <summary>
    /// Whether its clients send further requests on a connection without waiting for responses, and let callers ignore responses. A
    /// recording then waits for late requests. Default: no.
    /// </summary>
    bool ClientsPipeline => false;

    /// <summary>The requests that belong to no database, so that only a failure point of the whole server can select them.</summary>
    StatementRoles RolesWithoutDatabase => StatementRoles.None;

    /// <summary>
    /// Returns the connection string for the application of a <c>WebFixture</c>, with a name that tells its connections from those of
    /// tests. Default: unchanged.
    /// </summary>
    /// <param name="connectionString">The connection string or URL that tests get.</param>
    string AddApplicationName(string connectionString) => connectionString;

    /// <summary>Creates the reader for a new connection. All readers of a server run on one thread, so they may share state.</summary>
    ProtocolReader CreateReader();
}
