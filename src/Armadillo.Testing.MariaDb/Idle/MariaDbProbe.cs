using System.Globalization;
using Armadillo.Testing.Idle;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Idle;

/// <summary>
/// Watches sessions and the counters of statements. Only when a statement may have written does it look at the written tables, to find out
/// whether that was work, a heartbeat or an empty poll.
/// </summary>
internal sealed class MariaDbProbe(ServerContext server) : ActivityProbe
{
    /// <summary>A statement or transaction that ends within fewer samples shows by its effects, if it has any.</summary>
    private const int SamplesUntilPending = 3;

    private static readonly string[] _rowStatements = ["insert", "update", "delete", "replace", "load", "commit", "rollback"];
    private static readonly string[] _schemaStatements = ["create", "alter", "drop", "rename", "truncate"];

    private readonly HashSet<string> _databases = new(StringComparer.OrdinalIgnoreCase) { server.Database };
    private readonly Dictionary<TableName, TableSummary> _summaries = [];
    private Dictionary<string, int> _samplesByWork = [];
    private List<Table>? _tables;
    private (long Rows, long Schema)? _statementCounts;
    private SqlSession? _session;

    /// <summary>The number of writes to each table when the wait began; null when they are not counted.</summary>
    private Dictionary<TableName, string>? _firstWriteCounts;

    /// <summary>The server counts a statement when it begins, so its rows may show only in the next sample.</summary>
    private bool _hasJustCounted;

    public override async Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        try
        {
            if (_session is null)
            {
                _session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);

                // A migration may hold an exclusive lock for long.
                await _session.ExecuteAsync("SET lock_wait_timeout = 1", cancellationToken).ConfigureAwait(false);
            }

            await ReadSessionsAsync(_session, sample, cancellationToken).ConfigureAwait(false);
            await ReadTablesAsync(_session, sample, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await CloseAsync().ConfigureAwait(false);
            throw;
        }
    }

    protected override ValueTask CloseAsync() => Interlocked.Exchange(ref _session, null)?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static long Count(List<string[]> counters, string[] statements) => counters
        .Where(counter => statements.Contains(counter[0].Split('_')[1]))
        .Sum(counter => long.Parse(counter[1], CultureInfo.InvariantCulture));

    private async Task ReadSessionsAsync(SqlSession session, ActivitySample sample, CancellationToken cancellationToken)
    {
        // The kit's own connections select no database. A wait for a lock is how a standby worker spends its life.
        var query = "SELECT id, db, left(info, 80), state = 'User lock' OR state LIKE 'Waiting for % lock' "
            + "FROM information_schema.processlist WHERE db IS NOT NULL";
        if (server.IsExisting)
        {
            query += $" AND {SqlText.IsExactly("user", server.User)}";
        }

        var clients = await session.QueryAsync(query, cancellationToken).ConfigureAwait(false);
        var transactions = await OpenTransactions.ReadAsync(server, session, cancellationToken).ConfigureAwait(false);
        sample.HasClients = clients.Count > 0;
        sample.AddConnections(string.Join(' ', clients.Select(client => client[0]).Order(StringComparer.Ordinal)));
        _databases.UnionWith(clients.Select(client => client[1]));
        var samplesByWork = new Dictionary<string, int>();
        foreach (var client in clients.Where(client => client[3] != "1" && !transactions.Blocked.Contains(client[0])))
        {
            var (id, database, statement) = (client[0], client[1], client[2].ReplaceLineEndings(" "));
            var tables = transactions.Tables[id].Where(table => !server.IsExcluded(table.Database, table.Name)).ToList();
            var hasWritten = transactions.Writers.Contains(id) && (tables.Count > 0 || server.IsExisting);
            if (statement.Length == 0 && !hasWritten && tables.Count == 0)
            {
                continue;
            }

            var work = statement.Length == 0 ? "a transaction is open" : $"a statement runs ({statement})";

            // The statements of a transaction that writes are one piece of work.
            var key = hasWritten ? $"{id} writes" : $"{id} {work}";
            samplesByWork[key] = _samplesByWork.GetValueOrDefault(key) + 1;
            if (samplesByWork[key] < SamplesUntilPending)
            {
                continue;
            }

            if (hasWritten)
            {
                sample.AddPendingWrites($"{work} in database {database}");
            }
            else if (statement.Length > 0)
            {
                sample.AddPending($"{work} in database {database}");
            }
            else
            {
                // A leader holds its lease like this, and so does a worker its job.
                sample.AddRecurring($"{work} in database {database}, and locks rows of {tables[0].Name}", tables[0].Name);
            }
        }

        _samplesByWork = samplesByWork;
    }

    private async Task ReadTablesAsync(SqlSession session, ActivitySample sample, CancellationToken cancellationToken)
    {
        var counters = await session.QueryAsync(@"SHOW GLOBAL STATUS LIKE 'Com\_%'", cancellationToken).ConfigureAwait(false);
        var counts = (Rows: Count(counters, _rowStatements), Schema: Count(counters, _schemaStatements));
        if (_statementCounts is not { } before)
        {
            _firstWriteCounts = server.IsExisting ? null : await WriteCounts.ReadAsync(session, cancellationToken).ConfigureAwait(false);
        }
        else if (before != counts || _hasJustCounted)
        {
            if (_tables is null || before.Schema != counts.Schema)
            {
                _tables = await TableCatalog.ReadAsync(session, cancellationToken).ConfigureAwait(false);
            }

            var tables = _tables;
            if (before.Schema == counts.Schema && _firstWriteCounts is { } first
                && await WriteCounts.ReadAsync(session, cancellationToken).ConfigureAwait(false) is { } current)
            {
                tables = tables.FindAll(table => current.GetValueOrDefault(table.Name) != first.GetValueOrDefault(table.Name));
            }

            await SummarizeAsync(session, tables, sample, cancellationToken).ConfigureAwait(false);
            _hasJustCounted = before != counts;
        }

        _statementCounts = counts;
        foreach (var (name, summary) in _summaries)
        {
            sample.AddProgress($"the rows of {name}", summary.Progress);
            sample.AddSize($"table {name}", summary.Size, name.Name);
        }
    }

    private async Task SummarizeAsync(SqlSession session, List<Table> tables, ActivitySample sample, CancellationToken cancellationToken)
    {
        foreach (var table in tables)
        {
            if (table.IsSequence || !_databases.Contains(table.Name.Database) || server.IsExcluded(table.Name.Database, table.Name.Name))
            {
                continue;
            }

            _summaries.TryAdd(table.Name, new TableSummary());
            foreach (var row in await _summaries[table.Name].UpdateAsync(session, table, cancellationToken).ConfigureAwait(false))
            {
                sample.AddRecurring($"{row} of {table.Name} was written", table.Name.Name);
            }
        }
    }
}
