using System.Collections.Concurrent;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Postgres.Pooling;
using Armadillo.Testing.Postgres.Programs;
using Armadillo.Testing.Postgres.Replication;
using Armadillo.Testing.Postgres.Roles;
using Armadillo.Testing.Recordings;

namespace Armadillo.Testing.Postgres;

/// <summary>The running PostgreSQL of a topology, and PgBouncer when there is one. Disposing it stops the topology.</summary>
/// <remarks>
/// <para>After a slow reset, the kit empties all of Npgsql's pools for this server.</para>
/// <para>
/// The reset waits up to 1 s for transactions and statements that began during the test, and then ends those of the test.
/// A transaction of an application in the test process is rolled back if it has written data and is now idle, because tests use the same
/// connection pool. Any other transaction of an application may stay open. The first reset after its commit removes its rows and resets the
/// sequences that it used.
/// </para>
/// <para>
/// The fast reset reads the write-ahead log with <c>pg_walinspect</c>. Without that contrib module it scans all tables after each test.
/// If a test writes more than <c>wal_keep_size</c> (64 MB), the slow path may be taken. If a table has an access method other than
/// <c>heap</c>, each test gets a fresh topology. Tables that have become bloated through resets are compacted with <c>VACUUM FULL</c>,
/// which briefly blocks readers.
/// </para>
/// <para>
/// The connection of the reset has the role <c>armadillo_reset</c>, and stays open for 1 s after its last use. It counts against a
/// <c>CONNECTION LIMIT</c> that a test sets, and delays a statement that drops, copies or renames the database. A test may terminate it,
/// because the tests' user is a member of <c>pg_signal_backend</c>. After a test has terminated a session, the dead connection may be in
/// any pool. The reset therefore closes the idle Npgsql connections of the test process, and restarts the dependent applications that run
/// as processes.
/// </para>
/// <para>
/// A crash empties <c>UNLOGGED</c> tables, and the reset fills them again. PostgreSQL compares a whole table once after <c>TRUNCATE</c>,
/// <c>VACUUM FULL</c> or <c>CLUSTER</c>, and whenever a long transaction of an application has written to it. The slow path deletes the
/// tablespaces of a test. If the baseline has one outside the data directory, it starts a fresh topology instead, which needs another
/// location. To avoid both, run <c>SET allow_in_place_tablespaces = on</c>, and create the tablespace with <c>LOCATION ''</c>.
/// </para>
/// <para>
/// An approximate index, such as pgvector's HNSW, counts deleted rows among its candidates. The reset therefore vacuums each written table
/// that has an index type from an extension, or a GIN index under <c>gin_fuzzy_search_limit</c>. If an open transaction prevents that, or
/// if the index of seeded rows was rebuilt, the slow path follows. Vacuuming a large table can take seconds. You can turn it off with
/// <c>Postgres:VacuumLargeIndexes</c>, but a search may then return too few rows. Writes change the links of an HNSW graph, so a search
/// with less than full recall can still choose other seeded neighbors. A <c>TestDatabase</c> always starts with an identical index.
/// </para>
/// <para>
/// With <c>wal_level=logical</c>, consumers see the reset undo the test's changes: a <c>DELETE</c> for each added row, an <c>INSERT</c> for
/// each deleted row, and both for an updated one. They get nothing for other rows, unless a table with duplicate rows must be reloaded to
/// restore its order. A slot without a consumer is advanced past these changes and those of the test.
/// </para>
/// <para>
/// A replication slot that a migration creates moves to the main database, without the migrations' changes and without <c>failover</c>. On
/// an existing server it stays with the template, and is reported. A slot that is created before the baseline stays: a slow reset
/// disconnects its consumer, and returns it to its position at the baseline, or on an existing server creates it again. The slow path
/// removes a slot that a test creates in the main database. A slot in a <c>TestDatabase</c> is dropped after the test, and its consumer is
/// disconnected. Parallel tests need different slot names.
/// </para>
/// </remarks>
[ExclusiveAccess]
public sealed class PostgresServer : IAsyncDisposable, IRecordableResource
{
    /// <summary>The databases from <see cref="CreateDatabaseAsync"/> with the test or other code that asked for each.</summary>
    private readonly List<(TestDatabase Database, string? Test, ResourceOwner? Owner)> _createdDatabases = [];

