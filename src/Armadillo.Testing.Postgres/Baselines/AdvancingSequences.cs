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

    /// <summary>Returns whether <c>setval</c> can replace a restart: no session has cached values, and a position is known.</summary>
    public bool NeedsNoRestart(Relation sequence) => !sequence.HasCache && stored.FindProgress(sequence) is not null;

    /// <summary>Returns the query, if any, that records how far the sequences have come. It must precede their restart.</summary>
    public List<BatchedStatement> Observe(IEnumerable<Relation> sequences) => Observe(sequences, "pg_sequence_last_value(seqrelid)");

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
            await connection.RunAsync(Observe(sequences, $"CASE seqrelid::bigint {string.Join(' ', cases)} END"), cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Returns the statement that advances an observed sequence; null if the sequence returns to its baseline.</summary>
    public string? BuildAdvanceStatement(Relation sequence)
    {
        if (!_baselines.TryGetValue(sequence.Id, out var baseline))
        {
            return null;
        }

        var position = counters.ChoosePosition(GetName(sequence), baseline);
        if (position == baseline)
        {
            return null;
        }

        // Even where the sequence already is, this makes the server log its next step, which shows the next reset that it was used.
        return string.Create(CultureInfo.InvariantCulture, $"SELECT setval({sequence.Id}, {(position - 1) * sequence.Increment})");
    }

    private string GetName(Relation sequence) => $"{database}.{sequence.Name}";

    private List<BatchedStatement> Observe(IEnumerable<Relation> sequences, string lastUsedValue)
    {
        var byId = sequences.ToDictionary(sequence => sequence.Id);
        if (byId.Count == 0)
        {
            return [];
        }

        var query = $"""
            SELECT seqrelid, seqstart, CASE WHEN seqincrement > 0 THEN seqmax ELSE seqmin END, {lastUsedValue}
            FROM pg_sequence WHERE NOT seqcycle AND seqrelid IN ({string.Join(", ", byId.Keys)})
            """;
        return [new BatchedStatement(query, Read)];

        void Read(NpgsqlDataReader row)
        {
            var sequence = byId[row.GetFieldValue<uint>(0)];
            var (start, end) = (row.GetInt64(1), row.GetInt64(2));
            Int128 direction = sequence.Increment;
            var baseline = _baselines[sequence.Id] = stored.FindProgress(sequence) ?? start * direction;
            if (!row.IsDBNull(3))
            {
                counters.Observe(GetName(sequence), baseline, (row.GetInt64(3) * direction) + 1, end * direction);
            }
        }
    }
}
