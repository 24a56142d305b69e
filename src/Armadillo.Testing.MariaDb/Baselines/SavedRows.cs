using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>The rows of all tables at the baseline. Puts them back so that other connections see all of that or nothing.</summary>
internal sealed class SavedRows(
    Dictionary<TableName, SavedTable> tables,
    List<Table> excluded,
    ILookup<TableName, TableName> cascades,
    ILookup<TableName, SavedTrigger> triggers)
{
    /// <summary>A statement keeps all its tables open.</summary>
    private const int TablesPerQuery = 50;

    public IEnumerable<SavedTable> Tables => tables.Values;

    /// <summary>The tables and sequences that the reset leaves alone.</summary>
    public IReadOnlyList<Table> Excluded => excluded;

    /// <summary>All sequences, the excluded ones too.</summary>
    public IEnumerable<TableName> Sequences =>
        Tables.Select(saved => saved.Table).Concat(excluded).Where(table => table.IsSequence).Select(table => table.Name);

    /// <summary>Saves the rows of all tables.</summary>
    /// <param name="session">A connection of the kit.</param>
    /// <param name="server">Says which tables are excluded.</param>
    /// <param name="saveAsync">Saves one table.</param>
    /// <param name="cancellationToken">Cancels the capture.</param>
    public static async Task<SavedRows> CaptureAsync(
        SqlSession session, ServerContext server, Func<Table, Task<SavedTable>> saveAsync, CancellationToken cancellationToken)
    {
        var catalog = await TableCatalog.ReadAsync(session, cancellationToken).ConfigureAwait(false);
        var excludedNames = await FindExcludedAsync(session, server, catalog, cancellationToken).ConfigureAwait(false);
        var triggers = await SavedTrigger.ReadAsync(session, cancellationToken).ConfigureAwait(false);
        var cascades = await session.QueryAsync(
            $"""
            SELECT unique_constraint_schema, referenced_table_name, constraint_schema, table_name
            FROM information_schema.referential_constraints WHERE constraint_schema <> 'sys' AND {session.Covers("constraint_schema")}
                AND (update_rule NOT IN ('RESTRICT', 'NO ACTION') OR delete_rule NOT IN ('RESTRICT', 'NO ACTION'));
            SET TRANSACTION ISOLATION LEVEL REPEATABLE READ;
            START TRANSACTION WITH CONSISTENT SNAPSHOT
            """,
            cancellationToken).ConfigureAwait(false);
        var tables = new Dictionary<TableName, SavedTable>();
        foreach (var table in catalog.Where(table => !excludedNames.Contains(table.Name)))
        {
            tables[table.Name] = await saveAsync(table).ConfigureAwait(false);
        }

        await session.ExecuteAsync("COMMIT", cancellationToken).ConfigureAwait(false);
        return new SavedRows(
            tables,
            catalog.FindAll(table => excludedNames.Contains(table.Name)),
            cascades.ToLookup(row => new TableName(row[0], row[1]), row => new TableName(row[2], row[3])),
            triggers.ToLookup(trigger => trigger.Table));
    }

    public SavedTable? Find(TableName name) => tables.GetValueOrDefault(name);

    /// <summary>Adds to the written tables those whose changes the server does not count.</summary>
    public async Task<List<SavedTable>> FindCandidatesAsync(
        SqlSession session, IEnumerable<TableName> written, CancellationToken cancellationToken)
    {
        // InnoDB applies the actions of foreign keys below the layer that counts.
        var names = written.ToList();
        for (var index = 0; index < names.Count; index++)
        {
            names.AddRange([.. cascades[names[index]].Except(names)]);
        }

        // Other engines empty a table without visiting its rows when a DELETE has no condition.
        var filled = Tables.Where(saved => saved.Table is { IsTransactional: false, IsSequence: false } && saved.Rows.Count > 0).ToList();
        foreach (var some in filled.Chunk(TablesPerQuery))
        {
            var counts = string.Join(", ", some.Select(saved => $"(SELECT count(*) FROM {saved.Table.AllRows})"));
            var row = (await session.QueryAsync($"SELECT {counts}", cancellationToken).ConfigureAwait(false))[0];
            names.AddRange(some.Where((_, index) => row[index] == "0").Select(saved => saved.Table.Name));
        }

        // A write to a MERGE table is counted for it, and not for the table that stores the row.
        var hasMergeTable = names.Exists(name => FindIncludingExcluded(name)?.Engine is "MRG_MyISAM" or "MRG_MYISAM");
        return hasMergeTable ? [.. Tables] : [.. names.Distinct().Where(tables.ContainsKey).Select(name => tables[name])];
    }

    /// <summary>Makes one attempt to put back the rows of the tables that differ. It throws when a lock is taken.</summary>
    /// <param name="session">The connection of the reset.</param>
    /// <param name="candidates">The tables to compare.</param>
    /// <param name="changed">Gets those that differ.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>Why that is impossible; <see langword="null"/> when it is done.</returns>
    public async Task<string?> RestoreAsync(
        SqlSession session, List<SavedTable> candidates, HashSet<TableName> changed, CancellationToken cancellationToken)
    {
        var suspects = await TableScreening.FindSuspectsAsync(session, candidates, cancellationToken).ConfigureAwait(false);
        var changes = await CompareAsync(session, suspects, areLocked: false, cancellationToken).ConfigureAwait(false);
        if (FindObstacle(changes) is { } obstacle)
        {
            return obstacle;
        }

        changed.UnionWith(changes.Select(change => change.Saved.Table.Name));

        // A later attempt need not compare the others again.
        candidates.RemoveAll(saved => !changes.Exists(change => change.Saved == saved));

        // With GTIDs, MySQL refuses to lock tables of InnoDB and of other engines together.
        foreach (var group in changes.GroupBy(change => change.Saved.Table is { IsMySql: true, IsTransactional: false }))
        {
            var written = group.Select(change => change.Saved).ToList();
            var reason = written.TrueForAll(saved => saved.Table.IsTransactional && !triggers.Contains(saved.Table.Name))
                ? await WriteAsync(session, [.. group], cancellationToken).ConfigureAwait(false)
                : await WriteLockedAsync(session, written, cancellationToken).ConfigureAwait(false);
            if (reason is not null)
            {
                return reason;
            }
        }

        return null;
    }

    /// <summary>Returns the statements that advance sequences again whose ids code in the test process may still hold.</summary>
    public async Task<List<string>> ReadKeptPositionsAsync(
        Func<CancellationToken, Task<SqlSession>> getSessionAsync, CancellationToken cancellationToken)
    {
        var statements = new List<string>();
        foreach (var name in Tables.Where(saved => saved.KeepsPosition).Select(saved => saved.Table.Name.Quoted))
        {
            try
            {
                var session = await getSessionAsync(cancellationToken).ConfigureAwait(false);
                var rows = await session.QueryAsync($"SELECT next_not_cached_value, cycle_count FROM {name}", cancellationToken)
                    .ConfigureAwait(false);
                statements.AddRange(rows.Select(row => $"DO SETVAL({name}, {row[0]}, 0, {row[1]});"));
            }
            catch (MySqlException)
            {
                // The test has dropped the sequence or locked the kit out, and the slow path must work from any state.
            }
        }

        return statements;
    }

    private Table? FindIncludingExcluded(TableName name) => Find(name)?.Table ?? excluded.Find(table => table.Name == name);

    /// <summary>Returns the excluded tables, and the sequences that their defaults name.</summary>
    private static async Task<HashSet<TableName>> FindExcludedAsync(
        SqlSession session, ServerContext server, List<Table> catalog, CancellationToken cancellationToken)
    {
        var names = catalog.Select(table => table.Name).Where(name => server.IsExcluded(name.Database, name.Name)).ToHashSet();
        var sequences = catalog.Where(table => table.IsSequence).Select(table => table.Name).ToList();
        if (names.Count == 0 || sequences.Count == 0)
        {
            return names;
        }

        var query = "SELECT table_schema, table_name, column_default FROM information_schema.columns "
            + $"WHERE {session.Covers("table_schema")} AND table_schema <> 'sys' AND column_default LIKE '%nextval(%'";
        foreach (var column in await session.QueryAsync(query, cancellationToken).ConfigureAwait(false))
        {
            if (server.IsExcluded(column[0], column[1]))
            {
                names.UnionWith(sequences.Where(sequence => column[2].Contains($"nextval({sequence.Quoted})", StringComparison.Ordinal)));
            }
        }

        return names;
    }

    private static async Task<List<TableChange>> CompareAsync(
        SqlSession session, List<SavedTable> candidates, bool areLocked, CancellationToken cancellationToken)
    {
        var changes = new List<TableChange>();
        foreach (var saved in candidates)
        {
            if (await saved.CompareAsync(session, areLocked, cancellationToken).ConfigureAwait(false) is { } change)
            {
                changes.Add(change);
            }
        }

        return changes;
    }

    private static async Task<string?> WriteAsync(SqlSession session, List<TableChange> changes, CancellationToken cancellationToken)
    {
        // START TRANSACTION would release locked tables.
        var statements = changes.SelectMany(change => change.Statements).Prepend("SET autocommit = 0");
        var end = "ROLLBACK";
        try
        {
            if (changes.TrueForAll(change => change.Inserted.Count == 0))
            {
                await ExecuteTogetherAsync(session, statements.Append("COMMIT; SET autocommit = 1"), cancellationToken)
                    .ConfigureAwait(false);
                end = null;
                return null;
            }

            await ExecuteTogetherAsync(session, statements, cancellationToken).ConfigureAwait(false);

            // Proves that each value has survived the way to the client and back, whatever its type is.
            foreach (var change in changes.Where(change => change.Inserted.Count > 0))
            {
                var rows = new List<Row>();
                foreach (var condition in change.Conditions)
                {
                    var clause = $"WHERE {condition}";
                    rows.AddRange(await TableRows.ReadAsync(session, change.Saved.Table, withValues: false, clause, cancellationToken)
                        .ConfigureAwait(false));
                }

                if (change.Inserted.ExceptBy(rows.Select(row => row.Hash), row => row.Hash).Any())
                {
                    return $"the rows of table {change.Saved.Table.Name} could not be written back exactly";
                }
            }

            end = "COMMIT";
            return null;
        }
        finally
        {
            if (end is not null)
            {
                await session.ExecuteAsync($"{end}; SET autocommit = 1", cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Sends short statements in one round trip. The server runs none after one that has failed.</summary>
    private static async Task ExecuteTogetherAsync(SqlSession session, IEnumerable<string> statements, CancellationToken cancellationToken)
    {
        const int MaxLength = 16_000;
        var batch = "";
        foreach (var statement in statements)
        {
            if (batch.Length > 0 && batch.Length + statement.Length > MaxLength)
            {
                await session.ExecuteAsync(batch, cancellationToken).ConfigureAwait(false);
                batch = "";
            }

            batch = batch.Length == 0 ? statement : $"{batch};{statement}";
        }

        await session.ExecuteAsync(batch, cancellationToken).ConfigureAwait(false);
    }

    private string? FindObstacle(List<TableChange> changes) => (
        from change in changes
        let name = change.Saved.Table.Name
        let obstacle = change.Obstacle
            ?? (triggers[name].Any(trigger => trigger.Create is null) ? "its triggers cannot be recreated" : null)
        where obstacle is not null
        select $"table {name} was changed, and {obstacle}").FirstOrDefault();

    /// <summary>Other connections wait meanwhile, so they miss neither a trigger nor the rows of an engine without transactions.</summary>
    private async Task<string?> WriteLockedAsync(SqlSession session, List<SavedTable> changed, CancellationToken cancellationToken)
    {
        // An INSERT needs the sequences that the defaults of its table name.
        var locked = changed.Select(saved => saved.Table.Name).Union(Sequences).Select(name => $"{name.Quoted} WRITE");
        await session.ExecuteAsync($"LOCK TABLES {string.Join(", ", locked)}", cancellationToken).ConfigureAwait(false);
        var dropped = new List<SavedTrigger>();
        try
        {
            var changes = await CompareAsync(session, changed, areLocked: true, cancellationToken).ConfigureAwait(false);
            if (FindObstacle(changes) is { } obstacle)
            {
                return obstacle;
            }

            foreach (var trigger in changes.SelectMany(change => triggers[change.Saved.Table.Name]))
            {
                await session.ExecuteAsync(trigger.Drop, cancellationToken).ConfigureAwait(false);
                dropped.Add(trigger);
            }

            return await WriteAsync(session, changes, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await RecreateAsync(session, dropped, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>A failure here must not be retried like a taken lock, which would leave the triggers dropped.</summary>
    private static async Task RecreateAsync(SqlSession session, List<SavedTrigger> dropped, CancellationToken cancellationToken)
    {
        try
        {
            // The server's own threads may still lock a locked table for a moment.
            IEnumerable<string?> statements =
                ["SET lock_wait_timeout = 2", .. dropped.Select(trigger => trigger.Create), "UNLOCK TABLES", LockRetry.NeverWait];
            await session.ExecuteAsync(string.Join(';', statements), cancellationToken).ConfigureAwait(false);
        }
        catch (MySqlException e)
        {
            throw new InvalidOperationException($"a trigger could not be recreated ({e.Message})", e);
        }
    }
}
