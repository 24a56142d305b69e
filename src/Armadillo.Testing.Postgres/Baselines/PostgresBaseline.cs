using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Data;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Postgres.Replication;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// The baseline of a whole server. The fast path puts back rows and sequences in all databases, once the write-ahead log and the
/// catalogs have shown that nothing else changed. The slow path restores the data directory.
/// </summary>
internal class PostgresBaseline(PostgresServer server) : ServerBaseline(server.Topology, server.Instance)
{
    /// <summary>After this time, copying the replica is faster than waiting for it.</summary>
    private static readonly TimeSpan _catchUpTimeout = TimeSpan.FromSeconds(10);

    private readonly List<DatabaseBaseline> _databases = [];
    private readonly UnloggedState _unloggedReader = new(server.SuperuserClient);

    /// <summary>Templates and snapshots by their OIDs. Tests have no reason to write there, so they have no fast path.</summary>
    private readonly Dictionary<uint, string> _closedDatabases = [];

    /// <summary>The databases to which the last two resets had to connect.</summary>
    private (List<DatabaseBaseline> BeforeLast, List<DatabaseBaseline> Last) _written = ([], []);

    private IReadOnlyList<PostgresInstance> _instances = [];

    /// <summary>The databases that set-ups had created at the capture. Another baseline of the server may have more.</summary>
    private IReadOnlyList<TestDatabase> _keptDatabases = [];

    /// <summary>The replicas that were running at the capture.</summary>
    private IReadOnlyList<PostgresReplica> _replicas = [];

    private Dictionary<string, string> _sharedChecksums = [];
    private List<(string Kind, string Item)> _unloggedState = [];
    private UnloggedTemplateRows? _templateRows;
    private object? _run;
    private bool _hasLogicalSlots;

    /// <summary>The location of a tablespace that the snapshot lacks; null when there is none.</summary>
    private string? _unsavedTablespace;

    /// <summary>The name of the directory that the server creates in the location of a tablespace.</summary>
    private string _tablespaceDirectory = "";

    /// <summary>Whether the latest new objects were databases or roles, which no setting keeps.</summary>
    private bool _hasChangedServer;

    /// <summary>What <see cref="HasChangedAsync"/> has taken from the log, and the next reset would therefore miss.</summary>
    private string? _serverChange;

    // Set by CaptureAsync, which is called first.
    private SystemCatalogs _catalogs = null!;
    private OpenTransactions _transactions = null!;
    private EndedSessions _endedSessions = null!;
    private WalReader _wal = null!;
    private WalReader _walOfSnapshot = null!;

    public override bool IsOutdated =>
        !server.Instances.All.SequenceEqual(_instances) || server.GetCreatedDatabases(test: null).Except(_keptDatabases).Any();

    public override string AdviceOnLostObjects => _hasChangedServer
        ? "If it creates databases or roles, for example for a tenant, let it create them in OnStartedAsync, before the baseline."
        : $"If it creates its tables late or at first use, set {nameof(PostgresSpec.KeepNewObjects)} = true in the {nameof(PostgresSpec)}.";

    public override bool HasAdvancedSequences => RestoresSequences && _databases.Any(database => database.HasAdvancedSequences);

    public override IEnumerable<string> ReorderedTables => _databases.SelectMany(database => database.ReorderedTables);

    protected bool RestoresSequences => AdvancingCounters is null;

    /// <summary>Whether <see cref="ReadServerStateAsync"/> returns the <see cref="UnloggedState"/> of the whole server.</summary>
    protected virtual bool OwnsServerState => true;

    protected PostgresServer Server => server;

    protected SuperuserClient Client => server.SuperuserClient;

    /// <summary>The databases that have a fast path.</summary>
    protected IReadOnlyList<DatabaseBaseline> OpenDatabases => _databases;

    protected string TestDatabaseIds => SelectTestDatabases(server, _keptDatabases, "oid");

    /// <summary>Identifies the launch of the server. An existing server has only one.</summary>
    private object CurrentRun => Instance.GetLastRun() ?? Instance;

    private IEnumerable<uint> DatabaseIds => _databases.Select(database => database.Id).Concat(_closedDatabases.Keys);

