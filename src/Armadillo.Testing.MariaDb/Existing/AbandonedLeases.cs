using Armadillo.Testing.MariaDb.Ownership;
using Armadillo.Testing.MariaDb.Sql;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Existing;

/// <summary>Removes what killed test hosts have left on a server.</summary>
internal static class AbandonedLeases
{
    /// <summary>Takes the lock of a lease, which is free only when its connection has ended.</summary>
    public static async Task<bool> TryLockAsync(SqlSession session, string lease, CancellationToken cancellationToken) =>
        await session.QueryAsync($"SELECT get_lock('{lease}', 0)", cancellationToken).ConfigureAwait(false) is [["1"]];

    /// <returns>A note for each object that looks abandoned but stays.</returns>
    public static async Task<List<string>> RemoveAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var notes = new List<string>();
        foreach (var lease in (await FindTracesAsync(session, cancellationToken).ConfigureAwait(false)).Select(traces => traces.Key))
        {
            if (!await TryLockAsync(session, lease, cancellationToken).ConfigureAwait(false))
            {
                continue;
            }

            try
            {
                var record = new LeaseRecord(lease);
                if (await record.IsOriginalAsync(session, cancellationToken).ConfigureAwait(false))
                {
                    notes.AddRange(await record.GiveUpChangedDatabasesAsync(session, cancellationToken).ConfigureAwait(false));
                    notes.AddRange(await record.RemoveAllAsync(session, cancellationToken).ConfigureAwait(false));
                }

                notes.AddRange((await FindTracesAsync(session, cancellationToken).ConfigureAwait(false))[lease]);
            }
            catch (MySqlException e)
            {
                // Somebody uses them, or another administrator owns them. That need not fail this run; the next one tries again.
                notes.Add($"the objects of the ended run {lease} could not be removed: {e.Message}");
            }

            await session.ExecuteAsync($"DO release_lock('{lease}')", cancellationToken).ConfigureAwait(false);
        }

        return [.. notes.Distinct()];
    }

    /// <summary>
    /// Returns a note for each object with the name or the marker of a lease, by lease. Copies have those too, so they prove nothing. They
    /// are all that versions without a record have left.
    /// </summary>
    private static async Task<ILookup<string, string>> FindTracesAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var rows = await session.QueryAsync(
            $"""
            SELECT '{LeaseRecord.Database}', schema_name, schema_name FROM information_schema.schemata;
            SELECT '{LeaseRecord.Database}', routine_schema, routine_name FROM information_schema.routines
                WHERE routine_name LIKE 'armadillo%';
            SELECT '{LeaseRecord.User}', user, user FROM mysql.user WHERE host = '%';
            SELECT '{LeaseRecord.User}', user, db FROM mysql.db WHERE host = '%' AND db LIKE 'armadillo%\_0'
            """,
            cancellationToken).ConfigureAwait(false);
        return rows.Where(row => LeaseName.Find(row[2]) is not null)
            .ToLookup(row => LeaseName.Find(row[2])!, row => LeaseRecord.DescribeDoubt(row[0], row[1]));
    }
}
