using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>Creates the baselines of one server, which has several at a time, and keeps what they share.</summary>
internal sealed class SqlBaselines(Topology topology, ServerContext server, TimeProvider time) : IAsyncDisposable
{
    private int _setUpChanges;

    public Topology Topology => topology;

    public ServerContext Server => server;

    public TimeProvider Time => time;

    /// <summary>Drops the test databases that wait for reuse, which no baseline includes.</summary>
    public required Func<CancellationToken, Task> DropUnusedDatabasesAsync { get; init; }

    public BaselineSession Connection { get; } = new(server);

    /// <summary>How often code outside of tests has added something that the baseline must include.</summary>
    public int SetUpChanges => Volatile.Read(ref _setUpChanges);

    /// <summary>How many <c>FLUSH</c> statements the captures have run. Other baselines must not take them for those of a test.</summary>
    public long Flushes { get; private set; }

    /// <summary>The baseline that was captured first; null before that.</summary>
    public SqlBaseline? First { get; set; }

    public SqlBaseline Create()
    {
        if (server.IsExisting)
        {
            return new DatabaseBaseline(this);
        }

        return server.Product.IsMySql ? new MySqlBaseline(this) : new MariaDbBaseline(this);
    }

    public void MarkOutdated() => Interlocked.Increment(ref _setUpChanges);

    public Task FlushTablesAsync(SqlSession session, CancellationToken cancellationToken)
    {
        Flushes++;
        return session.ExecuteAsync("FLUSH LOCAL TABLES", cancellationToken);
    }

    public Task FlushLogsAsync(SqlSession session, CancellationToken cancellationToken)
    {
        Flushes++;
        return session.ExecuteAsync("FLUSH LOCAL ENGINE LOGS", cancellationToken);
    }

    public ValueTask DisposeAsync() => Connection.DisposeAsync();
}
