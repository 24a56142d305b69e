using Npgsql;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>Clears the pool of a data source after a restart of its server, which has ended the pooled connections.</summary>
internal sealed class PoolRenewal
{
    private readonly Lock _lock = new();
    private object? _connectedRun;

    /// <summary>Returns the data source, without connections to an earlier launch of the server.</summary>
    /// <param name="dataSource">The data source.</param>
    /// <param name="run">Identifies the current launch.</param>
    public NpgsqlDataSource Renew(NpgsqlDataSource dataSource, object? run)
    {
        // A parallel caller must wait until the pool is empty.
        lock (_lock)
        {
            if (_connectedRun is not null && !_connectedRun.Equals(run))
            {
                dataSource.ClearPool();
            }

            _connectedRun = run;
            return dataSource;
        }
    }
}
