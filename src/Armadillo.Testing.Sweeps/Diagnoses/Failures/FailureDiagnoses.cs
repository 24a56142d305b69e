using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>Finds the kind of bug in a run with a crash or a lost response, by the effects that it lacks or has twice.</summary>
internal static class FailureDiagnoses
{
    /// <returns>Null when the run fits no kind.</returns>
    public static Diagnosis? Find(FailureEvidence evidence)
    {
        if (evidence.Usual.Any(effect => effect.Request.IsUnreadable))
        {
            return null;
        }

        if (evidence.Done.Count == 0)
        {
            return FindSwallowedError(evidence);
        }

        if (evidence.Finding is { Level: not SweepFindings.WrongData })
        {
            return FindErrorAfterCommit(evidence);
        }

        if (evidence.Missing.Count > 0)
        {
            return FindStaleCache(evidence) ?? FindUnfinishedJob(evidence) ?? FindSeparateWrites(evidence)
                ?? FindSwallowedError(evidence);
        }

        return FindRepeatedWrite(evidence) ?? (evidence.Finding is null ? FindErrorAfterCommit(evidence) : null);
    }

    /// <summary>The caller does not wait for background work, so a success promises only the effects of the request itself.</summary>
    private static Diagnosis? FindSwallowedError(FailureEvidence evidence)
    {
        // With an invariant, the test's own action may catch the error on purpose, so only a status tells of a success.
        var isWrong = evidence.Finding is { } finding ? finding.Level == SweepFindings.WrongData : evidence.Outcome.StatusCode is not null;
        var failed = evidence.Requests.Find(logged => logged.Fate != RequestFate.Completed)?.Request;
        var missing = evidence.Missing.Find(effect => !effect.IsInBackground)?.Request;
        if (!isWrong || !evidence.Outcome.IsSuccess || failed is null || missing is null)
        {
            return null;
        }

        return new Diagnosis(BugKind.SwallowedError, "swallowed error", failed)
        {
            Outcome = $"the caller got {evidence.Outcome.Status}, although {missing.Pattern.Name} has not happened",
            Explanation = $"The connection broke at {Diagnosis.Mention(failed)}. The work was lost, but the caller was told of a success.",
            IsSql = failed.IsSql,
        };
    }

    private static Diagnosis? FindErrorAfterCommit(FailureEvidence evidence)
    {
        if (evidence.Missing.Count > 0 || !evidence.Outcome.IsRefusal || evidence.Finding is { Judgement.Nearest.Order.Length: 0 })
        {
            return null;
        }

        var commit = (evidence.EffectsBeforeFailure.LastOrDefault() ?? evidence.Effects[^1]).Request;
        var diagnosis = new Diagnosis(BugKind.ErrorAfterCommit, "error after the commit", commit)
        {
            Outcome = $"the caller got {evidence.Outcome.Status}, although {commit.Pattern.Name} has happened",
            Explanation = "The server had committed the write, and only its response was lost. The caller was told that it was refused.",
            IsSql = commit.IsSql,
            Cause = SharedCauses.Of(BugKind.ErrorAfterCommit, "", evidence.Outcome),
        };
        if (evidence.Finding?.Seen.HasRetried() != true)
        {
            return diagnosis;
        }

        return diagnosis with { Explanation = $"{diagnosis.Explanation} A retry had met the first attempt's own write.", Cause = null };
    }

