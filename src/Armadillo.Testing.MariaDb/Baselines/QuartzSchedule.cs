using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>The jobs and triggers of a running Quartz scheduler. Those of the baseline go on, and the reset deletes all others.</summary>
/// <param name="newRows">For each table, the clause that selects the rows which the baseline lacks.</param>
internal sealed class QuartzSchedule(List<string> newRows)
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

    public static async Task<QuartzSchedule> CaptureAsync(
        SqlSession session, ServerContext server, IReadOnlyList<Table> excluded, CancellationToken cancellationToken)
    {
        var kept = excluded.Select(table => table.Name).Where(name => !server.IsExcludedBySpec(name.Database, name.Name)).ToList();
        var newRows = new List<string>();
        foreach (var (table, key) in _tables)
        {
            foreach (var name in kept.Where(name => name.Name.Equals(table, StringComparison.OrdinalIgnoreCase)))
            {
                var id = $"hex(concat_ws('\\n', {key}))";
                var known = await session.QueryAsync($"SELECT {id} FROM {name.Quoted}", cancellationToken).ConfigureAwait(false);
                newRows.Add($"FROM {name.Quoted} WHERE {id} NOT IN ('{string.Join("', '", known.Select(row => row[0]))}')");
            }
        }

        return new QuartzSchedule(newRows);
    }

    /// <returns>Whether there were any.</returns>
    public async Task<bool> DeleteNewAsync(SqlSession session, CancellationToken cancellationToken)
    {
        // A DELETE locks every row that it reads, and would get in the scheduler's way at each reset.
        var hasNew = newRows.Count > 0 && await session.QueryAsync(Combine("SELECT 1"), cancellationToken).ConfigureAwait(false) is [_, ..];
        if (hasNew)
        {
            await session.ExecuteAsync(Combine("DELETE"), cancellationToken).ConfigureAwait(false);
        }

        return hasNew;
    }

    private string Combine(string verb) => string.Join("; ", newRows.Select(rows => $"{verb} {rows}"));
}