    private IEnumerable<PostgresDatabase> Databases =>
        _instances.Concat<PostgresDatabase>(server.KeptDatabases.Union(_keptDatabases)).Append(server.Queue.MainDatabase);

    /// <summary>Returns a query for the databases that the queue makes for single tests, which are no part of the baseline.</summary>
    public static string SelectTestDatabases(PostgresServer server, IEnumerable<TestDatabase> kept, string column) => string.Create(
        CultureInfo.InvariantCulture,
        $$"""
        SELECT {{column}}
        FROM pg_database, CAST(substring(datname FROM '^{{server.Access.Names.Prefix}}_([1-9][0-9]{0,8})$') AS integer) number
        WHERE number BETWEEN 2 AND {{server.Queue.LastNumber}}
            AND number <> ALL (ARRAY[{{string.Join(", ", kept.Select(database => database.Number))}}]::integer[])
        """);

    public override async Task CaptureAsync(CancellationToken cancellationToken)
    {
        using var pause = await server.Queue.PauseAsync().ConfigureAwait(false);

        // A later baseline must not drop what the first one has, because only the slow path could bring that back.
        server.FirstBaseline ??= this;
        if (server.FirstBaseline == this)
        {
            server.HasLastingApplication = false;
            await DropAbandonedDatabasesAsync().ConfigureAwait(false);
            await KeepConnectionsAsync(cancellationToken).ConfigureAwait(false);
        }

        if (!HasOnlyFastPath)
        {
            await CheckRolesAsync(cancellationToken).ConfigureAwait(false);
        }

        server.HasLastingApplication |= HasApplication && !Topology.Instances.Any(instance => instance.Plan.Spec.RestartAfterEachTest);
        await server.Queue.DiscardAsync(cancellationToken).ConfigureAwait(false);
        _instances = server.Instances.All;
        server.KeptDatabases = [.. server.KeptDatabases.Union(server.GetCreatedDatabases(test: null))];
        _keptDatabases = [.. server.KeptDatabases.Where(database => !database.IsAbandoned)];
        if (HasOnlyFastPath)
        {
            server.SweptDatabases = [.. server.ListDatabasesOfTest()];
            _keptDatabases = [.. _keptDatabases.Union(server.SweptDatabases)];
        }

        foreach (var database in _instances.Concat<PostgresDatabase>(server.KeptDatabases))
        {
            database.IsInBaseline = true;
        }

        if (Instance.Plan.Lease is null && !HasOnlyFastPath)
        {
            _templateRows = new UnloggedTemplateRows(Client, StorageDirectory);
            await _templateRows.SaveAsync(cancellationToken).ConfigureAwait(false);
        }

        // The connections that remain are held on purpose, and stand for applications.
        CloseIdleConnections();
        _transactions = new OpenTransactions(Client, IsTestConnection, PgBouncerBaseline.Of(server));
        await _transactions.CaptureAsync(cancellationToken).ConfigureAwait(false);
        _run = CurrentRun;
        _serverChange = null;
        _wal = await FollowLogAsync(cancellationToken).ConfigureAwait(false);
        _catalogs = await SystemCatalogs.ListAsync(Client, cancellationToken).ConfigureAwait(false);
        _sharedChecksums = await HashSharedCatalogsAsync(cancellationToken).ConfigureAwait(false);
        _unloggedState = await ReadServerStateAsync(cancellationToken).ConfigureAwait(false);
        await CaptureDatabasesAsync(cancellationToken).ConfigureAwait(false);
        var relations = _databases.SelectMany(database => database.Relations);
        Warn(server.ExclusionsOfSpec.DescribeUnmatched([.. relations.SelectMany(relation => relation.ExclusionNames)]));

        // The consumer of a checkpoint may still need what the test has written before it.
        _hasLogicalSlots = !HasOnlyFastPath && LogicalSlots.MayExist(Instance, server.Spec.Settings)
            && await ListLogicalSlotsAsync(cancellationToken).ConfigureAwait(false) is [_, ..];
        _endedSessions = await EndedSessions.ReadAsync(Client, cancellationToken).ConfigureAwait(false);

        // This also flushes the log, so that the snapshot has everything that was just read.
        await _wal.ReadAsync(cancellationToken).ConfigureAwait(false);
        _walOfSnapshot = _wal.Copy();
        await SaveSnapshotAsync(cancellationToken).ConfigureAwait(false);
        _replicas = [.. server.Replicas.Where(replica => replica.Instance.State == InstanceState.Running)];
        await server.WaitForFollowersAsync(cancellationToken).ConfigureAwait(false);
    }

