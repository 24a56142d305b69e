namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>The server has prevented a race, and the application has not dealt with that.</summary>
internal static class ConflictRules
{
    /// <summary>An action has failed at a write that has run into a write of another action.</summary>
    public static Diagnosis? FindFailure(RaceEvidence evidence)
    {
        foreach (var write in ListLastRequests(evidence.Run).Where(write => write.IsWrite && !write.IsLasting))
        {
            if (evidence.GetOutcome(write.Action) is not { IsSuccess: false } outcome || FindRival(evidence, write) is not { } rival)
            {
                continue;
            }

            if (FindCommittedPart(evidence, write) is { } committed)
            {
                // An invariant does not say whether that part is what breaks it.
                return evidence.Wrong.AreKnown ? DescribeCommittedPart(evidence, write, committed) : null;
            }

            // An action that has changed nothing cannot have caused wrong data, and a refusal may be the intended response.
            if (evidence.Wrong.HasData || (outcome.IsRefusal && !evidence.Wrong.HasSurplus))
            {
                continue;
            }

            var trigger = DescribeReply(write);
            return new Diagnosis(BugKind.UnhandledConflict, $"unhandled conflict on {write.Use.Table}", write.Request)
            {
                Outcome = $"{write.Action} got {outcome.Status} when its write {trigger}",
                Explanation = $"The write of {write.Action} ran into that of {evidence.Name(rival.Action)}, and the database "
                    + "stopped it. The application passed that on as an error that it never returns otherwise.",
                IsSql = write.Request.IsSql,
                Cause = SharedCauses.Of(BugKind.UnhandledConflict, trigger, outcome),
            };
        }

        return null;
    }

    /// <summary>An action has gone on, although the server has refused a write that succeeds in a serial order.</summary>
    public static Diagnosis? FindIgnoredConflict(RaceEvidence evidence)
    {
        foreach (var write in evidence.Run.Uses.Where(write => write.IsWrite && (write.HasError || write.HasMatchedNothing)))
        {
            var isRetried = evidence.Run.Uses.Exists(later => later.Action == write.Action && later.Position > write.Position
                && later.IsLasting && later.Use.IsOn(write.Use.Table) && !write.HasError);
            if (isRetried || evidence.GetOutcome(write.Action) is not { HasFailed: false } outcome)
            {
                continue;
            }

            // A refusal is the proper response to a conflict, unless the data is known to be wrong, as with a count of failed logins.
            var mayDoHarm = (outcome.IsSuccess || evidence.Wrong.HasData) && evidence.Wrong.MayInclude(write.Use.Table);
            if (!mayDoHarm || FindRival(evidence, write) is not { } rival || !IsUnexpected(evidence, write, rival))
            {
                continue;
            }

            return new Diagnosis(BugKind.UnhandledConflict, $"unhandled conflict on {write.Use.Table}", write.Request)
            {
                Outcome = evidence.Wrong.Describe(write.Use.Table) ?? $"the write of {write.Action} {DescribeReply(write)}",
                Explanation = $"A write of {evidence.Name(rival.Action)} came first, so that of {write.Action} {DescribeReply(write)}. "
                    + $"{write.Action} did not try again{(outcome.StatusCode is null ? "" : $", and its caller got {outcome.Status}")}.",
                IsSql = write.Request.IsSql,
            };
        }

        return null;
    }

    /// <summary>A mapper rolls a batch back if one of its statements has matched no row.</summary>
    private static string DescribeReply(TracedUse write)
    {
        if (write.HasError)
        {
            return $"failed with {write.Reply}";
        }

        return write.HasMatchedNothing ? "matched no row" : "was rolled back";
    }

    /// <summary>
    /// A write that matches nothing after another action in a serial order too is the application's own check, unless a read has
    /// promised the row.
    /// </summary>
    private static bool IsUnexpected(RaceEvidence evidence, TracedUse write, TracedUse rival)
    {
        if (write.HasError)
        {
            return !evidence.Run.Uses.Exists(retry => retry.Action == write.Action && retry.Position > write.Position
                && retry.IsLasting && retry.Request.IsCopyOf(write.Request));
        }

        var hasStaleRead = evidence.Run.ListStaleWrites().Any(stale => stale.Write == write && stale.Missed.MayMeet(write));
        return hasStaleRead && (!evidence.IsSkippedAfter(write, rival.Action) || (evidence.Wrong.HasSurplus && !evidence.Wrong.HasData));
    }

    /// <summary>Returns the uses of the last request in which each action has written.</summary>
    private static IEnumerable<TracedUse> ListLastRequests(RunTrace run) =>
        run.Uses.Where(use => use.IsWrite).GroupBy(use => use.Action)
            .SelectMany(writes => writes.Any(write => write.HasError)
                ? writes.Where(write => write.HasError)
                : writes.Where(write => write.Position == writes.Last().Position));

    /// <summary>A foreign key lets a write to another table cause an error.</summary>
    private static TracedUse? FindRival(RaceEvidence evidence, TracedUse write)
    {
        var earlier = evidence.Run.Uses.FindAll(other =>
            other.IsWrite && other.Action != write.Action && other.Server == write.Server && other.Position < write.Position);
        return earlier.FindLast(other => other.MayMeet(write)) ?? (write.HasError ? earlier.LastOrDefault() : null);
    }

    private static TracedUse? FindCommittedPart(RaceEvidence evidence, TracedUse write) => evidence.Run.Uses.Find(earlier =>
        earlier.Action == write.Action && earlier.IsLasting && earlier.CommitPosition < write.Position
            && (evidence.Wrong.HasData || !evidence.Wrong.AreKnown) && evidence.Wrong.MayInclude(earlier.Use.Table));

    private static Diagnosis DescribeCommittedPart(RaceEvidence evidence, TracedUse write, TracedUse committed)
    {
        var tables = string.Join(" and ", new[] { committed.Use.Table, write.Use.Table }.Distinct());
        return new Diagnosis(BugKind.SeparateWrites, $"writes to {tables} without one transaction", write.Request)
        {
            Outcome = evidence.Wrong.Describe(committed.Use.Table)!,
            Explanation = $"{write.Action} had committed {Diagnosis.Mention(committed.Request)} "
                + $"when a conflict made {Diagnosis.Mention(write.Request)} fail.",
            IsSql = write.Request.IsSql && committed.Server == write.Server,
            Fix = SeparateWriteFixes.Choose(committed.Request, write.Request, writes: []),
        };
    }
}
