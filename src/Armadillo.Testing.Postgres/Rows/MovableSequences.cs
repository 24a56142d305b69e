using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Records;
using Npgsql;

namespace Armadillo.Testing.Postgres.Records;

/// <summary>Moves the sequences of a database to the ranges of a sweep. The next reset sets them back.</summary>
internal static class MovableSequences
{
    /// <summary>
    /// Sessions and applications keep blocks of numbers from a sequence with a cache or a larger increment, so those stay. The rows of a
    /// partitioned table are in other tables, so its sequence counts as that of no table.
    /// </summary>
    private static readonly string _query = string.Create(
        CultureInfo.InvariantCulture,
        $"""
        SELECT c.oid, CASE WHEN t.relkind = 'r' THEN t.relname::text END,
            array_remove(ARRAY[c.relname::text, n.nspname || '.' || c.relname, t.relname::text, space.nspname || '.' || t.relname], NULL)
        FROM pg_sequence s JOIN pg_class c ON c.oid = s.seqrelid JOIN pg_namespace n ON n.oid = c.relnamespace
            LEFT JOIN pg_depend d ON d.classid = 'pg_class'::regclass AND d.objid = c.oid AND d.refclassid = 'pg_class'::regclass
                AND d.deptype IN ('a', 'i')
            LEFT JOIN pg_class t ON t.oid = d.refobjid LEFT JOIN pg_namespace space ON space.oid = t.relnamespace
        WHERE s.seqincrement = 1 AND s.seqcache = 1 AND NOT s.seqcycle AND s.seqmax >= {KeyRanges.Maximum} AND c.relpersistence = 'p'
            AND CASE WHEN c.relpersistence = 'p'
                AND has_sequence_privilege(s.seqrelid, 'UPDATE') AND has_sequence_privilege(s.seqrelid, 'SELECT')
                THEN coalesce(pg_sequence_last_value(s.seqrelid), s.seqstart) < {KeyRanges.Minimum} END
        ORDER BY c.oid
        """);

    public static async Task MoveAsync(
        NpgsqlConnection connection, RecordSet records, ResetExclusions exclusions, CancellationToken cancellationToken)
    {
        if (records.KeyRanges is not { } ranges)
        {
            return;
        }

        using var command = new NpgsqlCommand(_query, connection);
        await command.PrepareAsync(cancellationToken).ConfigureAwait(false);
        var sequences = await command.ReadRowsAsync(
            row => (Id: row.GetFieldValue<uint>(0), Table: row.GetValue(1) as string, Names: row.GetFieldValue<string[]>(2)),
            cancellationToken).ConfigureAwait(false);
        var statements = sequences.Where(sequence => sequence.Table is null || records.IsWritten(sequence.Table))
            .Where(sequence => !exclusions.Contains(sequence.Names))
            .Select(sequence => string.Create(CultureInfo.InvariantCulture, $"SELECT setval({sequence.Id}, {ranges.Take()}, false)"))
            .ToList();
        await connection.ExecuteAsync(statements, cancellationToken).ConfigureAwait(false);
    }
}
