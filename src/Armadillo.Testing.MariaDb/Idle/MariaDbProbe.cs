using System.Globalization;
using Armadillo.Testing.Idle;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Idle;

/// <summary>
/// Watches sessions and the counters of statements. Only when a statement may have written does it look at the tables, to find out whether
/// that was work, a heartbeat or an empty poll.
/// </summary>
internal sealed class MariaDbProbe(ServerContext server) : ActivityProbe
{
    /// <summary>A statement or transaction that ends within fewer samples shows by its effects, if it has any.</summary>
    private const int SamplesUntilPending = 3;

    private static readonly string[] _rowStatements = ["insert", "update", "delete", "replace", "load", "truncate", "commit", "rollback"];
    private static readonly string[] _schemaStatements = ["create", "alter", "drop", "rename"];

    private readonly HashSet<string> _databases = new(StringComparer.OrdinalIgnoreCase) { server.Database };
    private readonly Dictionary<TableName, TableSummary> _summaries = [];
    private Dictionary<string, int> _samplesByWork = [];
    private List<Table>? _tables;
    private (long Rows, long Schema)? _statementCounts;
    private SqlSession? _session;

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
        // The kit's own connections select no database. A wait for GET_LOCK is how a standby worker spends its life.
        var query = "SELECT id, db, if(state = 'User lock', NULL, left(info, 80)) FROM information_schema.processlist WHERE db IS NOT NULL";
        if (server.IsExisting)
        {
            query += $" AND {SqlText.IsExactly("user", server.User)}";
        }

        var clients = await session.QueryAsync(query, cancellationToken).ConfigureAwait(false);
        var writers = await OpenTransactions.ReadWritersAsync(server, session, cancellationToken).ConfigureAwait(false);
        sample.HasClients = clients.Count > 0;
        sample.AddWrites("the connections", string.Join(' ', clients.Select(client => client[0]).Order(StringComparer.Ordinal)));
        var samplesByWork = new Dictionary<string, int>();
        foreach (var client in clients)
        {
            var (id, database, statement) = (client[0], client[1], client[2].ReplaceLineEndings(" "));
            _databases.Add(database);
            if (statement.Length == 0 && !writers.Contains(id))
            {
                continue;
            }

            var work = statement.Length == 0 ? "a transaction is open" : $"a statement runs ({statement})";
            var key = $"{id} {work}";
            samplesByWork[key] = _samplesByWork.GetValueOrDefault(key) + 1;
            if (samplesByWork[key] >= SamplesUntilPending)
            {
                sample.AddPending($"{work} in database {database}");
            }
        }

        _samplesByWork = samplesByWork;
    }

    private async Task ReadTablesAsync(SqlSession session, ActivitySample sample, CancellationToken cancellationToken)
    {
        var counters = await session.QueryAsync(@"SHOW GLOBAL STATUS LIKE 'Com\_%'", cancellationToken).ConfigureAwait(false);
        var counts = (Rows: Count(counters, _rowStatements), Schema: Count(counters, _schemaStatements));
        if (_statementCounts is { } before && before != counts)
        {
            if (_tables is null || before.Schema != counts.Schema)
            {
                _tables = await TableCatalog.ReadAsync(session, cancellationToken).ConfigureAwait(false);
            }

            await SummarizeAsync(session, _tables, cancellationToken).ConfigureAwait(false);
        }

        _statementCounts = counts;
        foreach (var (name, summary) in _summaries)
        {
            sample.AddProgress($"the rows of {name}", summary.Progress);
            sample.AddWrites($"the values in {name}", summary.Checksum);
        }
    }

    private async Task SummarizeAsync(SqlSession session, List<Table> tables, CancellationToken cancellationToken)
    {
        foreach (var table in tables)
        {
            if (table.IsSequence || !_databases.Contains(table.Name.Database) || server.IsExcluded(table.Name.Database, table.Name.Name))
            {
                continue;
            }

            if (!_summaries.TryGetValue(table.Name, out var summary))
            {
                summary = _summaries[table.Name] = new TableSummary();
            }

            await summary.UpdateAsync(session, table, cancellationToken).ConfigureAwait(false);
        }
    }
}
