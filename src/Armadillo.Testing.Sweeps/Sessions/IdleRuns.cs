using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// Makes runs without any action, to see which rows the idle system changes. Its requests do not tell that: a poll may write no row.
/// </summary>
/// <param name="session">The sweep.</param>
/// <param name="verdict">Gets the rows.</param>
internal sealed class IdleRuns(SweepSession session, DerivedVerdict verdict)
{
    /// <summary>A heartbeat that fell into the time in which the housekeeping was learned may miss one further period.</summary>
    private const int MaxPeriods = 2;

    private readonly HashSet<string> _observedTables = [];

    /// <summary>Makes such a run, if some rows are in a table that the housekeeping may write and that no such run has read.</summary>
    /// <returns>Whether it has made one.</returns>
    public async Task<bool> ObserveAsync(IEnumerable<ResultRow> rows)
    {
        var tables = rows.Select(GetTable).Intersect(session.Housekeeping.ListWrittenTables()).Except(_observedTables).ToList();
        if (tables.Count == 0)
        {
            return false;
        }

        _observedTables.UnionWith(tables);
        session.Host.ShowProgress(session.Name, "an undisturbed run without any action");
        await session.PrepareAsync().ConfigureAwait(false);
        for (var period = 0; period < MaxPeriods && tables.Except(verdict.IdleRows.Select(GetTable)).Any(); period++)
        {
            await Task.Delay(session.Host.Timing.Learning, TimeProvider.System, session.Host.CancellationToken).ConfigureAwait(false);
            await verdict.AddIdleRunAsync(session.Observe()).ConfigureAwait(false);
        }

        return true;
    }

    private static string GetTable(ResultRow row) => row.Table.Name.ToLowerInvariant();
}
