using System.Transactions;
using Npgsql;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>
/// Creates copies of the template in advance, each with an open connection, so that tests do not wait. Adapts to demand. Drops used ones
/// when there is nothing else to do.
/// </summary>
internal sealed class DatabaseQueue(
    SuperuserClient superuserClient,
    int clientPort,
    int? pooledPort,
    DatabaseReplicas replicas,
    IReadOnlyDictionary<string, string> settings,
    Func<string, NpgsqlDataSource> createDataSource) : IAsyncDisposable
{
    private const int MaxReadyDatabases = 16;

    /// <summary>Where data sources are used again, there must be few of them.</summary>
    private const int MaxReadyReusedDatabases = 4;

    /// <summary>Maximum space for used databases. Dropping them earlier would slow down the creation of new ones.</summary>
    private const long MaxUsedBytes = 2L << 30;

    /// <summary>Maximum number of databases that are created in parallel in advance. Those for waiting tests are not limited.</summary>
    private static readonly int _maxParallelCreations = Math.Clamp(Environment.ProcessorCount, 2, 6);

    private readonly Lock _lock = new();

    /// <summary>Without fsync, copying files is twice as fast as logging their pages; with fsync, half as fast.</summary>
    private readonly string _strategy =
        settings.GetValueOrDefault("fsync") is "on" or "true" or "1" || superuserClient.Server.Plan.Lease is not null
            ? "wal_log"
            : "file_copy";

    private readonly DropListener _dropListener = new();
    private readonly CancellationTokenSource _shutdownTokenSource = new();
    private readonly Queue<TestDatabase> _readyDatabases = [];
    private readonly LinkedList<TaskCompletionSource<TestDatabase>> _waiters = [];
    private readonly Queue<TestDatabase> _usedDatabases = [];
    private readonly HashSet<Task> _runningTasks = [];
    private long? _databaseSize;
    private int _runningCreationCount;
    private bool _isDropping;
    private int _targetCount;
    private int _immediateTakeCount;
    private int _lastNumber = 1;
    private int _pauseCount;

    /// <summary>The database that the server's connection string names. It is part of the cached data, and is never dropped.</summary>
    public TestDatabase MainDatabase
    {
        get
        {
            lock (_lock)
            {
                return field ??= CreateMainDatabase();
            }
        }
    }

    /// <summary>The highest number that a database has got.</summary>
    public int LastNumber => Volatile.Read(ref _lastNumber);

    private PostgresNames Names => superuserClient.Access.Names;

    /// <summary>Starts to create the first databases.</summary>
    public void Start()
    {
        lock (_lock)
        {
            _targetCount = 1;
            StartPendingWork();
        }
    }

    /// <summary>Returns an unused database.</summary>
    /// <exception cref="PostgresException">No database could be created.</exception>
    public async Task<TestDatabase> TakeAsync(CancellationToken cancellationToken)
    {
        TaskCompletionSource<TestDatabase> waiter;
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_shutdownTokenSource.IsCancellationRequested, this);
            if (_readyDatabases.TryDequeue(out var database))
            {
                // As long as tests never have to wait, fewer ready databases are enough.
                if (++_immediateTakeCount >= MaxReadyDatabases && _targetCount > 1)
                {
                    (_targetCount, _immediateTakeCount) = (_targetCount - 1, 0);
                }

                StartPendingWork();
                return database;
            }

            waiter = new TaskCompletionSource<TestDatabase>(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiters.AddLast(waiter);
            var maxCount = NpgsqlVersions.MustReuseDataSources ? MaxReadyReusedDatabases : MaxReadyDatabases;
            (_targetCount, _immediateTakeCount) = (Math.Clamp(_targetCount * 2, 1, maxCount), 0);
            StartPendingWork();
        }

        using var registration = cancellationToken.Register(() => GiveUp(waiter, cancellationToken));
        return await waiter.Task.ConfigureAwait(false);
    }

    /// <summary>Whether a database waits for its test.</summary>
    public bool IsReady(string name)
    {
        lock (_lock)
        {
            return _readyDatabases.Any(database => database.Name == name);
        }
    }

    /// <summary>Waits until no database is being created or dropped. None is until the result is disposed.</summary>
    public async Task<IDisposable> PauseAsync()
    {
        Task[] tasks;
        lock (_lock)
        {
            _pauseCount++;
            tasks = [.. _runningTasks];
        }

        await Task.WhenAll(tasks).ConfigureAwait(false);
        return new Pause(this);
    }

    /// <summary>Drops all databases that no test has, and makes none in advance until one is asked for. The queue is paused.</summary>
    public async Task DiscardAsync(CancellationToken cancellationToken)
    {
        List<TestDatabase> databases;
        lock (_lock)
        {
            databases = [.. _readyDatabases, .. _usedDatabases];
            _readyDatabases.Clear();
            _usedDatabases.Clear();
            _targetCount = 0;
            if (NpgsqlVersions.MustReuseDataSources)
            {
                databases.ForEach(_usedDatabases.Enqueue);
            }
        }

        foreach (var database in databases)
        {
            _dropListener.Remove(database);
            await database.CloseConnectionsAsync(keepsDataSource: NpgsqlVersions.MustReuseDataSources).ConfigureAwait(false);
            await superuserClient.ExecuteAsync([$"DROP DATABASE IF EXISTS {database.Name} WITH (FORCE)"], cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Returns the main database with a data source for one test, which may dispose it, or leave state in its sessions.</summary>
    public TestDatabase OpenMainDatabase()
    {
        var keepsDataSource = NpgsqlVersions.MustReuseDataSources;
        var database = CreateHandle(1, keepsDataSource ? _ => MainDatabase.DataSource : createDataSource, CloseAsync);
        database.GetServerRun = () => superuserClient.ServerRun;
        _dropListener.Add(database);
        return database;

        Task CloseAsync(TestDatabase used)
        {
            _dropListener.Remove(used);
            return used.CloseConnectionsAsync(keepsDataSource);
        }
    }

    /// <summary>Accepts a database that a test has used. It is dropped later.</summary>
    public async Task ReturnAsync(TestDatabase database)
    {
        if (database.IsInBaseline)
        {
            database.CloseIdleConnections();
            return;
        }

        _dropListener.Remove(database);
        await database.CloseConnectionsAsync(keepsDataSource: NpgsqlVersions.MustReuseDataSources).ConfigureAwait(false);
        try
        {
            if (LogicalSlots.MayExist(superuserClient.Server, settings) && !_shutdownTokenSource.IsCancellationRequested)
            {
                await LogicalSlots.DropAsync(superuserClient, database.Name).ConfigureAwait(false);
            }
        }
        finally
        {
            EnqueueUsed(database);
        }
    }

    private void EnqueueUsed(TestDatabase database)
    {
        lock (_lock)
        {
            // Hundreds may wait to be dropped, and even a disposed data source is large.
            _usedDatabases.Enqueue(NpgsqlVersions.MustReuseDataSources ? database : CreateHandle(database.Number, createDataSource));
            if (!_shutdownTokenSource.IsCancellationRequested)
            {
                Run(() => EndSessionsAsync(database));
            }

            StartPendingWork();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_shutdownTokenSource.IsCancellationRequested)
        {
            return;
        }

        await _shutdownTokenSource.CancelAsync().ConfigureAwait(false);
        _dropListener.Dispose();
        Task[] tasks;
        lock (_lock)
        {
            tasks = [.. _runningTasks];
        }

        await Task.WhenAll(tasks).ConfigureAwait(false);
        await MainDatabase.CloseConnectionsAsync().ConfigureAwait(false);
        while (_readyDatabases.TryDequeue(out var database))
        {
            await database.CloseConnectionsAsync().ConfigureAwait(false);
        }

        _shutdownTokenSource.Dispose();
    }

    /// <summary>Npgsql checks that only when it opens a connection, but before it looks at the token.</summary>
    private static async Task ThrowIfDisposedAsync(NpgsqlDataSource dataSource)
    {
        // The data source is the test's own, so its connections would join the test's transaction.
        using var noTransaction = new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);
        try
        {
            var connection = await dataSource.OpenConnectionAsync(new CancellationToken(canceled: true)).ConfigureAwait(false);
            await connection.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or NpgsqlException)
        {
            // It is usable.
        }
    }

    /// <summary>Starts creating or dropping databases as needed. The caller holds the lock.</summary>
    private void StartPendingWork()
    {
        if (_shutdownTokenSource.IsCancellationRequested || _pauseCount > 0)
        {
            return;
        }

        while (_runningCreationCount < Math.Max(_maxParallelCreations, _waiters.Count) && _readyDatabases.Count + _runningCreationCount < _targetCount + _waiters.Count)
        {
            _runningCreationCount++;
            Run(CreateAsync);
        }

        if (!_isDropping && _usedDatabases.Count > 0 && !NpgsqlVersions.MustReuseDataSources && (_runningCreationCount == 0 || _usedDatabases.Count * _databaseSize > MaxUsedBytes))
        {
            _isDropping = true;
            var database = _usedDatabases.Dequeue();
            Run(() => DropAsync(database));
        }
    }

    private void Run(Func<Task> work)
    {
        var task = Task.Run(work);
        _runningTasks.Add(task);
        _ = task.ContinueWith(
            completedTask =>
            {
                lock (_lock)
                {
                    _runningTasks.Remove(completedTask);
                }
            },
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    private async Task CreateAsync()
    {
        var run = superuserClient.ServerRun;
        TaskCompletionSource<TestDatabase>[] earlierWaiters;
        lock (_lock)
        {
            earlierWaiters = [.. _waiters];
        }

        try
        {
            var reusedDatabase = TakeReusableDatabase();
            var number = reusedDatabase?.Number ?? Interlocked.Increment(ref _lastNumber);
            var name = Names.GetCopy(number);
            string[] statements =
            [
                .. reusedDatabase is null ? Array.Empty<string>() : [$"DROP DATABASE IF EXISTS {name} WITH (FORCE)"],
                .. superuserClient.Access.BuildCloneStatements(number, _strategy),
            ];
            await superuserClient.ExecuteAsync(statements, _shutdownTokenSource.Token).ConfigureAwait(false);
            var database = await OpenAsync(number, reusedDatabase).ConfigureAwait(false);
            if (number > 2)
            {
                // Not for the first database, so that the first test does not wait for this query.
                _databaseSize ??= (await superuserClient
                    .QueryAsync($"SELECT pg_database_size('{Names.Template}')", row => row.GetInt64(0), _shutdownTokenSource.Token)
                    .ConfigureAwait(false))[0];
            }

            lock (_lock)
            {
                _runningCreationCount--;
                if (_waiters.First is { } firstWaiter)
                {
                    _waiters.RemoveFirst();
                    firstWaiter.Value.SetResult(database);
                }
                else
                {
                    _readyDatabases.Enqueue(database);
                }

                StartPendingWork();
            }
        }
        catch (NpgsqlException) when (run != superuserClient.ServerRun)
        {
            // The error is that of a server that has been restarted since.
            lock (_lock)
            {
                _runningCreationCount--;
                StartPendingWork();
            }
        }
        catch (Exception e)
        {
            // The server may have become ready since this attempt began, so a test that has asked later gets an attempt of its own.
            lock (_lock)
            {
                _runningCreationCount--;
                var isFinal = e is not NpgsqlException || _shutdownTokenSource.IsCancellationRequested;
                foreach (var waiter in _waiters.Where(waiter => isFinal || earlierWaiters.Contains(waiter)).ToList())
                {
                    _waiters.Remove(waiter);
                    waiter.SetException(e);
                }

                if (_waiters.Count > 0)
                {
                    StartPendingWork();
                }
            }
        }
    }

    private TestDatabase CreateMainDatabase()
    {
        var database = CreateHandle(1, createDataSource);
        database.IsInBaseline = true;
        _dropListener.Add(database);
        return database;
    }

    private TestDatabase CreateHandle(int number, Func<string, NpgsqlDataSource> getDataSource, Func<TestDatabase, Task>? end = null) =>
        new(number, superuserClient.Access, clientPort, pooledPort, getDataSource, end ?? ReturnAsync)
        {
            Replication = replicas,
            CreateOwnerDataSource = createDataSource,
            Server = superuserClient.Server,
        };

    private TestDatabase? TakeReusableDatabase()
    {
        lock (_lock)
        {
            return NpgsqlVersions.MustReuseDataSources && _usedDatabases.TryDequeue(out var database) ? database : null;
        }
    }

    private async Task<TestDatabase> OpenAsync(int number, TestDatabase? reusedDatabase)
    {
        var database = CreateHandle(number, text => reusedDatabase?.DataSource ?? createDataSource(text));
        database.GetServerRun = () => superuserClient.ServerRun;
        try
        {
            // Connections in advance would count against the limit of an application's role.
            if (clientPort == superuserClient.Access.Port && Names.ApplicationUser is null)
            {
                // The first connection reads the types of the database, and the first query fills its caches.
                await database.ExecuteScalarAsync<int>("SELECT 1", cancellationToken: _shutdownTokenSource.Token).ConfigureAwait(false);
            }
            else if (reusedDatabase is not null)
            {
                // A connection through a link would meet the faults of the test that is running, and count as one of its own.
                await ThrowIfDisposedAsync(database.DataSource).ConfigureAwait(false);
            }
        }
        catch (ObjectDisposedException) when (reusedDatabase is not null)
        {
            // The code under test has disposed the data source.
            return await OpenAsync(number, reusedDatabase: null).ConfigureAwait(false);
        }

        _dropListener.Add(database);
        return database;
    }

    /// <summary>Pools that this library does not know, and PgBouncer, would keep connections for minutes, and the server has a limited number.</summary>
    private async Task EndSessionsAsync(TestDatabase database)
    {
        try
        {
            await ExecuteAsync($"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '{database.Name}'").ConfigureAwait(false);
        }
        catch (Exception e) when (e is NpgsqlException or OperationCanceledException)
        {
            // They end with the server at the latest.
        }
    }

    private async Task DropAsync(TestDatabase database)
    {
        try
        {
            // Processes that the test started may still be connected.
            await ExecuteAsync($"DROP DATABASE {database.Name} WITH (FORCE)").ConfigureAwait(false);
        }
        catch (Exception e) when (e is NpgsqlException or OperationCanceledException)
        {
            // It is deleted with the server's data at the latest.
        }

        lock (_lock)
        {
            _isDropping = false;
            StartPendingWork();
        }
    }

    private Task ExecuteAsync(string statement) => superuserClient.ExecuteAsync([statement], _shutdownTokenSource.Token);

    private void GiveUp(TaskCompletionSource<TestDatabase> waiter, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_waiters.Remove(waiter))
            {
                waiter.SetCanceled(cancellationToken);
            }
        }
    }

    private sealed class Pause(DatabaseQueue queue) : IDisposable
    {
        public void Dispose()
        {
            lock (queue._lock)
            {
                queue._pauseCount--;
                queue.StartPendingWork();
            }
        }
    }
}
