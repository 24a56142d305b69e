using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>The jobs and triggers of a running Quartz scheduler. Those of the baseline go on, and the reset deletes all others.</summary>
internal static class QuartzSchedule
{
    private const string TriggerKey = "sched_name, trigger_group, trigger_name";

    /// <summary>Each table comes before those that it refers to.</summary>
    private static readonly (string Table, string Key)[] _tables =
    [
        ("qrtz_simple_triggers", TriggerKey),
        ("qrtz_simprop_triggers", TriggerKey),
        ("qrtz_cron_triggers", TriggerKey),
        ("qrtz_blob_triggers", TriggerKey),
        ("qrtz_triggers", TriggerKey),
        ("qrtz_job_details", "sched_name, job_group, job_name"),
        ("qrtz_paused_trigger_grps", "sched_name, trigger_group"),
        ("qrtz_calendars", "sched_name, calendar_name"),
    ];

    /// <summary>Returns the statements that delete what is scheduled from now on.</summary>
    /// <param name="connection">The database.</param>
    /// <param name="relations">Its relations.</param>
    /// <param name="ofSpec">The tables that the user wants left alone.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public static async Task<List<string>> CaptureAsync(
        NpgsqlConnection connection, List<Relation> relations, ResetExclusions ofSpec, CancellationToken cancellationToken)
    {
        var kept = relations.FindAll(relation => relation.Kind == RelationKind.Excluded && !ofSpec.Contains([.. relation.ExclusionNames]));
        var deletions = new List<string>();
        foreach (var (table, key) in _tables)
        {
            foreach (var relation in kept.Where(relation => relation.Name.EndsWith($".{table}", StringComparison.Ordinal)))
            {
                var query = $"SELECT quote_literal(coalesce(array_agg(ROW({key})::text), '{{}}')) FROM {relation.Name}";
                var known = await connection.QueryAsync(query, row => row.GetString(0), cancellationToken).ConfigureAwait(false);
                deletions.Add($"DELETE FROM {relation.Name} WHERE ROW({key})::text <> ALL ({known[0]}::text[])");
            }
        }

        return deletions;
    }
}
