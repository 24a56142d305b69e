namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Checks that a sweep without a finding was about the requests that it stands for, and decides which of its gaps count.</summary>
internal static class PassEvidence
{
    private const string TooManyRequests = "429";

    /// <param name="sweep">A sweep that has passed.</param>
    /// <param name="requests">Its requests.</param>
    /// <param name="before">An undisturbed copy of the first of them before the sweep.</param>
    /// <param name="after">One after it.</param>
    /// <returns>The sweep with all gaps that concern the requests.</returns>
    public static RouteSweep Check(RouteSweep sweep, IReadOnlyList<ExaminedRequest> requests, CopyRun before, CopyRun after)
    {
        var summary = sweep.Summary!;
        var effects = requests.SelectMany(request => request.ListRepeatedEffects()).ToList();
        List<SweepGap> gaps = [.. summary.Gaps.Where(gap => Concerns(gap, requests))];
        foreach (var effect in effects.Where(effect => !summary.RegularEffects.Contains(effect.Shape)))
        {
            gaps.Add(new SweepGap(GapKind.Copy, $"only some of its copies were seen to send {effect.Name}"));
        }

        // A copy that is turned away changes nothing, so all runs pass once the copies have used something up.
        if (after.Status != before.Status)
        {
            gaps.Add(new SweepGap(GapKind.Copy, $"its copy got {before.Status} before the sweep, and {after.Status} after it"));
        }
        else if (before.HasWritten && !after.HasWritten)
        {
            gaps.Add(new SweepGap(GapKind.Copy, "its copy no longer writes after the sweep"));
        }
        else if (sweep.WasThrottled && !requests.Any(request => request.Copies.Any(copy => copy.Status == TooManyRequests)))
        {
            gaps.Add(new SweepGap(GapKind.Copy, $"some of its copies got {TooManyRequests}"));
        }

        return sweep with { Gaps = gaps };
    }

    /// <summary>Work that comes and goes beside the requests is not theirs. Their own effects are checked one by one.</summary>
    private static bool Concerns(SweepGap gap, IReadOnlyList<ExaminedRequest> requests)
    {
        if (gap.Kind != GapKind.IrregularWork)
        {
            return true;
        }

        var statements = requests.SelectMany(request => request.Request.Original.Statements);
        return gap.Table is { } table && statements.Any(statement => MayWrite(statement, table));
    }

    /// <summary>The table of a message or a call has the name of its server.</summary>
    private static bool MayWrite(LoggedRequest statement, string table)
    {
        var request = statement.Request;
        if (request.IsOutgoing && !request.IsUnreadable)
        {
            return request.Pattern.Server == table;
        }

        return request.Footprint is { IsComplete: true } footprint
            ? footprint.Writes.Contains(table, StringComparer.OrdinalIgnoreCase)
            : request.Kind == Protocols.RequestKind.Write;
    }
}
