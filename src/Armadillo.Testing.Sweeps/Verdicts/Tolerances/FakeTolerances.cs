using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Code that commits and then sends a mail cannot send it once the commit seems to have failed, and its caller learns of the failure.
/// A method that has got only some of its different calls has left its work half done, which is a finding.
/// </summary>
internal sealed class UnsentCall() : RowTolerance(SweepTolerances.UnsentCall)
{
    public override Acceptance? Explain(RowDifference difference, Comparison comparison)
    {
        var (row, seen) = (difference.Row, comparison.Seen);
        if (!difference.IsExpected || !row.IsCallToFake || !comparison.IsAfterFailure || seen.Result.Outcomes[0]!.IsSuccess
            || seen.Rows.Any(other => other.Row.Source == row.Source && other.Text != difference.Masked.Text))
        {
            return null;
        }

        return Accept($"the data was stored, but the caller got an error, and {row.Server}.{row.Delivery!.Name} was not called");
    }
}

/// <summary>A fake does not tell what its calls mean, so some differences are neither right nor wrong. Each is a gap.</summary>
internal sealed class UncomparedCall() : RowTolerance(SweepTolerances.UncomparedCall)
{
    public override Acceptance? Explain(RowDifference difference, Comparison comparison)
    {
        var row = difference.Row;
        if (!row.IsCallToFake)
        {
            return null;
        }

        var gaps = comparison.Seen.Result.FakeGaps;
        if (gaps.FirstOrDefault(gap => gap.Service == row.Server && gap.UnreliableMethod == row.Delivery!.Name) is { } background)
        {
            return Accept(background.Text);
        }

        // A check of permissions or a lock rightly precedes a write that fails, and a finally block follows it. A charge looks the same.
        var hasFailure = comparison.IsAfterFailure || comparison.Seen.Result.Outcomes.Any(outcome => outcome is { IsSuccess: false });
        if (!difference.IsExpected && row.Delivery!.IsOutsideOfWrites && hasFailure)
        {
            return Accept($"whether it does harm that {row.Server} is called although the write fails");
        }

        // A refund or an alert answers a failure, so no undisturbed run has it.
        var unusual = comparison.Seen.Rows.Select(other => other.Row).FirstOrDefault(other =>
            other.IsCallToFake && other.Server == row.Server && !comparison.Allowed.OwnRows.Any(usual => usual.Row.Source == other.Source));
        if (unusual is null)
        {
            return null;
        }

        return Accept($"the calls to {row.Server} after a failure or a conflict, because {unusual.Delivery!.Name} may undo or report it");
    }
}