    private readonly ConcurrentDictionary<TestDatabase, RoleSettings> _databasesOfParallelTests = [];
    private TestDatabase? _exclusiveDatabase;

    internal PostgresServer(Topology topology, PostgresSpec spec)
    {
        Topology = topology;
        Instance = topology[spec.Name];
        Access = PostgresAccess.FromInstance(Instance);
        Spec = spec;
        PgBouncer = topology.Instances.FirstOrDefault(instance => instance.Name == PgBouncerBuilder.GetName(spec.Name));
        PgBouncerConsole = PgBouncer is null ? null : PgBouncerConsole.FromInstance(PgBouncer);
        PgBouncerConsole?.Topology = topology;
        SuperuserClient = new SuperuserClient(Instance, Access);
        KeptConnections = new KeptConnections(SuperuserClient, MayKeepConnection);
        Instances = new PostgresInstances(this);
        Replicas = [.. ReplicaNames.List(spec.Name, spec.Replicas).Select((name, i) => new PostgresReplica(this, topology[name], i))];
        Replication = new DatabaseReplicas([.. Replicas.Select(replica => replica.Instance)], spec.CreateDataSource, WaitForReplicasAsync);
        Queue = new DatabaseQueue(SuperuserClient, Port, PooledPort, Replication, Spec.Settings, Spec.CreateDataSource);

        // Some applications replace the database whenever they start.
        Queue.MainDatabase.ApplicationTopology = topology;

        // Nested pairs are equal while all launches are the same. A container in another machine has no process ID to compare.
        Queue.MainDatabase.GetServerRun = () =>
            topology.Instances.Aggregate((object?)null, (earlier, instance) => (earlier, instance.GetLastRun()));
        ServesApplication = topology.Plan.Spec.Source is SystemSpec
            || topology.GetUsersOf(Instance).Count > 0 || (PgBouncer is not null && topology.GetUsersOf(PgBouncer).Count > 0)
            || Replicas.Any(replica => topology.GetUsersOf(replica.Instance).Count > 0);
    }

    /// <summary>All instances, their events and crashes.</summary>
    public Topology Topology { get; }

    /// <summary>The server's instance, which a test can kill, suspend and restart, and whose log it can read.</summary>
    public Instance Instance { get; }

    IReadOnlyList<Instance> IRecordableResource.RecordedServers => [Instance, .. Replicas.Select(replica => replica.Instance)];

    /// <summary>The process of PgBouncer, or <see langword="null"/> when none runs.</summary>
    public Instance? PgBouncer { get; }

    /// <summary>PgBouncer's administration console, or <see langword="null"/> when none runs.</summary>
    public PgBouncerConsole? PgBouncerConsole { get; }

    /// <summary>The streaming replicas; see <see cref="PostgresSpec.Replicas"/>.</summary>
    public IReadOnlyList<PostgresReplica> Replicas { get; }

    /// <summary>The named databases, each with its own user. For the server processes, see <see cref="Topology"/>.</summary>
    public PostgresInstances Instances { get; }

    /// <summary>The port through which tests reach the server.</summary>
    public int Port => Instance.ClientEndpoint!.Port;

    /// <summary>The connection string of the superuser, to the database <c>postgres</c>.</summary>
    public string SuperuserConnectionString => Access.GetSuperuserDatabase(Port).ConnectionString;

    /// <summary>The connection string of the main database, which applications use. It is reset after each test.</summary>
    public string ConnectionString => UseMainDatabase().ConnectionString;