    private static Diagnosis? FindRepeatedWrite(FailureEvidence evidence)
    {
        var wrong = new WrongRows(evidence.Finding?.Judgement.ToComplete);
        var unconfirmed = evidence.EffectsBeforeFailure.Where(effect => effect.Fate != RequestFate.Completed)
            .Select(effect => FailureEvidence.GetName(effect.Request)).ToHashSet();
        var repeated = evidence.Effects.Skip(evidence.EffectsBeforeFailure.Count).Select(effect => effect.Request)
            .Where(request => IsRepetition(evidence, request))
            .Where(request => request.Route == RequestRoute.Service || FailureEvidence.ListTables(request).Exists(wrong.MayInclude))
            .MinBy(request => (!unconfirmed.Contains(FailureEvidence.GetName(request)), !request.HasResponse));
        if (repeated is null || (wrong.HasData && !wrong.HasSurplus))
        {
            return null;
        }

        var tables = FailureEvidence.ListTables(repeated);
        var table = tables.Find(wrong.MayInclude) ?? tables[0];
        return new Diagnosis(BugKind.RepeatedWrite, $"write to {table} that a retry repeats", repeated)
        {
            Outcome = wrong.Describe(table) ?? $"{repeated.Pattern.Name} happened twice",
            Explanation = "The first attempt had taken effect, but its sender did not learn that. The second attempt took effect too.",
            IsSql = repeated.IsSql,
        };
    }

    /// <summary>In a loop, only the same values show that an effect is the same one. An acknowledgement is no write.</summary>
    private static bool IsRepetition(FailureEvidence evidence, WireRequest request)
    {
        var name = FailureEvidence.GetName(request);
        var usualCount = evidence.Usual.Count(effect => FailureEvidence.GetName(effect.Request) == name);
        var isSurplus = evidence.Effects.Count(effect => FailureEvidence.GetName(effect.Request) == name) > usualCount;
        return isSurplus && (request.HasResponse || request.Content is not null) && evidence.EffectsBeforeFailure.Exists(first =>
            FailureEvidence.GetName(first.Request) == name && (usualCount == 1 || first.Request.IsCopyOf(request)));
    }

    /// <summary>Returns what a command of a key-value store does to its keys; null unless they are all in one group.</summary>
    private static TableAccess? FindKeyAccess(WireRequest request)
    {
        var groups = TableAccesses.List(request).DistinctBy(access => access.Table).ToList();
        return request.Footprint is { DependsOnSchema: false } && groups is [var only] ? only : null;
    }

    /// <summary>A lock or a one-time token is read or set before it is deleted, so its server takes part before the failure.</summary>
    private static Diagnosis? FindStaleCache(FailureEvidence evidence)
    {
        var wrong = new WrongRows(evidence.Finding?.Judgement.ToComplete);
        var change = evidence.Effects[^1].Request;
        if (!evidence.Missing.TrueForAll(effect => IsInvalidation(effect.Request)))
        {
            return null;
        }

        var invalidation = evidence.Missing[0].Request;
        var tables = string.Join(" and ", FailureEvidence.ListTables(change));
        return new Diagnosis(BugKind.StaleCache, $"stale cache of {tables}", change)
        {
            Outcome = $"{change.Pattern.Name} happened without {invalidation.Pattern.Name}",
            Explanation = "The failure came between the change and the eviction or refresh of its key, so the key keeps the old value.",
            IsSql = change.IsSql,
        };

        bool IsInvalidation(WireRequest request)
        {
            if (FindKeyAccess(request) is not { } use)
            {
                return false;
            }

            var wasUsed = evidence.Requests.Exists(logged => logged.HasArrived && logged.Request.Pattern.Server == request.Pattern.Server
                && logged.Request.Footprint?.Reads.Contains(use.Table) != false);
            return !wasUsed && (use.Kind == TableAccessKind.Delete || wrong.IsWrong(use.Table, TableAccess.ValueColumn));
        }
    }

