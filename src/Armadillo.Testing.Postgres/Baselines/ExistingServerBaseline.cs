using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Postgres.Existing;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// The baseline of the topology's own databases on a server that others run. The fast path compares all their tables. The slow path
/// replaces them by copies, which can be made only while no application is connected; without them, it is a fresh topology.
/// </summary>
internal sealed class ExistingServerBaseline(PostgresServer server) : PostgresBaseline(server)
{
    private readonly HashSet<uint> _reportedDatabases = [];
    private List<(string Database, string Creation)> _capturedSlots = [];
    private string? _snapshotObstacle;

    protected override bool OwnsServerState => false;

    private RunDatabases RunDatabases => ((PostgresLease)Instance.Plan.Lease!).Databases;

    private PostgresNames Names => Server.Access.Names;

    private string SnapshotPrefix => $"{Names.Prefix}_baseline_";

    public override async Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken)
    {
        var file = Path.Combine(StorageDirectory, "dump.sql");

        // A database that has been created since the capture has no dump, and is a change too.
        var state = await ReadServerStateAsync(cancellationToken).ConfigureAwait(false);
        List<string> lines = [.. state.Where(entry => entry.Kind == "databases").Select(entry => $"database {entry.Item}")];
        foreach (var database in OpenDatabases)
        {
            lines.AddRange(await PostgresDump.ReadDatabaseAsync(Server, database.Name, RestoresSequences, file, cancellationToken)
                .ConfigureAwait(false));
        }

        return lines;
    }

    /// <summary>A new database may belong to somebody else.</summary>
    public override Task<bool> HasNewObjectsAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    protected override async Task<string> FilterOwnDatabasesAsync(CancellationToken cancellationToken)
    {
        var ids = new List<uint>();
        var databases = await Client.QueryAsync(ServerDatabase.Query, ServerDatabase.Read, cancellationToken).ConfigureAwait(false);
        await RunDatabases.AddThoseOfApplicationsAsync(databases, Server.Access, cancellationToken).ConfigureAwait(false);
        foreach (var database in databases)
        {
            if (RunDatabases.Contains(database))
            {
                ids.Add(database.Id);
            }
            else if (database.Owner == Names.User && _reportedDatabases.Add(database.Id))
            {
                Note($"database {database.Name} is neither reset nor removed, because nothing proves that the tests created it");
            }
        }

        return $"oid = ANY (ARRAY[{string.Join(", ", ids)}]::oid[]) AND NOT starts_with(datname, '{SnapshotPrefix}')";
    }

    /// <summary>Keeping them needs another role, and a right that would let the tests terminate the sessions of others.</summary>
    protected override Task KeepConnectionsAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override Task<WalReader> FollowLogAsync(CancellationToken cancellationToken) =>
        Task.FromResult(WalReader.CreateUnavailable(Client));

    /// <summary>Others change these catalogs at any time. The rows of the topology are part of the server's state.</summary>
    protected override Task<Dictionary<string, string>> HashSharedCatalogsAsync(CancellationToken cancellationToken) =>
        Task.FromResult<Dictionary<string, string>>([]);

    protected override async Task<List<(string Kind, string Item)>> ReadServerStateAsync(CancellationToken cancellationToken)
    {
        // A database that the queue is creating would look like one of the test.
        using var pause = await Server.Queue.PauseAsync().ConfigureAwait(false);
        var isOwn = await FilterOwnDatabasesAsync(cancellationToken).ConfigureAwait(false);
        var roles = RoleMark.SelectRoles(Names.Prefix);
        return await Client.QueryAsync(
            $"""
            WITH own AS (SELECT * FROM pg_database WHERE {isOwn} AND oid NOT IN ({TestDatabaseIds}))
            SELECT 'databases', concat_ws(' ', oid, datname, datdba, datallowconn, datconnlimit, shobj_description(oid, 'pg_database'),
                ARRAY(SELECT item::text FROM unnest(datacl) item ORDER BY 1)) FROM own
            UNION ALL SELECT 'settings of databases or roles', setting::text FROM pg_db_role_setting setting
                WHERE setdatabase IN (SELECT oid FROM own) OR (setdatabase = 0 AND setrole IN ({roles}))
            UNION ALL SELECT 'roles', md5(role::text) FROM pg_authid role WHERE oid IN ({roles})
            UNION ALL SELECT 'roles', concat_ws(' ', roleid, member, admin_option) FROM pg_auth_members WHERE member IN ({roles})
            UNION ALL SELECT 'replication slots', slot_name FROM pg_replication_slots
                WHERE NOT temporary AND datoid IN (SELECT oid FROM own)
            UNION ALL SELECT 'prepared transactions', gid FROM pg_prepared_xacts WHERE database IN (SELECT datname FROM own)
            """,
            row => (row.GetString(0), row.GetString(1)),
            cancellationToken).ConfigureAwait(false);
    }

    protected override async Task SaveSnapshotAsync(CancellationToken cancellationToken)
    {
        _snapshotObstacle = Topology.GetUsersOf(Instance).Count > 0 ? "an application is connected to it" : null;
        if (_snapshotObstacle is not null)
        {
            return;
        }

        _capturedSlots = await ListSlotsAsync(cancellationToken).ConfigureAwait(false);
        ClosePooledConnections();
        try
        {
            foreach (var database in OpenDatabases)
            {
                var snapshot = GetSnapshot(database);
                await CopyAsync(database.Name, snapshot, $"ALLOW_CONNECTIONS false {RunDatabases.Sign(snapshot)}", cancellationToken)
                    .ConfigureAwait(false);
            }
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.ObjectInUse)
        {
            _snapshotObstacle = "a connection was open when the baseline was captured";
        }
    }

    protected override async Task RestoreSnapshotAsync(CancellationToken cancellationToken)
    {
        if (_snapshotObstacle is not null)
        {
            throw new InvalidOperationException(
                $"{Instance.Name} is an existing server without a copy of the baseline, because {_snapshotObstacle}");
        }

        var isOwn = await FilterOwnDatabasesAsync(cancellationToken).ConfigureAwait(false);
        var current = await Client.QueryAsync(
            $"SELECT datname::text FROM pg_database WHERE {isOwn} AND NOT datistemplate AND oid NOT IN ({TestDatabaseIds})",
            row => row.GetString(0),
            cancellationToken).ConfigureAwait(false);
        foreach (var name in current)
        {
            await LogicalSlots.DropAsync(Client, name).ConfigureAwait(false);
        }

        await Client.ExecuteAsync(current.Select(BuildDropStatement), cancellationToken).ConfigureAwait(false);
        foreach (var database in OpenDatabases)
        {
            await CopyAsync(GetSnapshot(database), database.Name, $"OID {database.Id}", cancellationToken, replaces: false)
                .ConfigureAwait(false);
        }

        foreach (var (database, creation) in _capturedSlots)
        {
            await Server.Access.ExecuteAsync(database, cancellationToken, creation).ConfigureAwait(false);
        }
    }

    private static string BuildDropStatement(string name) => $"DROP DATABASE IF EXISTS {PostgresAccess.Quote(name)} WITH (FORCE)";

    /// <summary>A copy of a database does not have its slots, so the slow path creates them again.</summary>
    private Task<List<(string Database, string Creation)>> ListSlotsAsync(CancellationToken cancellationToken) => Client.QueryAsync(
        $"""
        SELECT database::text, format('SELECT pg_create_logical_replication_slot(%L, %L, false, %L)', slot_name, plugin, two_phase)
        FROM pg_replication_slots
        WHERE NOT temporary AND datoid = ANY (ARRAY[{string.Join(", ", OpenDatabases.Select(database => database.Id))}]::oid[])
        """,
        row => (row.GetString(0), row.GetString(1)),
        cancellationToken);

    private string GetSnapshot(DatabaseBaseline database) => $"{SnapshotPrefix}{database.Id}";

    /// <param name="source">The database to copy.</param>
    /// <param name="copy">Name of the copy.</param>
    /// <param name="options">Options of CREATE DATABASE.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <param name="replaces">Whether a database of that name is dropped first. It must be provably one of the topology.</param>
    private Task CopyAsync(string source, string copy, string options, CancellationToken cancellationToken, bool replaces = true) =>
        Client.ExecuteAsync(
            [
                .. replaces ? [BuildDropStatement(copy)] : Array.Empty<string>(),
                $"CREATE DATABASE {PostgresAccess.Quote(copy)} TEMPLATE {PostgresAccess.Quote(source)} "
                    + $"OWNER {PostgresAccess.Quote(Names.User)} {options}",
                PostgresAccess.BuildCopySettingsStatement(source, copy),
                Server.Access.BuildCopyPrivilegesStatement(source, copy),
            ],
            cancellationToken);
}
