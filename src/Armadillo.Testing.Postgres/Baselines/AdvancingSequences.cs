using System.Globalization;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Records;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>Lets the sequences of one database continue after a reset. One that cycles is restored.</summary>
internal sealed class AdvancingSequences(AdvancingCounters counters, string database, StoredSequences stored)
{
    /// <summary>The positions at the baseline by the OIDs of the sequences. For a sequence that is newer, that is its start.</summary>
    private readonly Dictionary<uint, Int128> _baselines = [];

    public bool IsBehind(Relation sequence) => counters.IsBehind(GetName(sequence));

    /// <summary>Records how far the sequences have come. Call this before they are locked, which restarts them.</summary>
    public Task ObserveAsync(NpgsqlConnection connection, IEnumerable<Relation> sequences, CancellationToken cancellationToken) =>
        ObserveAsync(connection, sequences, "pg_sequence_last_value(seqrelid)", cancellationToken);

    /// <summary>Records the IDs of rows that a seed has numbered by itself. A sequence that keeps advancing would run into them.</summary>
    public async Task ObserveSeedsAsync(NpgsqlConnection connection, IEnumerable<Relation> sequences, CancellationToken cancellationToken)
    {
        const string Query = """
            SELECT format('WHEN %s THEN (SELECT %s(%I)::bigint FROM %s)',
                seqrelid, CASE WHEN seqincrement > 0 THEN 'max' ELSE 'min' END, attname, attrelid::regclass)
            FROM pg_sequence JOIN pg_depend ON classid = 'pg_class'::regclass AND objid = seqrelid AND refclassid = classid
                JOIN pg_attribute ON attrelid = refobjid AND attnum = refobjsubid JOIN pg_class c ON c.oid = attrelid
            WHERE deptype IN ('a', 'i') AND atttypid IN ('int2'::regtype, 'int4'::regtype, 'int8'::regtype) AND relpersistence <> 't'
                AND has_table_privilege(attrelid, 'SELECT') AND (relkind = 'p' OR pg_relation_size(attrelid) > 0)
            """;
        var cases = await connection.QueryAsync(Query, row => row.GetString(0), cancellationToken).ConfigureAwait(false);
        if (cases.Count > 0)
        {
            await ObserveAsync(connection, sequences, $"CASE seqrelid::bigint {string.Join(' ', cases)} END", cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Returns the statements that advance the observed sequences after they have been restored.</summary>
    public List<string> BuildAdvanceStatements(IEnumerable<Relation> sequences)
    {
        var statements = new List<string>();
        foreach (var sequence in sequences.Where(sequence => _baselines.ContainsKey(sequence.Id)))
        {
            var position = counters.ChoosePosition(GetName(sequence), _baselines[sequence.Id]);
            if (position != _baselines[sequence.Id])
            {
                var lastValue = (position - 1) * sequence.Increment;
                statements.Add(string.Create(CultureInfo.InvariantCulture, $"SELECT setval({sequence.Id}, {lastValue})"));
            }
        }

        return statements;
    }

    private string GetName(Relation sequence) => $"{database}.{sequence.Name}";

    private async Task ObserveAsync(
        NpgsqlConnection connection, IEnumerable<Relation> sequences, string lastUsedValue, CancellationToken cancellationToken)
    {
        var byId = sequences.ToDictionary(sequence => sequence.Id);
        if (byId.Count == 0)
        {
            return;
        }

        var rows = await connection.QueryAsync(
            $"""
            SELECT seqrelid, seqstart, CASE WHEN seqincrement > 0 THEN seqmax ELSE seqmin END, {lastUsedValue}
            FROM pg_sequence WHERE NOT seqcycle AND seqrelid IN ({string.Join(", ", byId.Keys)})
            """,
            row => (Id: row.GetFieldValue<uint>(0), Start: row.GetInt64(1), End: row.GetInt64(2), Used: row.GetFieldValue<long?>(3)),
            cancellationToken).ConfigureAwait(false);
        foreach (var row in rows)
        {
            var sequence = byId[row.Id];
            Int128 direction = sequence.Increment;
            var baseline = _baselines[row.Id] = stored.FindProgress(sequence) ?? row.Start * direction;
            if (row.Used is { } used)
            {
                counters.Observe(GetName(sequence), baseline, (used * direction) + 1, row.End * direction);
            }
        }
    }
}