    /// <summary>A job commits its claim on purpose, so that others see it. One transaction around the job would hide the claim.</summary>
    private static Diagnosis? FindUnfinishedJob(FailureEvidence evidence)
    {
        var wrong = new WrongRows(evidence.Finding?.Judgement.ToComplete);
        var diagnoses =
            from claim in ListUpdatesOfJobs(evidence.Done)
            from end in ListUpdatesOfJobs(evidence.Missing)
            where claim.Request.Pattern.Server == end.Request.Pattern.Server && !claim.Use.HasOtherRowsThan(end.Use)
            where wrong.MayInclude(claim.Use.Table)
            from column in claim.Use.Values.Keys.Where(end.Use.Values.ContainsKey)
            where claim.Use.Values[column] != end.Use.Values[column]
            select new Diagnosis(BugKind.UnfinishedJob, $"unfinished job in {claim.Use.Table}", claim.Request)
            {
                Outcome = wrong.Describe(claim.Use.Table, column) ?? $"{claim.Use.Table}.{column} never gets its final value",
                Explanation = $"A background job set {column} with {Diagnosis.Mention(claim.Request)}. The failure came before "
                    + $"{Diagnosis.Mention(end.Request)}, and nothing finished the job afterwards.",
                IsSql = claim.Request.IsSql,
                Partner = end.Request,
            };
        return diagnoses.FirstOrDefault();

        static IEnumerable<(WireRequest Request, TableAccess Use)> ListUpdatesOfJobs(List<UsualEffect> effects) =>
            from effect in effects
            where effect.IsInBackground
            from use in TableAccesses.List(effect.Request)
            where use.Kind == TableAccessKind.Update
            select (effect.Request, use);
    }

    /// <summary>
    /// The work that a request leaves to the background is meant to be separate from it, and so is that of a job from its claim. A
    /// consumer's server is not that of its queue. What is missing there has another cause.
    /// </summary>
    private static Diagnosis? FindSeparateWrites(FailureEvidence evidence)
    {
        var (done, missing) = (evidence.Done[^1], evidence.Missing[0]);
        var hasOneServer = done.Request.Pattern.Server == missing.Request.Pattern.Server;
        var areOneJob = done is { IsInBackground: true, IsPoll: false, Request.IsOutgoing: false } && missing.IsInBackground
            && hasOneServer;
        if (!areOneJob && (done.IsInBackground || missing.IsInBackground))
        {
            return null;
        }

        // Each point of the action has the same title, whichever writes it separates.
        var writes = evidence.Usual.Where(effect => effect.IsInBackground == areOneJob).Select(effect => effect.Request).ToList();
        var tables = writes.SelectMany(FailureEvidence.ListTables).Distinct().ToList();
        var subject = tables.Count > 3 ? $"{tables[0]} and {tables.Count - 1} others" : string.Join(" and ", tables);
        var wrong = new WrongRows(evidence.Finding?.Judgement.ToComplete);
        var step = evidence.Effects.FindLast(effect => FailureEvidence.GetName(effect.Request) == FailureEvidence.GetName(done.Request))!;
        var mayBeCache = !hasOneServer && FindKeyAccess(missing.Request) is { Kind: TableAccessKind.Overwrite or TableAccessKind.Delete };
        var further = evidence.Done.Exists(effect => effect.Request.Pattern.Name == missing.Request.Pattern.Name) ? "a further " : "";
        var isSwallowed = hasOneServer && evidence.Requests[^1].Fate != RequestFate.Completed && FindSwallowedError(evidence) is not null;
        return new Diagnosis(BugKind.SeparateWrites, $"writes to {subject} without one transaction", step.Request)
        {
            Outcome = wrong.Describe(FailureEvidence.ListTables(missing.Request)[0])
                ?? $"{further}{missing.Request.Pattern.Name} is missing",
            Explanation = $"The failure came between {Diagnosis.Mention(step.Request)} and {further}{Diagnosis.Mention(missing.Request)}."
                + (mayBeCache ? $" If that key is a cache, see {BugKind.Page}#{BugKind.StaleCache.Section} instead." : "")
                + (isSwallowed ? $" It is also a swallowed error; see {BugKind.Page}#{BugKind.SwallowedError.Section}." : ""),
            IsSql = hasOneServer && done.Request.IsSql,
            Fix = SeparateWriteFixes.Choose(done.Request, missing.Request, writes, mayBeCache),
            Partner = missing.Request,
        };
    }
}
