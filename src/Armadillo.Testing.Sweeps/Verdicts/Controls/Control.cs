namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>The result of an undisturbed run, after one of its actions.</summary>
/// <param name="Order">The letters of the actions that have run; empty for none.</param>
/// <param name="Result">The result.</param>
internal sealed record Control(string Order, RunResult Result)
{
    /// <summary>Whether the application was restarted before the result was read.</summary>
    public bool HasRestart { get; init; }

    /// <summary>The result of the same run before its last action; null for the first.</summary>
    public RunResult? Previous { get; init; }

    /// <summary>Whether the result before its last action was read, which a scheduled run does not do.</summary>
    public bool KnowsLastAction { get; init; } = true;

    /// <summary>The requests of the last action.</summary>
    public IEnumerable<LoggedRequest> LastRequests
    {
        get
        {
            var earlier = Previous?.Requests.Select(logged => logged.Request.Id).ToHashSet() ?? [];
            return Result.Requests.Where(logged => !earlier.Contains(logged.Request.Id));
        }
    }

    /// <summary>Returns the rows in which the last action has changed the result.</summary>
    public IEnumerable<ResultRow> ListLastChanges()
    {
        var earlier = Previous?.Rows ?? [];
        var changed = Multisets.FindUnequal([earlier.Select(GetText), Result.Rows.Select(GetText)]);
        return Result.Rows.Concat(earlier).Where(row => changed.Contains(GetText(row)));

        static string GetText(ResultRow row) => $"{row.Kind} {row.Source}\n{string.Join('\n', row.Fields)}";
    }
}
