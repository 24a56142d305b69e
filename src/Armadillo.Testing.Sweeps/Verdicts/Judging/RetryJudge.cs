using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Decides whether the caller of an action with wrong data would repeat it, and whether that puts the data right.</summary>
/// <param name="finding">What is wrong after the failure.</param>
/// <param name="allowed">What the controls show.</param>
internal sealed class RetryJudge(FindingException finding, AllowedResults allowed)
{
    /// <summary>The values, with their <c>table.column</c>, by which the application has recorded that it did not finish.</summary>
    private readonly HashSet<(string Column, string Value)> _failureMarks = FindFailureMarks(finding.Seen, allowed);

    /// <summary>Whether the caller can know of the failure.</summary>
    public bool IsExpected => finding.Level == SweepFindings.WrongData && (finding.Seen.Outcomes[0]!.HasFailed || _failureMarks.Count > 0);

    /// <summary>The data must be that of one undisturbed run. Only new rows may remain that the application has marked as failed.</summary>
    /// <param name="judgement">The judgement of the repeated run, which does not allow that nothing has happened.</param>
    /// <param name="repeated">Its result.</param>
    public bool Completes(Judgement judgement, RunResult repeated)
    {
        if (!IsExpected || !repeated.Outcomes[0]!.IsSuccess)
        {
            return false;
        }

        return judgement.Level < SweepFindings.WrongData || (judgement.Differences.Count > 0 && judgement.Differences.TrueForAll(IsMarked));
    }

    /// <summary>
    /// A mark is a value that an update sets after the failure, and that no undisturbed run writes. In a run with all the usual writes,
    /// such a value is rather a wrong result.
    /// </summary>
    private static HashSet<(string Column, string Value)> FindFailureMarks(RunResult seen, AllowedResults allowed)
    {
        var usual = allowed.Controls.Select(control => control.Result).ToList();
        var done = seen.Effects.Select(effect => effect.Shape).ToList();
        if (!usual.TrueForAll(control => control.Effects.Any(effect => !done.Contains(effect.Shape))
            || control.Effects.Count() > done.Count))
        {
            return [];
        }

        // A caller that was told of success looks at the data again only if the work goes on after the response.
        var told = seen.Outcomes[0]!;
        var afterFailure = seen.Requests.SkipWhile(logged => logged.Fate == RequestFate.Completed).Skip(1)
            .Where(logged => told.HasFailed || told.Status == "202" || logged.Timestamp > told.EndTimestamp);
        return [.. ListUpdates(afterFailure).Except(ListUpdates(usual.SelectMany(control => control.Requests)))];
    }

    private static IEnumerable<(string Column, string Value)> ListUpdates(IEnumerable<LoggedRequest> requests) =>
        from access in requests.SelectMany(logged => logged.Request.Statements).SelectMany(statement => statement.Tables)
        where access.Kind == TableAccessKind.Update
        from value in access.Values
        select Describe(access.Table, value.Key, value.Value);

    private static (string Column, string Value) Describe(string table, string column, string? value) =>
        ($"{table}.{column}".ToLowerInvariant(), value?.Trim('\'') ?? "");

    /// <summary>A time or an id is new in each run, and so marks nothing.</summary>
    private bool IsMarked(RowDifference difference) => difference is { IsExpected: false, Row: { Kind: RowKind.Added, Counterpart: null } }
        && difference.Masked.Cells.Any(cell =>
            cell.Masks.Count == 0 && _failureMarks.Contains(Describe(difference.Row.Table.Name, cell.Name, cell.Field.Value)));
}
