using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>Notices writes by the ID that a transaction gets at its first one, and the later ones by the growth of the log.</summary>
/// <param name="client">The client of the primary.</param>
/// <param name="hasUnloggedTables">Whether an open transaction can write without a trace in the log.</param>
internal sealed class WriteCounter(SuperuserClient client, bool hasUnloggedTables = false)
{
    /// <summary>A plain commit record with the header of a new page. A written row and its commit need more.</summary>
    private const int CommitBytes = 72;

    /// <summary><c>age</c> counts up to the next transaction ID without using it. <c>ALTER SYSTEM</c> only writes a file.</summary>
    private const string Query = """
        SELECT age('3'::xid), (pg_current_wal_insert_lsn() - '0/0')::bigint, age(pg_snapshot_xmin(pg_current_snapshot())::xid) > 0,
            concat(sha256(pg_read_binary_file('postgresql.auto.conf', 0, 1000000, true)))
        """;

    private Reading? _last;
    private long _count;

    public async Task<long?> ReadAsync(CancellationToken cancellationToken)
    {
        var rows = await client
            .QueryAsync(Query, row => new Reading(row.GetInt32(0), row.GetInt64(1), row.GetBoolean(2), row.GetString(3)), cancellationToken)
            .ConfigureAwait(false);
        if (_last is not null && HasWritten(_last, rows[0]))
        {
            _count++;
        }

        _last = rows[0];
        return _count;
    }

    private bool HasWritten(Reading before, Reading after)
    {
        if (after.TransactionCount != before.TransactionCount || after.SettingsHash != before.SettingsHash)
        {
            return true;
        }

        var allowedGrowth = after.HasOpenWriter ? 0 : CommitBytes;
        return before.HasOpenWriter && (hasUnloggedTables || after.LogPosition - before.LogPosition > allowedGrowth);
    }

    private sealed record Reading(int TransactionCount, long LogPosition, bool HasOpenWriter, string SettingsHash);
}
