using System.Diagnostics;
using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>Finds the connections that stay open from one test to the next. They survive the fast path, but not the slow one.</summary>
/// <param name="client">The server.</param>
/// <param name="closePooledConnections">Closes the connections that are idle in a pool.</param>
internal sealed class HeldConnections(SuperuserClient client, Action closePooledConnections)
{
    /// <summary>The server lists a closed connection until its process has ended.</summary>
    private static readonly TimeSpan _closeTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>The process IDs of those that are known, and need not be waited for.</summary>
    private List<int> _known = [];

    /// <summary>Accepts the connections that are open now. The caller has closed the pooled ones.</summary>
    public async Task CaptureAsync(IEnumerable<uint> databases, CancellationToken cancellationToken) =>
        _known = await ListAsync(databases, cancellationToken).ConfigureAwait(false);

    /// <summary>Returns whether one of the databases has such a connection.</summary>
    public async Task<bool> ExistAsync(IEnumerable<uint> databases, CancellationToken cancellationToken)
    {
        var open = await ListAsync(databases, cancellationToken).ConfigureAwait(false);
        if (open.Count == 0 || open.Exists(_known.Contains))
        {
            return open.Count > 0;
        }

        closePooledConnections();
        var start = Stopwatch.GetTimestamp();
        while (open.Count > 0 && Stopwatch.GetElapsedTime(start) < _closeTimeout)
        {
            await Task.Delay(_pollInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            open = await ListAsync(databases, cancellationToken).ConfigureAwait(false);
        }

        _known = open;
        return open.Count > 0;
    }

    private Task<List<int>> ListAsync(IEnumerable<uint> databases, CancellationToken cancellationToken) => client.QueryAsync(
        $"""
        SELECT pid FROM pg_stat_activity
        WHERE backend_type = 'client backend' AND application_name <> '{PostgresAccess.ApplicationName}'
            AND datid IN ({string.Join(", ", databases)})
        """,
        row => row.GetInt32(0),
        cancellationToken);
}
