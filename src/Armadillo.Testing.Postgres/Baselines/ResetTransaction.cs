using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// The transaction in which the fast path rewrites a database. Its locks let readers go on and make writers wait. It never waits long
/// for a lock, but lets go of all and begins again, so that no application becomes the victim of a deadlock with it.
/// </summary>
internal sealed class ResetTransaction(NpgsqlConnection connection, WalReader wal, AdvancingSequences? advancing)
{
    /// <summary>Lets the statements that follow wait a little for rows that a long transaction has locked.</summary>
    public const string PrepareWriting = "SET LOCAL lock_timeout = '500ms'";

    /// <summary>The obstacle to restoring an order that waiting does not remove.</summary>
    public const string LongReader = "an open transaction has read it";

    private const int MaxAttempts = 100;

    /// <summary>An application that keeps a transaction open for so long may never end it.</summary>
    private const string BusyQuery = """
        SELECT relation FROM pg_locks JOIN pg_stat_activity USING (pid)
        WHERE database = datid AND datname = current_database() AND relation IS NOT NULL AND granted AND mode <> 'AccessShareLock'
            AND xact_start < clock_timestamp() - interval '1 second'
        """;

    /// <summary>Returns an ID above that of this transaction, below which all others have ended; no row if one is still open.</summary>
    private const string HorizonQuery = """
        SELECT horizon::xid::text::bigint + (horizon = own)::integer
        FROM pg_current_snapshot() snapshot, pg_snapshot_xmax(snapshot) horizon, pg_current_xact_id() own
        WHERE horizon >= own AND NOT EXISTS (SELECT FROM pg_snapshot_xip(snapshot))
        """;

    private readonly List<Relation> _wanted = [];
    private readonly List<BatchedStatement> _pending = [];
    private List<uint> _busy = [];
    private bool _hasBegun;
    private bool _wasRefused;

    /// <summary>The result of <see cref="HorizonQuery"/> just before the commit.</summary>
    private uint? _horizon;

    /// <summary>The new files that it has given to tables, by their OIDs.</summary>
    public Dictionary<uint, TableFiles> NewFiles { get; } = [];

    /// <summary>Whether a long transaction uses the relation, so that it is not locked.</summary>
    public bool IsBusy(Relation relation) => _busy.Contains(relation.Id);

