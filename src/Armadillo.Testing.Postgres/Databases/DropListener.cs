using System.Collections.Concurrent;
using System.Diagnostics;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>
/// Notices when this process drops a database that a test is using, as <c>EnsureDeletedAsync</c> of Entity Framework Core does. The server then ends the
/// idle connections of the data source, and the next command would fail.
/// </summary>
internal sealed class DropListener : IDisposable
{
    private readonly ConcurrentDictionary<PostgresDatabase, bool> _databases = [];
    private readonly ActivityListener _listener;

    public DropListener()
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Npgsql",
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = activity => CloseConnections((activity.GetTagItem("db.query.text") ?? activity.GetTagItem("db.statement")) as string),
        };
        HookBoundary.Listen("close the connections to a dropped database", _listener);
    }

    public void Add(PostgresDatabase database) => _databases[database] = true;

    public void Remove(PostgresDatabase database) => _databases.TryRemove(database, out _);

    public void Dispose() => _listener.Dispose();

    private void CloseConnections(string? sql)
    {
        if (sql?.Contains("DROP DATABASE", StringComparison.OrdinalIgnoreCase) == true)
        {
            foreach (var (database, _) in _databases)
            {
                if (sql.Contains(database.Name, StringComparison.Ordinal))
                {
                    database.CloseIdleConnections();
                }
            }
        }
    }
}
