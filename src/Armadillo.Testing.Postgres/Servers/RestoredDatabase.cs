using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Servers;

/// <summary>
/// The database of an application that keeps running. After each test, the tables that it changed get the rows of a copy, while the application's connections
/// stay open.
/// </summary>
internal sealed class RestoredDatabase(
    PostgresServer server, TestDatabase database, TestDatabase original, Func<CancellationToken, Task> restartApplicationAsync) : IAsyncDisposable
{
    /// <summary>Tables that hold rows; temporary ones belong to their session.</summary>
    private const string TableQuery = """
        SELECT c.oid, pg_relation_filenode(c.oid), pg_relation_filenode(c.reltoastrelid), format('%I.%I', n.nspname, c.relname),
            (SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = ''),
            c.relpersistence = 'p'
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.relkind = 'r' AND c.relpersistence <> 't' AND n.nspname NOT IN ('pg_catalog', 'information_schema')
        """;

    private const string SequenceQuery = "SELECT format('%I.%I', schemaname, sequencename), last_value FROM pg_sequences";

    /// <summary>Everything that a test can change besides rows.</summary>
    private const string SchemaQuery = """
        SELECT md5(concat(
            (SELECT string_agg(concat(oid, relname, relnamespace, relkind, relowner, relrowsecurity), ',' ORDER BY oid) FROM pg_class WHERE relpersistence <> 't' AND oid >= 16384),
            (SELECT string_agg(concat(attrelid, attname, atttypid, atttypmod, attnotnull, attisdropped), ',' ORDER BY attrelid, attnum) FROM pg_attribute JOIN pg_class c ON c.oid = attrelid WHERE relpersistence <> 't' AND c.oid >= 16384),
            (SELECT string_agg(concat(oid, md5(p::text)), ',' ORDER BY oid) FROM pg_proc p WHERE oid >= 16384),
            (SELECT string_agg(concat(adrelid, adnum, adbin), ',' ORDER BY oid) FROM pg_attrdef),
            (SELECT string_agg(c::text, ',' ORDER BY oid) FROM pg_constraint c WHERE oid >= 16384),
            (SELECT string_agg(t::text, ',' ORDER BY oid) FROM pg_trigger t),
            (SELECT string_agg(p::text, ',' ORDER BY oid) FROM pg_policy p),
            (SELECT string_agg(e::text, ',' ORDER BY oid) FROM pg_enum e),
            (SELECT string_agg(n::text, ',' ORDER BY oid) FROM pg_namespace n WHERE nspname !~ '^pg_'),
            (SELECT count(*) FROM pg_largeobject_metadata)))
        """;

    private readonly NpgsqlDataSource _target = server.Access.CreateSuperuserDataSource(database.Name, isPooled: false);
    private readonly NpgsqlDataSource _source = server.Access.CreateSuperuserDataSource(original.Name);
    private Dictionary<string, uint> _files = [];
    private ChangedTables _changes = null!;
    private uint _id;
    private bool _hasUnloggedTables;
    private Dictionary<string, long?> _originalSequences = [];
    private string _originalSchema = "";
    private string _lastTransaction = "";

    /// <summary>The application's database.</summary>
    public TestDatabase Database => database;

    public static async Task<RestoredDatabase> CreateAsync(PostgresServer server, Func<CancellationToken, Task> restartApplicationAsync, CancellationToken cancellationToken)
    {
        var database = await server.Queue.TakeReservedAsync(cancellationToken).ConfigureAwait(false);

        // Some applications replace the database whenever they start.
        database.GetServerRun = () => string.Join(' ', server.Topology.Instances.Select(instance => instance.LastProcess));
        return new RestoredDatabase(server, database, await server.Queue.TakeAsync(cancellationToken).ConfigureAwait(false), restartApplicationAsync);
    }

    public async ValueTask DisposeAsync()
    {
        await _target.DisposeAsync().ConfigureAwait(false);
        await _source.DisposeAsync().ConfigureAwait(false);
        await Database.CloseConnectionsAsync().ConfigureAwait(false);
        await original.CloseConnectionsAsync().ConfigureAwait(false);
    }

    /// <summary>Remembers the data as it is now, after the start of the application.</summary>
    public async Task RememberAsync(CancellationToken cancellationToken)
    {
        _id = await FindIdAsync(cancellationToken).ConfigureAwait(false);
        _changes = new ChangedTables(server.SuperuserClient, _id);
        var changes = await _changes.BeginAsync(cancellationToken).ConfigureAwait(false);
        if (changes is not { HasNewSchema: false })
        {
            await CopyAsync(cancellationToken).ConfigureAwait(false);
        }

        var connection = await _target.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        await using (connection.ConfigureAwait(false))
        {
            _originalSchema = await QueryTextAsync(connection, SchemaQuery, cancellationToken).ConfigureAwait(false);
            _originalSequences = await ReadSequencesAsync(connection, cancellationToken).ConfigureAwait(false);
            var tables = await ReadTablesAsync(connection, cancellationToken).ConfigureAwait(false);
            _files = tables.ToDictionary(table => table.Name, table => table.File);
            _hasUnloggedTables = tables.Exists(table => !table.IsLogged);
            if (changes is { HasNewSchema: false })
            {
                var copy = await _source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
                await using (copy.ConfigureAwait(false))
                {
                    await CopyRowsAsync(connection, copy, tables.FindAll(table => HasChanged(table, changes)), cancellationToken).ConfigureAwait(false);
                    await CopySequencesAsync(connection, copy, await ReadSequencesAsync(copy, cancellationToken).ConfigureAwait(false), _originalSequences, cancellationToken).ConfigureAwait(false);
                }
            }
        }
    }

    /// <summary>Restores what the last test has changed.</summary>
    /// <returns>What was done, for the output of the test; <see langword="null"/> when that is of no interest.</returns>
    public async Task<string?> RestoreAsync(CancellationToken cancellationToken)
    {
        if (await FindIdAsync(cancellationToken).ConfigureAwait(false) != _id)
        {
            return await RecreateAsync("the application's database was replaced by another one", cancellationToken).ConfigureAwait(false);
        }

        var changes = await _changes.FindAsync(_lastTransaction, cancellationToken).ConfigureAwait(false);
        var connection = await _target.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        await using (connection.ConfigureAwait(false))
        {
            if (changes is not { HasNewSchema: false } && await QueryTextAsync(connection, SchemaQuery, cancellationToken).ConfigureAwait(false) != _originalSchema)
            {
                return await RecreateAsync("the test changed the schema of the application's database", cancellationToken).ConfigureAwait(false);
            }

            var changedTables = changes is { Files.Count: 0, HasNewSchema: false } && !_hasUnloggedTables ? []
                : (await ReadTablesAsync(connection, cancellationToken).ConfigureAwait(false)).FindAll(table => HasChanged(table, changes) || _files[table.Name] != table.File);
            var sequences = await ReadSequencesAsync(connection, cancellationToken).ConfigureAwait(false);
            if (changedTables.Count > 0 || sequences.Any(sequence => _originalSequences.GetValueOrDefault(sequence.Key) != sequence.Value))
            {
                var copy = await _source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
                await using (copy.ConfigureAwait(false))
                {
                    _lastTransaction = await CopyRowsAsync(copy, connection, changedTables, cancellationToken).ConfigureAwait(false);
                    await CopySequencesAsync(copy, connection, sequences, _originalSequences, cancellationToken).ConfigureAwait(false);
                }

                changedTables.ForEach(table => _files[table.Name] = table.File);
            }

            return null;
        }
    }

    /// <summary>Applications may have created tables and rows at their start. Clients are connected, so that the server could not copy the database itself.</summary>
    private async Task CopyAsync(CancellationToken cancellationToken)
    {
        CloseCopy();
        await server.SuperuserClient.ExecuteAsync(
            [$"DROP DATABASE IF EXISTS {original.Name} WITH (FORCE)", PostgresAccess.BuildCloneStatement(original.Number, "file_copy", "template0"), PostgresAccess.BuildCopySettingsStatement(Database.Name, original.Name)],
            cancellationToken).ConfigureAwait(false);
        var file = Path.Combine(server.Instance.Directories.Temporary, "application.dump");
        await RunAsync("pg_dump", static (path, name) => ["--format=custom", "--compress=0", $"--file={path}", $"--dbname={name}"], Database.Name, writesFile: true).ConfigureAwait(false);
        await RunAsync("pg_restore", static (path, name) => ["--exit-on-error", $"--dbname={name}", path], original.Name, writesFile: false).ConfigureAwait(false);
        File.Delete(file);

        Task RunAsync(string program, Func<string, string, string[]> getArguments, string name, bool writesFile) => server.Programs.RunAsync(
            Database.Name, program, getArguments, new PostgresDatabase(name, PostgresAccess.Superuser, server.Access.SuperuserPassword, server.Port, pooledPort: null), file, writesFile, cancellationToken);
    }

    private void CloseCopy()
    {
        _source.ClearPool();
        original.CloseIdleConnections();
    }

    /// <summary>Returns the number of the database, which changes when a test or the application drops it and creates it again.</summary>
    private async Task<uint> FindIdAsync(CancellationToken cancellationToken) =>
        (await server.SuperuserClient.QueryAsync($"SELECT oid FROM pg_database WHERE datname = '{Database.Name}'", row => row.GetFieldValue<uint>(0), cancellationToken).ConfigureAwait(false)).FirstOrDefault();

    /// <param name="table">The table.</param>
    /// <param name="changes">What the log of changes says; null when it is not known.</param>
    private static bool HasChanged(Table table, (IReadOnlySet<uint> Files, bool HasNewSchema)? changes) =>
        changes is not { Files: var files } || !table.IsLogged || files.Contains(table.File) || (table.ToastFile is { } toastFile && files.Contains(toastFile));

    /// <summary>Replaces the rows of tables by those of the same tables in another database.</summary>
    /// <returns>The transaction that did it.</returns>
    private static async Task<string> CopyRowsAsync(NpgsqlConnection source, NpgsqlConnection target, List<Table> tables, CancellationToken cancellationToken)
    {
        var transaction = await target.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        await using (transaction.ConfigureAwait(false))
        {
            // As in a replica, neither triggers nor foreign keys act.
            var deletions = string.Concat(tables.Select(table => $"DELETE FROM ONLY {table.Name};"));
            var id = await QueryTextAsync(
                target, $"SET LOCAL session_replication_role = replica; SET LOCAL lock_timeout = '10s'; {deletions} SELECT pg_current_xact_id()::xid::text", cancellationToken).ConfigureAwait(false);
            foreach (var table in tables)
            {
                if (await QueryTextAsync(source, $"SELECT EXISTS (SELECT FROM ONLY {table.Name})::text", cancellationToken).ConfigureAwait(false) == "true")
                {
                    await CopyRowsAsync(source, target, table, cancellationToken).ConfigureAwait(false);
                }
            }

            await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
            return id;
        }
    }

    private static async Task CopyRowsAsync(NpgsqlConnection source, NpgsqlConnection target, Table table, CancellationToken cancellationToken)
    {
        var rows = await source.BeginRawBinaryCopyAsync($"COPY (SELECT {table.Columns} FROM ONLY {table.Name}) TO STDOUT (FORMAT binary)", cancellationToken).ConfigureAwait(false);
        await using (rows.ConfigureAwait(false))
        {
            var copy = await target.BeginRawBinaryCopyAsync($"COPY {table.Name} ({table.Columns}) FROM STDIN (FORMAT binary)", cancellationToken).ConfigureAwait(false);
            await using (copy.ConfigureAwait(false))
            {
                await rows.CopyToAsync(copy, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Sets the sequences that differ. The log of changes has not every step of them.</summary>
    private static async Task CopySequencesAsync(
        NpgsqlConnection source, NpgsqlConnection target, Dictionary<string, long?> values, Dictionary<string, long?> wantedValues, CancellationToken cancellationToken)
    {
        foreach (var name in values.Where(sequence => wantedValues.GetValueOrDefault(sequence.Key) != sequence.Value).Select(sequence => sequence.Key))
        {
            var state = await QueryTextAsync(source, $"SELECT concat(last_value, ', ', is_called::text) FROM {name}", cancellationToken).ConfigureAwait(false);
            await QueryTextAsync(target, $"SELECT setval('{name.Replace("'", "''", StringComparison.Ordinal)}', {state})::text", cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Replaces the whole database. That closes the application's connections, so it must start again.</summary>
    private async Task<string> RecreateAsync(string reason, CancellationToken cancellationToken)
    {
        CloseCopy();
        await server.SuperuserClient.ExecuteAsync(
            [
                $"DROP DATABASE IF EXISTS {Database.Name} WITH (FORCE)",
                PostgresAccess.BuildCloneStatement(Database.Number, "file_copy", original.Name),
                PostgresAccess.BuildCopySettingsStatement(original.Name, Database.Name),
            ],
            cancellationToken).ConfigureAwait(false);
        await restartApplicationAsync(cancellationToken).ConfigureAwait(false);
        await Database.CloseConnectionsAsync(keepsDataSource: true).ConfigureAwait(false);
        await UndoSecondStartAsync(cancellationToken).ConfigureAwait(false);
        await RememberAsync(cancellationToken).ConfigureAwait(false);
        return $"{reason}, so the application was restarted with a new one";
    }

    /// <summary>Removes rows that the application adds at each start; later tests would find more than earlier ones.</summary>
    private async Task UndoSecondStartAsync(CancellationToken cancellationToken)
    {
        var connection = await _target.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        await using var closesConnection = connection.ConfigureAwait(false);
        var copy = await _source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        await using var closesCopy = copy.ConfigureAwait(false);

        // An application that has made its tables anew has filled them as at its first start.
        var schema = await QueryTextAsync(connection, SchemaQuery, cancellationToken).ConfigureAwait(false);
        if (schema == await QueryTextAsync(copy, SchemaQuery, cancellationToken).ConfigureAwait(false))
        {
            var tables = await ReadTablesAsync(connection, cancellationToken).ConfigureAwait(false);
            await CopyRowsAsync(copy, connection, tables, cancellationToken).ConfigureAwait(false);
            var sequences = await ReadSequencesAsync(connection, cancellationToken).ConfigureAwait(false);
            await CopySequencesAsync(copy, connection, sequences, _originalSequences, cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<string> QueryTextAsync(NpgsqlConnection connection, string sql, CancellationToken cancellationToken)
    {
        using var command = new NpgsqlCommand(sql, connection);
        return (string)(await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false))!;
    }

    private static async Task<List<T>> QueryAsync<T>(NpgsqlConnection connection, string sql, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken)
    {
        using var command = new NpgsqlCommand(sql, connection);
        return await command.ReadRowsAsync(read, cancellationToken).ConfigureAwait(false);
    }

    private static Task<List<Table>> ReadTablesAsync(NpgsqlConnection connection, CancellationToken cancellationToken) => QueryAsync(
        connection, TableQuery, row => new Table(row.GetFieldValue<uint>(1), row.IsDBNull(2) ? null : row.GetFieldValue<uint>(2), row.GetString(3), row.IsDBNull(4) ? "" : row.GetString(4), row.GetBoolean(5)), cancellationToken);

    private static async Task<Dictionary<string, long?>> ReadSequencesAsync(NpgsqlConnection connection, CancellationToken cancellationToken) =>
        (await QueryAsync(connection, SequenceQuery, row => KeyValuePair.Create(row.GetString(0), row.IsDBNull(1) ? (long?)null : row.GetInt64(1)), cancellationToken).ConfigureAwait(false)).ToDictionary();

    private sealed record Table(uint File, uint? ToastFile, string Name, string Columns, bool IsLogged);
}