    /// <summary>Locks tables and sequences, besides those that it has locked before. Each sequence needs a position afterwards.</summary>
    /// <returns>Whether the log must be read again, because others may have written before they were locked out.</returns>
    /// <exception cref="PostgresException">Others held the locks at every attempt.</exception>
    public async Task<bool> LockAsync(IReadOnlyList<Relation> relations, CancellationToken cancellationToken)
    {
        _wanted.AddRange(relations);
        var missing = relations.ToArray();
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var statements = BuildLockStatements(missing);
                var mustReadLog = false;
                if (wal.IsAvailable)
                {
                    statements.Add(new BatchedStatement(WalReader.EndQuery, row => mustReadLog = !wal.HasReadUpTo(row.GetString(0))));
                }

                await connection.RunAsync(statements, cancellationToken).ConfigureAwait(false);
                _hasBegun = true;
                return mustReadLog;
            }
            catch (PostgresException e) when (attempt < MaxAttempts
                && e.SqlState is PostgresErrorCodes.LockNotAvailable or PostgresErrorCodes.DeadlockDetected)
            {
                await connection.ExecuteAsync(["ROLLBACK"], cancellationToken).ConfigureAwait(false);
                _hasBegun = false;
                _wasRefused = true;
                _busy = await connection.QueryAsync(BusyQuery, row => row.GetFieldValue<uint>(0), cancellationToken).ConfigureAwait(false);

                // Sooner or later it begins with the table that the application locks first, and then waits while holding nothing.
                missing = [.. _wanted];
                new Random(attempt).Shuffle(missing);
            }
        }
    }

    /// <summary>Lets statements wait for <see cref="FlushAsync"/> or the commit, so that they need no round trip of their own.</summary>
    public void Defer(IEnumerable<BatchedStatement> statements) => _pending.AddRange(statements);

    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        await connection.RunAsync(_pending, cancellationToken).ConfigureAwait(false);
        _pending.Clear();
    }

    /// <summary>Makes COPY append to a locked table until the commit, instead of filling gaps. Its readers wait meanwhile.</summary>
    /// <remarks>
    /// COPY does so in a file that its own transaction has created. TRUNCATE would create one too, but it hides the rows from older
    /// snapshots, and refuses a table that a foreign key refers to.
    /// </remarks>
    /// <returns>Why that is impossible; null when it is done.</returns>
    public Task<string?> TryAppendOnlyAsync(Relation table, CancellationToken cancellationToken) =>
        TryClusterAsync(table, "EXECUTE format('CREATE INDEX armadillo_row_order ON %s ((0))', target)", cancellationToken);

    /// <summary>Puts the rows of a table into an order, which logical replication does not see. Its readers wait meanwhile.</summary>
    /// <remarks>An index cannot read positions, so its function looks up the text of a row. Equal rows end up side by side.</remarks>
    /// <returns>Why that is impossible; null when it is done.</returns>
    public Task<string?> TrySortAsync(Relation table, IEnumerable<RowPosition> order, CancellationToken cancellationToken) =>
        TryClusterAsync(
            table,
            $"""
            DECLARE ranks jsonb;
            BEGIN
                EXECUTE format('SELECT jsonb_object_agg(hashtextextended((r.*)::text, 0), o.n) FROM ONLY %s r '
                    'JOIN unnest($1) WITH ORDINALITY o (place, n) ON r.ctid = o.place', target)
                    INTO ranks USING {RowPosition.ToArray(order)};
                EXECUTE format('CREATE FUNCTION %s.armadillo_row_order(%s) RETURNS bigint IMMUTABLE SET search_path FROM CURRENT '
                    'RETURN (%L::jsonb ->> hashtextextended($1::text, 0)::text)::bigint',
                    space, (SELECT reltype::regtype FROM pg_class WHERE oid = target), ranks);
                EXECUTE format('GRANT EXECUTE ON FUNCTION %s.armadillo_row_order TO PUBLIC', space);
                EXECUTE format('CREATE INDEX armadillo_row_order ON %s (%s.armadillo_row_order(%1$s.*))', target, space);
            END
            """,
            cancellationToken);

    /// <summary>Commits, and returns the storage of the locked relations by their OIDs.</summary>
    /// <remarks>A query that reads a catalog would take longer to plan than the commit takes.</remarks>
    public async Task<Dictionary<uint, RelationStorage>> CommitAsync(CancellationToken cancellationToken)
    {
        var rows = _wanted.Select(relation =>
            $"('{relation.Id}'::oid, pg_relation_filenode('{relation.Id}'), "
            + $"pg_relation_size('{relation.Id}', 'main'), pg_total_relation_size('{relation.Id}'))");
        var storage = new BatchedQuery<(uint, RelationStorage)>(
            $"VALUES {string.Join(", ", rows)}",
            row => (row.GetFieldValue<uint>(0), new RelationStorage(row.GetFieldValue<uint>(1), row.GetInt64(2), row.GetInt64(3))));
        Defer([new(HorizonQuery, row => _horizon = (uint)row.GetInt64(0)), new("COMMIT"), storage.Statement]);
        await FlushAsync(cancellationToken).ConfigureAwait(false);
        return storage.Rows.ToDictionary();
    }

    /// <summary>Leaves the caller's transactions since the commit out of the log, if it can tell them from those of others.</summary>
    /// <remarks>VACUUM does not name its transaction. The age of the first ID tells the next one without using it.</remarks>
    /// <param name="count">How many the caller has run.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>Whether nobody else has written anything since the commit.</returns>
    public async Task<bool> TryIgnoreFollowersAsync(int count, CancellationToken cancellationToken)
    {
        var next = await connection.QueryAsync("SELECT age('3'::xid)", row => unchecked((uint)row.GetInt32(0) + 3), cancellationToken)
            .ConfigureAwait(false);
        if (_horizon is not { } first || next[0] != first + count)
        {
            return false;
        }

        for (var number = 0; number < count; number++)
        {
            wal.Ignore(first + number);
        }

        return true;
    }

    private static bool IsSequence(Relation relation) => relation.Kind == RelationKind.Sequence;

    /// <summary>LOCK refuses a sequence. RESTART locks it, and also makes sessions discard the values in their CACHE.</summary>
    private static BatchedStatement BuildLockStatement(Relation relation) =>
        new(IsSequence(relation) ? $"ALTER SEQUENCE {relation.Name} RESTART" : $"LOCK TABLE ONLY {relation.Name} IN EXCLUSIVE MODE");

    private List<BatchedStatement> BuildLockStatements(Relation[] relations)
    {
        var statements = new List<BatchedStatement>();
        if (!_hasBegun)
        {
            statements.Add(new BatchedStatement("BEGIN ISOLATION LEVEL READ COMMITTED"));
            statements.Add(new BatchedStatement("SET LOCAL lock_timeout = '50ms'"));
            statements.Add(new BatchedStatement("SELECT pg_current_xact_id()::xid::text::bigint", row => wal.Ignore(row.GetInt64(0))));
        }

        var sequences = Array.FindAll(relations, IsSequence);
        var rest = relations.Where(relation => !IsBusy(relation)).ToList();
        if (!_wasRefused)
        {
            // An INSERT also locks its table first.
            statements.AddRange(rest.Where(relation => !IsSequence(relation)).Select(BuildLockStatement));
            rest.RemoveAll(relation => !IsSequence(relation));

            // SET LOGGED only locks a sequence that is logged, whereas RESTART creates a file and writes to the catalogs and the log.
            // Its lock waits for readers too, so a second attempt restarts.
            statements.AddRange(rest.Where(CanStay).Select(sequence => new BatchedStatement($"ALTER SEQUENCE {sequence.Name} SET LOGGED")));
            rest.RemoveAll(CanStay);
        }

        statements.AddRange(advancing?.Observe(sequences) ?? []);
        statements.AddRange(rest.Select(BuildLockStatement));
        return statements;
    }

    /// <summary>SET LOGGED came with the same version of the server as the extension that reads the log.</summary>
    private bool CanStay(Relation sequence) => wal.IsAvailable && sequence.IsLogged && advancing?.NeedsNoRestart(sequence) == true;

    /// <summary>Rewrites a table in the order of the index <c>armadillo_row_order</c>, which the given PL/pgSQL creates.</summary>
    private async Task<string?> TryClusterAsync(Relation table, string createIndex, CancellationToken cancellationToken)
    {
        // A wait in the queue of the lock could make a reader that goes on to write the victim of a deadlock.
        var sql = $"""
            SAVEPOINT new_file;
            DO $$
            DECLARE
                target regclass := {table.Id}::oid;
                oldest timestamptz;
                space regnamespace := (SELECT relnamespace FROM pg_class WHERE oid = target);
                clustered name := (
                    SELECT relname FROM pg_index JOIN pg_class ON oid = indexrelid WHERE indrelid = target AND indisclustered);
            BEGIN
                IF EXISTS (SELECT FROM pg_event_trigger WHERE evtenabled IN ('A', 'R')) THEN
                    RAISE 'an event trigger is enabled ALWAYS or REPLICA';
                END IF;
                LOOP
                    BEGIN
                        EXECUTE format('LOCK TABLE ONLY %s NOWAIT', target);
                        EXIT;
                    EXCEPTION WHEN lock_not_available THEN
                        IF clock_timestamp() > statement_timestamp() + interval '100 ms' THEN
                            PERFORM pg_stat_clear_snapshot();
                            SELECT min(xact_start) INTO oldest FROM pg_locks JOIN pg_stat_activity USING (pid)
                            WHERE relation = target AND database = datid AND datname = current_database() AND granted
                                AND backend_type = 'client backend' AND pid <> pg_backend_pid();
                            IF oldest < clock_timestamp() - interval '1 second' THEN
                                RAISE '{LongReader}';
                            ELSIF oldest > statement_timestamp() OR clock_timestamp() > statement_timestamp() + interval '2 s' THEN
                                RAISE 'short transactions keep reading it';
                            END IF;
                        END IF;
                        PERFORM pg_sleep(0.005);
                    END;
                END LOOP;
                {createIndex};
                EXECUTE format('CLUSTER %s USING armadillo_row_order', target);
                EXECUTE format('DROP INDEX %s.armadillo_row_order', space);
                EXECUTE format('DROP FUNCTION IF EXISTS %s.armadillo_row_order', space);
                IF clustered IS NOT NULL THEN
                    EXECUTE format('ALTER TABLE %s CLUSTER ON %I', target, clustered);
                END IF;
            END $$;
            RELEASE new_file;
            SELECT {TableFiles.Columns}, xmin::text::bigint FROM pg_class WHERE oid = {table.Id}
            """;
        try
        {
            var (files, savepoint) = (await connection.QueryAsync(sql, row => (TableFiles.Read(row), row.GetInt64(2)), cancellationToken)
                .ConfigureAwait(false))[0];

            // The log has the changes of the catalogs under the ID of the savepoint.
            wal.Ignore(savepoint);
            NewFiles[table.Id] = files;
            return null;
        }
        catch (PostgresException e)
        {
            await connection.ExecuteAsync(["ROLLBACK TO new_file", "RELEASE new_file"], cancellationToken).ConfigureAwait(false);
            return e.MessageText;
        }
    }
}

/// <summary>The numbers of the files with a table's rows and with its large values.</summary>
internal sealed record TableFiles(uint Rows, uint? Toast)
{
    /// <summary>What <see cref="Read"/> expects at the beginning of a row, for a query of <c>pg_class</c>.</summary>
    public const string Columns = "pg_relation_filenode(oid), pg_relation_filenode(reltoastrelid)";

    public static TableFiles Read(NpgsqlDataReader row) => new(row.GetFieldValue<uint>(0), row.GetFieldValue<uint?>(1));
}

/// <summary>Where a table or sequence is stored, and how much space it takes.</summary>
/// <param name="File">The number of its file.</param>
/// <param name="RowBytes">The size of that file.</param>
/// <param name="TotalBytes">Its size with large values and indexes.</param>
internal sealed record RelationStorage(uint File, long RowBytes, long TotalBytes);
