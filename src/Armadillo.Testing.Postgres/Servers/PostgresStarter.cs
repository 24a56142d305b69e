namespace Armadillo.Testing.Postgres;

/// <summary>Starts PostgreSQL without a fixture. Registered by <c>AddPostgres()</c>.</summary>
public interface IPostgresStarter
{
    /// <summary>Starts the server and runs the migrations. Dispose the server to stop it.</summary>
    /// <exception cref="SpecException">The spec is invalid, or cannot be run on this machine.</exception>
    /// <exception cref="TopologyStartException">
    /// The start or a migration failed; nothing is left running, and the logs are kept.
    /// </exception>
    Task<PostgresServer> StartAsync(PostgresSpec spec, CancellationToken cancellationToken = default);
}

internal sealed class PostgresStarter(ITopologyStarter starter) : IPostgresStarter
{
    public async Task<PostgresServer> StartAsync(PostgresSpec spec, CancellationToken cancellationToken = default)
    {
        var server = new PostgresServer(await starter.StartAsync((ITopologySpec)spec, cancellationToken).ConfigureAwait(false), spec);
        server.Queue.Start();
        return server;
    }
}