    /// <summary>The connection string of the main database for its <see cref="PostgresDatabase.Owner"/>.</summary>
    public string OwnerConnectionString => UseMainDatabase().Owner.ConnectionString;

    internal PostgresSpec Spec { get; }

    internal OwnerHint OwnerHint => field ??= new OwnerHint(this);

    internal ResetExclusions Exclusions => HasLastingApplication ? ExclusionsWithFrameworks : ExclusionsOfSpec;

    internal ResetExclusions ExclusionsOfSpec => field ??= new ResetExclusions(Spec.ExcludeFromReset);

    /// <summary>Whether an application keeps running during the resets. That is assumed until the baseline is captured.</summary>
    internal bool HasLastingApplication { get; set; } = true;

    /// <summary>
    /// A running Quartz never fires a trigger again whose mark as acquired was put back. Marten's projection daemon remembers the number of
    /// the last event, and would skip new events.
    /// </summary>
    private ResetExclusions ExclusionsWithFrameworks =>
        field ??= new ResetExclusions([.. Spec.ExcludeFromReset, "qrtz_*", "mt_events_sequence", "mt_event_progression"]);

    /// <summary>The programs of this machine; <see langword="null"/> for a server in a container.</summary>
    internal PostgresInstallation? Installation => field ??= Spec.FindInstallation();

    internal ClientPrograms Programs => field ??= new ClientPrograms(Installation, Instance);

    internal DatabaseReplicas Replication { get; }

    internal PostgresAccess Access { get; }

    internal SuperuserClient SuperuserClient { get; }

    internal KeptConnections KeptConnections { get; }

    internal DatabaseQueue Queue { get; }

    /// <summary>Whether the main database is that of an application, in a process of its own or in that of the tests.</summary>
    internal bool ServesApplication { get; set; }

    /// <summary>The databases from <see cref="CreateDatabaseAsync"/> that are part of the baseline.</summary>
    internal IReadOnlyList<TestDatabase> KeptDatabases { get; set; } = [];

    /// <summary>The databases of the present test that a sweep resets and compares, because a checkpoint has them.</summary>
    internal IReadOnlyList<TestDatabase> SweptDatabases { get => [.. field.Where(database => !database.IsReturned)]; set; } = [];

    /// <summary>The baseline that was captured first, which is that of the fixture; null before that.</summary>
    internal ServerBaseline? FirstBaseline { get; set; }

    internal int? PooledPort => PgBouncer?.ClientEndpoint?.Port;

    /// <summary>
    /// Creates a fresh, migrated database. Dispose the database when it is no longer needed. Otherwise it is dropped after the exclusive
    /// test that created it, or else when the server stops.
    /// </summary>
    /// <remarks>
    /// A database that is created in a class's setup becomes part of the baseline at that fixture's first exclusive test. Until then, a
    /// slow reset after another test can remove it.
    /// </remarks>
    public async Task<TestDatabase> CreateDatabaseAsync(CancellationToken cancellationToken = default)
    {
        var owner = ResourceOwner.Current;
        var database = await TakeFromQueueAsync(cancellationToken).ConfigureAwait(false);
        if (owner is not null || !Topology.IsShared())
        {
            lock (_createdDatabases)
            {
                _createdDatabases.RemoveAll(entry => entry.Database.IsReturned);
                _createdDatabases.Add((database, owner is null ? Topology.Events.CurrentTest : owner.Test, owner));
            }
        }

        return database;
    }

