using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Baselines;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Copies;
using Armadillo.Testing.MariaDb.Idle;
using Armadillo.Testing.MariaDb.Reuse;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Wire;
using Armadillo.Testing.MigrationFolders;
using Armadillo.Testing.Protocols.Dialects;
using Armadillo.Testing.Recordings;

namespace Armadillo.Testing.MariaDb;

/// <summary>A running MariaDB or MySQL server. The server is reset to its baseline after each test that asks for it.</summary>
/// <remarks>
/// On MariaDB, the reset waits 250 ms for open transactions and running statements, and then ends those of the test. It waits as long
/// for jobs that use a changed table, and undoes their results. It takes the slow path when an application keeps a changed table in use for
/// 3 s, or when rows of the baseline were changed in a table above 64 MB. It needs <c>userstat</c> and the plugin
/// <c>metadata_lock_info</c>, which the kit turns on.
/// <para>MariaDB and MySQL compare a changed table as a whole, and in memory, unless it is an InnoDB table with a primary key.</para>
/// <para>
/// In MariaDB and MySQL, deleted rows still count in the scores of an InnoDB <c>FULLTEXT</c> index. The reset therefore rebuilds each
/// written table that has one. It does not rebuild a table with more than 1,000 rows: the server estimates its rows from a random sample,
/// so its scores differ even between two rebuilds.
/// </para>
/// </remarks>
[ExclusiveAccess]
public sealed class MariaDbServer : IRecordableResource
{
    private readonly Topology _topology;
    private readonly ServerContext _context;
    private readonly DatabasePool _databases;

    internal MariaDbServer(Topology topology, ServerContext context, TimeProvider time)
    {
        _topology = topology;
        _context = context;
        _databases = new DatabasePool(context, new TestDatabases(context), time);
        Baselines = new SqlBaselines(topology, context, time) { DropUnusedDatabasesAsync = _databases.ClearAsync };
    }

    /// <summary>The server's instance, which a test can kill, suspend and restart, and whose log it can read.</summary>
    public Instance Instance => _context.Instance;

    IReadOnlyList<Instance> IRecordableResource.RecordedServers => [Instance];

    /// <summary>The connection string of the main database, for MySqlConnector and MySql.Data.</summary>
    public string ConnectionString
    {
        get
        {
            if (_topology.GetUsersOf(Instance).Count == 0)
            {
                _topology.NoteUseOfMainDatabase(Instance, MainDatabase.Name, () => CreateRecordReader(MainDatabase));
            }

            return Instance.Access["connectionString"];
        }
    }

    /// <summary>Its disposal does nothing, because the reset restores it.</summary>
    internal TestMariaDb MainDatabase => new(_context.Database, Instance.Access["connectionString"], Instance, () => Task.CompletedTask);

    internal SqlBaselines Baselines { get; }

    internal MigrationReport Migrations { get; init; } = new([]);

    /// <summary>
    /// Creates a fresh, migrated database. Dispose the database when it is no longer needed. Otherwise it is dropped at the next reset of
    /// the whole server if a test created it, or else with the fixture.
    /// </summary>
    public async Task<TestMariaDb> CreateDatabaseAsync(CancellationToken cancellationToken = default)
    {
        var database = await _databases.CreateAsync(cancellationToken).ConfigureAwait(false);
        KeepChangeOfSetUp();
        return new TestMariaDb(database.Name, database.ConnectionString, Instance, async () =>
        {
            await database.ReturnAsync().ConfigureAwait(false);
            KeepChangeOfSetUp();
        });
    }

    internal MariaDbProbe CreateProbe() => new(_context);

    internal Records.MariaDbRecords CreateRecordReader(TestMariaDb? isolated = null) => new(_context, isolated?.Name);

    internal async Task<TestMariaDb> CreateTestDatabaseAsync(CancellationToken cancellationToken)
    {
        // After a test with exclusive access, the reset of the whole server would drop the database anyway.
        var database = await (_topology.IsShared() ? _databases.TakeAsync(cancellationToken) : _databases.CreateAsync(cancellationToken))
            .ConfigureAwait(false);
        return new TestMariaDb(database.Name, database.ConnectionString, Instance, database.ReturnAsync);
    }

    internal async ValueTask CloseAsync()
    {
        await _databases.CloseAsync().ConfigureAwait(false);
        await Baselines.DisposeAsync().ConfigureAwait(false);
    }

    internal Task<bool> IsWaitingForLockAsync(long connection, CancellationToken cancellationToken) =>
        MariaDbLocks.IsWaitingAsync(_context, connection, cancellationToken);

    internal Task<IReadOnlyDictionary<string, FunctionAccess>> ListStoredFunctionsAsync(CancellationToken cancellationToken) =>
        Records.StoredNames.ListFunctionsAsync(_context, cancellationToken);

    internal Task<IEnumerable<string>> ListTablesAsync(CancellationToken cancellationToken) =>
        Records.StoredNames.ListTablesAsync(_context, cancellationToken);

    /// <summary>Returns the running queries, and the slow ones since the start. On an existing server, only those of the tests.</summary>
    internal async Task<IReadOnlyList<string>> DescribeQueriesAsync(CancellationToken cancellationToken)
    {
        const string Slow =
            "SELECT concat(start_time, ' took ', query_time, ' in ', db), sql_text FROM mysql.slow_log ORDER BY start_time DESC LIMIT 200";
        var session = await SqlSession.OpenAsync(_context, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        var running = $"""
            SELECT concat('running for ', {(_context.Product.IsMySql ? "time, ' s, '" : "time_ms, ' ms, '")}, state), info
            FROM information_schema.processlist WHERE info IS NOT NULL AND id <> connection_id()
            """;
        var queries = await session.QueryAsync(
            _context.IsExisting ? $"{running} AND {SqlText.IsExactly("user", _context.User)}" : $"{running}; {Slow}", cancellationToken)
            .ConfigureAwait(false);
        return [.. queries.Select(query => $"{query[0]}: {query[1]}")];
    }

    private void KeepChangeOfSetUp()
    {
        if (ResourceOwner.Current is { Test: null } && !_context.IsExisting)
        {
            Baselines.MarkOutdated();
        }
    }
}