    public override async Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        // The core stops the replicas of a restarted primary. One may have been promoted, and applications start before it catches up.
        if (_replicas.FirstOrDefault(replica => replica.Instance.State != InstanceState.Running) is { } stopped)
        {
            return $"the test restarted it, so {stopped.Instance.Name} may have diverged";
        }

        if (await TryResetDataAsync(cancellationToken).ConfigureAwait(false) is { } reason)
        {
            return reason;
        }

        if (_hasLogicalSlots)
        {
            var slots = await ListLogicalSlotsAsync(cancellationToken).ConfigureAwait(false);
            await LogicalSlots.SkipChangesAsync(server.Access, slots, cancellationToken).ConfigureAwait(false);
        }

        return await FindLaggingReplicaAsync(cancellationToken).ConfigureAwait(false);
    }

    public override async Task RestoreAsync(CancellationToken cancellationToken)
    {
        using (await server.Queue.PauseAsync().ConfigureAwait(false))
        {
            foreach (var database in _databases)
            {
                await RememberSequencesAsync(database, cancellationToken).ConfigureAwait(false);
            }

            await RestoreSnapshotAsync(cancellationToken).ConfigureAwait(false);
            _run = null;
            await server.Queue.DiscardAsync(cancellationToken).ConfigureAwait(false);
        }

        server.Instances.Restore(_instances);
        _wal = _walOfSnapshot.Copy();
        _serverChange = null;
        _databases.ForEach(database => database.OnRestored());

        // The snapshot is what a crash leaves: unlogged tables are empty, and applications must not start like that.
        if (await TryResetDataAsync(cancellationToken).ConfigureAwait(false) is { } reason)
        {
            throw new InvalidOperationException($"the data of {Instance.Name} was restored, but {reason}");
        }

        // The replicas have replayed a log that no longer exists. As dependents, they are stopped now and started afterwards.
        await Task.WhenAll(server.Replicas.Select(replica => replica.CopyPrimaryAsync(cancellationToken))).ConfigureAwait(false);
    }

    public override async Task<bool?> HasChangedAsync(CancellationToken cancellationToken)
    {
        if (!_wal.IsAvailable || !_databases.TrueForAll(database => database.IsLogged))
        {
            return null;
        }

        _serverChange ??= await ReadLogAsync(cancellationToken).ConfigureAwait(false);
        if (_serverChange is null && await FindSharedCatalogChangeAsync(cancellationToken).ConfigureAwait(false) is not null)
        {
            return true;
        }

        _serverChange ??= await FindServerChangeAsync(checkedState: null, cancellationToken).ConfigureAwait(false);
        if (_serverChange is not null || _run != CurrentRun || _wal.HasUncommitted)
        {
            return true;
        }

        foreach (var database in _databases)
        {
            if (await database.HasChangedAsync(_wal, cancellationToken).ConfigureAwait(false))
            {
                return true;
            }
        }

        return false;
    }

    public override async Task<IReadOnlyCollection<string>?> FindWrittenTablesAsync(CancellationToken cancellationToken)
    {
        if (!_wal.IsAvailable || _run != CurrentRun || server.GetCreatedDatabases(Topology.Events.CurrentTest).Count > 0)
        {
            return null;
        }

        _serverChange ??= await ReadLogAsync(cancellationToken).ConfigureAwait(false);
        if (_serverChange is not null || await FindSharedCatalogChangeAsync(cancellationToken).ConfigureAwait(false) is not null)
        {
            return null;
        }

        var names = new List<string>();
        foreach (var database in _databases)
        {
            if (await database.FindWrittenTablesAsync(_wal, cancellationToken).ConfigureAwait(false) is not { } written)
            {
                return null;
            }

            names.AddRange(written);
        }

        return names;
    }

    public override async Task<bool> HasNewObjectsAsync(CancellationToken cancellationToken)
    {
        // Only the slow path restores the list of database instances.
        if (!server.Instances.All.SequenceEqual(_instances))
        {
            return false;
        }

        using var pause = await server.Queue.PauseAsync().ConfigureAwait(false);
        _serverChange ??= await ReadLogAsync(cancellationToken).ConfigureAwait(false);
        return _serverChange is null && await FindNewObjects().ExistAsync(cancellationToken).ConfigureAwait(false);
    }

    public override async Task DropNewObjectsAsync(CancellationToken cancellationToken)
    {
        using var pause = await server.Queue.PauseAsync().ConfigureAwait(false);
        await FindNewObjects().DropAsync(cancellationToken).ConfigureAwait(false);

        // Pooled connections may lead to a dropped database, or have prepared statements for dropped tables.
        ClosePooledConnections();
    }

    public override void ClosePooledConnections()
    {
        CloseIdleConnections();
        NpgsqlVersions.ClearPoolsOf([server.Port, server.PooledPort ?? server.Port, .. server.Replicas.Select(replica => replica.Port)]);
    }

    public override async Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken)
    {
        using var pause = await server.Queue.PauseAsync().ConfigureAwait(false);
        var file = Path.Combine(StorageDirectory, "dump.sql");
        var testDatabases = SelectTestDatabases(server, _keptDatabases, "datname::text");
        return await PostgresDump.ReadAsync(server, replica: null, testDatabases, RestoresSequences, file, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Returns a condition on <c>pg_database</c> that holds for those of the topology.</summary>
    protected virtual Task<string> FilterOwnDatabasesAsync(CancellationToken cancellationToken) => Task.FromResult("true");

    protected virtual Task KeepConnectionsAsync(CancellationToken cancellationToken) =>
        server.KeptConnections.EnableAsync(cancellationToken);

    protected virtual async Task<WalReader> FollowLogAsync(CancellationToken cancellationToken)
    {
        var wal = await WalReader.StartAsync(Client, cancellationToken).ConfigureAwait(false);

        // After a checkpoint, the next step of each sequence is logged; otherwise only every 32nd is.
        await Client.ExecuteAsync(["CHECKPOINT"], cancellationToken).ConfigureAwait(false);
        return wal;
    }

    /// <summary>Reads what the fast path cannot undo and <see cref="HashSharedCatalogsAsync"/> does not cover.</summary>
    protected virtual Task<List<(string Kind, string Item)>> ReadServerStateAsync(CancellationToken cancellationToken) =>
        _unloggedReader.ReadAsync(cancellationToken);

    protected virtual async Task SaveSnapshotAsync(CancellationToken cancellationToken)
    {
        _unsavedTablespace = Tablespaces.FindOutside(Instance).FirstOrDefault();
        _tablespaceDirectory = await Tablespaces.ReadDirectoryNameAsync(Client, cancellationToken).ConfigureAwait(false);
        await SaveDataDirectoryAsync(["postmaster.pid"], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Brings back all databases with their OIDs and files. It ends their sessions.</summary>
    protected virtual async Task RestoreSnapshotAsync(CancellationToken cancellationToken)
    {
        if (_unsavedTablespace is not null)
        {
            throw new InvalidOperationException($"{Instance.Name} has a tablespace in '{_unsavedTablespace}'. {Tablespaces.Remedy}");
        }

        // The paths of a container are not those of this machine.
        var ofTest = Instance.Plan.Spec.Container is null ? Tablespaces.FindOutside(Instance) : [];
        await base.RestoreAsync(cancellationToken).ConfigureAwait(false);
        Tablespaces.DeleteFiles(ofTest, _tablespaceDirectory);
    }

    private static async Task RememberSequencesAsync(DatabaseBaseline database, CancellationToken cancellationToken)
    {
        try
        {
            await database.RememberSequencesAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (NpgsqlException)
        {
            // The test has dropped the database or the sequence. The position after the test before still holds.
        }
    }

    /// <summary>An application or a set-up may have run migrations of its own.</summary>
    private async Task CheckRolesAsync(CancellationToken cancellationToken)
    {
        try
        {
            var lent = await server.KeptConnections.BorrowAsync(server.Queue.MainDatabase.Name, cancellationToken).ConfigureAwait(false);
            await using var returnsConnection = lent.ConfigureAwait(false);
            await server.Spec.RoleCheck.EnforceAsync(server.Access.Names, lent.Connection, cancellationToken).ConfigureAwait(false);
            lent.Complete();
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.InvalidCatalogName)
        {
            // A set-up has dropped the main database.
        }
    }

    private async Task DropAbandonedDatabasesAsync()
    {
        var abandoned = server.KeptDatabases.Where(database => database.IsAbandoned).ToList();
        server.KeptDatabases = [.. server.KeptDatabases.Except(abandoned)];
        foreach (var database in abandoned)
        {
            database.IsInBaseline = false;
            await server.KeptConnections.CloseAsync(database.Name).ConfigureAwait(false);
            await server.Queue.ReturnAsync(database).ConfigureAwait(false);
        }
    }

    private async Task<string?> TryResetDataAsync(CancellationToken cancellationToken)
    {
        var connections = _databases.ToDictionary(
            database => database, database => new ResetConnection(server.KeptConnections, database.Name, cancellationToken));

        // Tests mostly write to the same databases. With several servers, two resets follow each test, and the second finds nothing.
        foreach (var database in _databases.Intersect(_written.BeforeLast))
        {
            connections[database].BeginOpening();
        }

        try
        {
            var reason = await PrepareResetAsync(cancellationToken).ConfigureAwait(false);
            foreach (var database in _databases)
            {
                reason ??= await database.TryResetAsync(_wal, connections[database], Note, cancellationToken).ConfigureAwait(false);
                if (reason is null)
                {
                    connections[database].Complete();
                }

                await connections[database].DisposeAsync().ConfigureAwait(false);
            }

            NoteKept(_databases.SelectMany(database => database.KeptObjects));
            return reason;
        }
        finally
        {
            _written = (_written.Last, _databases.FindAll(database => connections[database].IsUsed));
            await Task.WhenAll(connections.Values.Select(connection => connection.DisposeAsync().AsTask())).ConfigureAwait(false);
        }
    }

    /// <summary>Ends what the test has left running, and reads the log.</summary>
    /// <returns>Why the slow path is needed; null when it is not.</returns>
    private async Task<string?> PrepareResetAsync(CancellationToken cancellationToken)
    {
        var wasRestarted = _run != CurrentRun;
        var check = await CheckAsync(cancellationToken).ConfigureAwait(false);
        if (await DiscardDeadConnectionsAsync(check.Ended, cancellationToken).ConfigureAwait(false) is { } obstacle)
        {
            return obstacle;
        }

        var hasDeleted = await DeleteDatabasesOfTestAsync(cancellationToken).ConfigureAwait(false);
        if (wasRestarted || hasDeleted)
        {
            check = await CheckAsync(cancellationToken).ConfigureAwait(false);
        }

        var mustRecount = false;
        var reason = await _transactions.SettleAsync(check.Transactions, HasApplicationInTestProcess, OnTerminated, cancellationToken)
            .ConfigureAwait(false) ?? _serverChange;
        if (!check.Transactions.IsEmpty)
        {
            // They may have committed or been prepared since.
            check = check with { HasReadLog = false, State = null };
        }

        if (!check.HasReadLog)
        {
            reason ??= await ReadLogAsync(cancellationToken).ConfigureAwait(false);
        }

        reason ??= await FindServerChangeAsync(check.State, cancellationToken).ConfigureAwait(false);
        if (mustRecount)
        {
            _endedSessions = await EndedSessions.ReadAsync(Client, cancellationToken).ConfigureAwait(false);
        }

        return reason;

        void OnTerminated(string note)
        {
            mustRecount = true;
            NoteDisconnection(note);
        }
    }

    private Task<List<LogicalSlot>> ListLogicalSlotsAsync(CancellationToken cancellationToken) =>
        LogicalSlots.ListAsync(Client, _databases.Select(database => database.Id), cancellationToken);

    private Task<ServerCheck> CheckAsync(CancellationToken cancellationToken) => ServerCheck.RunAsync(
        Client,
        _transactions,
        _databases.ConvertAll(database => database.Id),
        _serverChange is null ? _wal : null,
        readsState: OwnsServerState,
        cancellationToken);

    /// <summary>The baselines of the replicas work meanwhile: they resume a paused replay, and find those that need a new copy.</summary>
    private async Task<string?> FindLaggingReplicaAsync(CancellationToken cancellationToken)
    {
        try
        {
            await server.WaitForReplayAsync(_replicas, NeedsCopy, _catchUpTimeout, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (WaitTimeoutException)
        {
            return "its replicas did not catch up";
        }

        bool NeedsCopy(Instance instance, ReplicaStatus status) =>
            status.IsPromoted || _replicas.Any(replica => replica.Instance == instance && replica.NeedsCopy);
    }

    private void OnSchemaChanged(bool hasNewTables)
    {
        _hasChangedServer = false;
        NoteSchemaChange(hasNewTables);
    }

    private async Task CaptureDatabasesAsync(CancellationToken cancellationToken)
    {
        _databases.Clear();
        _closedDatabases.Clear();
        var isOwn = await FilterOwnDatabasesAsync(cancellationToken).ConfigureAwait(false);
        var databases = await Client.QueryAsync(
            $"SELECT oid, datname::text, datallowconn, datistemplate FROM pg_database "
                + $"WHERE {isOwn} AND oid NOT IN ({TestDatabaseIds})",
            row => (Id: row.GetFieldValue<uint>(0), Name: row.GetString(1), IsOpen: row.GetBoolean(2), IsTemplate: row.GetBoolean(3)),
            cancellationToken).ConfigureAwait(false);
        foreach (var (id, name, isOpen, isTemplate) in databases)
        {
            // Without the log, only a comparison shows that a template is unchanged.
            if (isOpen && (!isTemplate || !_wal.IsAvailable))
            {
                _databases.Add(new DatabaseBaseline(id, name, server, _catalogs, StorageDirectory, RestoresRowOrder, NoteCost)
                {
                    NoteSchemaChange = OnSchemaChanged,
                    Counters = AdvancingCounters,
                });
            }
            else
            {
                _closedDatabases[id] = name;
            }
        }

        await Parallel.ForEachAsync(_databases, cancellationToken, (database, token) => new ValueTask(database.CaptureAsync(_wal, token)))
            .ConfigureAwait(false);
    }

    /// <returns>Whether there were any.</returns>
    private async Task<bool> DeleteDatabasesOfTestAsync(CancellationToken cancellationToken)
    {
        if (Topology.Events.CurrentTest is not { } test)
        {
            return false;
        }

        var hasDeleted = false;
        foreach (var instance in server.Instances.All.Where(instance => instance.Test == test).Except(_instances))
        {
            await instance.DeleteAsync(cancellationToken).ConfigureAwait(false);
            Note($"database instance {instance.InstanceName} deleted");
            hasDeleted = true;
        }

        // Another checkpoint of the test may have them.
        foreach (var database in HasOnlyFastPath ? [] : server.GetCreatedDatabases(test))
        {
            await database.DisposeAsync().ConfigureAwait(false);
            hasDeleted = true;
        }

        return hasDeleted;
    }

    /// <summary>Empties the pools if the server has ended sessions. Connections that are in use stay open.</summary>
    /// <returns>Why the slow path is needed; null when it is not.</returns>
    private async Task<string?> DiscardDeadConnectionsAsync(EndedSessions ended, CancellationToken cancellationToken)
    {
        if (_run != CurrentRun)
        {
            _run = CurrentRun;
            ClosePooledConnections();
            _databases.ForEach(database => database.OnRestarted(_wal));
            if (_templateRows is { IsEmpty: false })
            {
                using var pause = await server.Queue.PauseAsync().ConfigureAwait(false);
                await server.Queue.DiscardAsync(cancellationToken).ConfigureAwait(false);
                await _templateRows.RestoreAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        else if (ended.HasCrashSince(_endedSessions))
        {
            return EndedSessions.CrashReason;
        }
        else if (ended.HasTerminationSince(_endedSessions, _databases.Select(database => database.Id)))
        {
            Client.CloseIdleConnections();
            ClosePooledConnections();
            RequestApplicationRestart(EndedSessions.DescribeTermination(Instance));
        }

        _endedSessions = ended;
        return null;
    }

    private async Task<string?> ReadLogAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _wal.ReadAsync(cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (PostgresException e)
        {
            return $"the write-ahead log since the last reset cannot be read ({e.MessageText}); after large writes, raise wal_keep_size";
        }
    }

    /// <summary>Looks for changes outside of the databases that have a fast path.</summary>
    private async Task<string?> FindServerChangeAsync(List<(string Kind, string Item)>? checkedState, CancellationToken cancellationToken)
    {
        var unloggedState = checkedState is null
            ? await ReadServerStateAsync(cancellationToken).ConfigureAwait(false)
            : await _unloggedReader.AddSettingsAsync(checkedState, cancellationToken).ConfigureAwait(false);
        if (UnloggedState.FindChangedKind(_unloggedState, unloggedState) is { } kind)
        {
            return $"the test changed {kind}";
        }

        if (await FindSharedCatalogChangeAsync(cancellationToken).ConfigureAwait(false) is { } catalogs)
        {
            _hasChangedServer = true;
            return $"the test changed roles, databases or other objects of the whole server ({catalogs})";
        }

        var others = _wal.ChangedDatabases.Except(_databases.Select(database => database.Id)).ToList();
        if (others.Where(_closedDatabases.ContainsKey).Select(id => _closedDatabases[id]).FirstOrDefault() is { } template)
        {
            return $"the test wrote to database {template}";
        }

        if (others.Count == 0)
        {
            return null;
        }

        // The others belong to single tests, or are gone. One that waits for its test must be untouched.
        others.ForEach(_wal.Forget);
        var names = await Client.QueryAsync(
            $"SELECT datname::text FROM pg_database WHERE oid IN ({string.Join(", ", others)})", row => row.GetString(0), cancellationToken)
            .ConfigureAwait(false);
        return names.Find(server.Queue.IsReady) is { } ready ? $"the test wrote to database {ready} of another test" : null;
    }

    /// <summary>Names the changed catalogs of the whole server. The next call compares them again, as the change may be undone.</summary>
    private async Task<string?> FindSharedCatalogChangeAsync(CancellationToken cancellationToken)
    {
        if (_wal.Peek(WalReader.SharedCatalogs).Count == 0 && _wal.IsAvailable)
        {
            return null;
        }

        var changed = SystemCatalogs.FindChanged(_sharedChecksums, await HashSharedCatalogsAsync(cancellationToken).ConfigureAwait(false));
        if (changed is null)
        {
            _wal.Take(WalReader.SharedCatalogs);
        }

        return changed;
    }

    private NewObjects FindNewObjects()
    {
        var written = _databases.FindAll(database => !_wal.IsAvailable || _wal.ChangedDatabases.Contains(database.Id));
        List<string> names = [.. _databases.Select(database => database.Name), .. _closedDatabases.Values];
        return new NewObjects(server, names, written.FindAll(database => !database.MayKeepNewObjects));
    }

    protected virtual async Task<Dictionary<string, string>> HashSharedCatalogsAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            // The queue may create another database meanwhile.
            var lastNumber = server.Queue.LastNumber;
            var checksums = await _catalogs.HashSharedAsync(Client, TestDatabaseIds, cancellationToken).ConfigureAwait(false);
            if (server.Queue.LastNumber == lastNumber)
            {
                return checksums;
            }
        }
    }

    /// <summary>Npgsql hands out pooled connections without checking them.</summary>
    private void CloseIdleConnections()
    {
        NpgsqlConnection.ClearAllPools();
        foreach (var database in Databases)
        {
            database.CloseIdleConnections();
        }
    }
}