    /// <summary>
    /// Waits until queries on the replicas see everything that was committed on the server before the call. Promoted ones are left out.
    /// </summary>
    /// <param name="timeout">The timeout. Default: 30 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">A replica is still behind; the message says how far and why.</exception>
    /// <exception cref="InvalidOperationException">The server has no replicas.</exception>
    public Task WaitForReplicasAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) => Replicas.Count > 0
        ? WaitForReplayAsync(Replicas, static (_, status) => status.IsPromoted, timeout ?? ReplayWait.DefaultTimeout, cancellationToken)
        : throw new InvalidOperationException($"{Instance.Name} has no replicas. Set Replicas in the spec.");

    /// <summary>
    /// Kills the primary and promotes the replica that has received the most. In a chaos run, pass this method to <c>Nemesis.Failover</c>.
    /// </summary>
    /// <returns>
    /// An object whose disposal switches back without losing data: the primary takes over the data of the promoted replica, and all
    /// replicas follow it again.
    /// </returns>
    /// <exception cref="InvalidOperationException">No replica is running, or one was promoted before.</exception>
    /// <exception cref="NotSupportedException">The servers run in containers.</exception>
    public Task<IAsyncDisposable> FailOverAsync(CancellationToken cancellationToken = default) =>
        PostgresFailover.BeginAsync(this, cancellationToken);

    /// <summary>
    /// Promotes a replica, and makes the unchanged connection strings of this server lead to it until the test ends, as a managed database
    /// does. That includes applications and PgBouncer. It requires <c>[AllowLinkFaults]</c> on the fixture.
    /// </summary>
    /// <remarks>
    /// The replicas catch up first, unless the test has paused them, disturbed their links or stopped the primary. The other replicas do
    /// not follow the promoted one. The other methods of this object still act on the old primary, so create databases before the call.
    /// <para>
    /// It needs links. With <c>keepConnections</c>, writes on the old connections fail with 25006. The replica catches up first, unless a
    /// fault covers its link. Writes that arrive during the call can be lost, as in production. To lose earlier ones, isolate the replica
    /// beforehand. For a longer outage, kill the primary yourself and fail over later.
    /// </para>
    /// <para>
    /// Connection faults and failure points follow the address, so keep applying them to the old primary. Its kill ends the points without
    /// <c>AcrossRestarts()</c>. A further kill or a suspension needs the promoted replica, and <c>Fail.Crash</c> is refused.
    /// </para>
    /// </remarks>
    /// <param name="keepConnections">
    /// Whether open connections stay on the old primary, where <c>default_transaction_read_only</c> makes their writes fail with 25006.
    /// Those within a transaction are terminated. It is no real standby: <c>pg_is_in_recovery()</c> stays false, its data is no longer
    /// updated, and <c>BEGIN READ WRITE</c> can still write. By default, the old primary is killed, and all its connections break.
    /// </param>
    /// <param name="cancellationToken">Cancels the call before the promotion.</param>
    /// <returns>The promoted replica.</returns>
    /// <exception cref="InvalidOperationException">There are no links, no replica is running, or one was promoted before.</exception>
    public Task<PostgresReplica> FailOverBehindAddressAsync(bool keepConnections = false, CancellationToken cancellationToken = default) =>
        new AddressFailover(this, keepConnections).RunAsync(cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await CloseConnectionsAsync().ConfigureAwait(false);
        await Topology.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Returns the databases that a test has created and not disposed; for null, those of a completed set-up.</summary>
    internal IReadOnlyList<TestDatabase> GetCreatedDatabases(string? test)
    {
        lock (_createdDatabases)
        {
            return
            [
                .. _createdDatabases.Where(entry => entry.Test == test && entry.Owner?.IsSettingUp != true && !entry.Database.IsReturned)
                    .Select(entry => entry.Database),
            ];
        }
    }

    /// <summary>Waits for the replicas that nobody keeps from following. Which those are is not known while there is a fault.</summary>
    internal Task WaitForFollowersAsync(CancellationToken cancellationToken) => Replicas.Count == 0 || Topology.Faults.Active.Count > 0
        ? Task.CompletedTask
        : WaitForReplayAsync(
            Replicas.Where(replica => replica.Instance.State == InstanceState.Running),
            static (_, status) => status.IsPromoted || status.IsPaused,
            ReplayWait.DefaultTimeout,
            cancellationToken);

    /// <summary>Waits until replicas have caught up, except those that are excused.</summary>
    internal Task WaitForReplayAsync(
        IEnumerable<PostgresReplica> replicas, Func<Instance, ReplicaStatus, bool> isExcused, TimeSpan timeout, CancellationToken token) =>
        ReplayWait.RunAsync(Topology, SuperuserClient, [.. replicas.Select(replica => replica.Client)], isExcused, timeout, token);

    /// <summary>Returns a database with the addresses that processes of the topology use.</summary>
    internal PostgresDatabase GetForPeers(PostgresDatabase database) =>
        database.WithPorts(Instance.Plan.Allocation.PeerPort, PgBouncer?.Plan.Allocation.PeerPort);

    /// <summary>Returns a database for a test. One that has the application to itself looks at its database.</summary>
    internal async Task<TestDatabase> TakeDatabaseAsync(CancellationToken cancellationToken)
    {
        if (Topology.IsShared())
        {
            var settings = await RoleSettings.ReadAsync(SuperuserClient, cancellationToken).ConfigureAwait(false);
            var database = await TakeFromQueueAsync(cancellationToken).ConfigureAwait(false);
            _databasesOfParallelTests[database] = settings;
            return database;
        }

        if (ServesApplication)
        {
            return Queue.MainDatabase;
        }

        return _exclusiveDatabase = await TakeFromQueueAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the databases that the test with exclusive access has got or created.</summary>
    internal IEnumerable<TestDatabase> ListDatabasesOfTest()
    {
        var created = Topology.Events.CurrentTest is { } test ? GetCreatedDatabases(test) : [];
        return _exclusiveDatabase is { IsReturned: false } database ? created.Append(database) : created;
    }

    /// <exception cref="InvalidOperationException">The test has changed what it shares with others.</exception>
    internal async Task ReturnDatabaseAsync(TestDatabase database)
    {
        _databasesOfParallelTests.TryRemove(database, out var settings);
        if (database != Queue.MainDatabase)
        {
            await database.DisposeAsync().ConfigureAwait(false);
        }

        if (settings is not null)
        {
            await settings.ThrowIfChangedAsync(SuperuserClient, Topology, database, Queue.MainDatabase.Name).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the names of the databases of those tests that run beside one which has a database of its own.</summary>
    internal List<string> ListDatabasesBeside(ResourceOwner? test)
    {
        var databases = _databasesOfParallelTests.Keys.ToList();
        var ownCount = databases.RemoveAll(database => test?.Resources.Contains(database) is true);
        return ownCount == 0 ? [] : databases.ConvertAll(database => database.Name);
    }

    /// <summary>Closes the connections of this object.</summary>
    internal async Task CloseConnectionsAsync()
    {
        await KeptConnections.DisableAsync().ConfigureAwait(false);
        await Queue.DisposeAsync().ConfigureAwait(false);
        await SuperuserClient.DisposeAsync().ConfigureAwait(false);
        foreach (var replica in Replicas)
        {
            await replica.Client.DisposeAsync().ConfigureAwait(false);
        }
    }

    private TestDatabase UseMainDatabase()
    {
        if (!ServesApplication)
        {
            Topology.NoteUseOfMainDatabase(Instance, Queue.MainDatabase.Name, () => new Records.PostgresRecords(this, Queue.MainDatabase));
        }

        return Queue.MainDatabase;
    }

    /// <summary>The library itself drops, copies and renames the other databases, and must not wait for a kept connection.</summary>
    private bool MayKeepConnection(string database) =>
        database == Queue.MainDatabase.Name || KeptDatabases.Any(kept => kept.Name == database);

    private async Task<TestDatabase> TakeFromQueueAsync(CancellationToken cancellationToken)
    {
        var database = await Queue.TakeAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await WaitForFollowersAsync(cancellationToken).ConfigureAwait(false);
            return database;
        }
        catch
        {
            await database.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
