using System.Globalization;
using Armadillo.Testing.Chaos.Histories;
using Armadillo.Testing.Chaos.Nemeses;
using Armadillo.Testing.Chaos.Reports;
using Armadillo.Testing.Chaos.Workloads;

namespace Armadillo.Testing.Chaos.Runs;

/// <summary>What has happened in a run, apart from its operations.</summary>
internal sealed class RunLog
{
    /// <summary>The faults, whose effects are not judged yet. One that could not be healed has none.</summary>
    public List<(ChaosFault Fault, StageEffect[] Effects)> Faults { get; } = [];

    public IReadOnlyList<ChaosClient> Clients { get; set; } = [];

    /// <summary>Whether operations have succeeded at the start.</summary>
    public bool HasWorked { get; set; }

    /// <summary>When the system had recovered from each fault, or else when the fault was healed, by its number.</summary>
    public Dictionary<int, TimeSpan> Recoveries { get; } = [];

    /// <summary>Sentences that say who took part in the last reads.</summary>
    public List<string> Coverage { get; } = [];

    /// <summary>The exception that has ended the run early.</summary>
    public Exception? Failure { get; set; }

    /// <summary>When the clients were stopped, and the last reads began.</summary>
    public TimeSpan End { get; set; } = TimeSpan.MaxValue;
}

/// <summary>A run with its verdict.</summary>
/// <param name="Schedule">Its schedule.</param>
/// <param name="Report">Its report, without files.</param>
/// <param name="Recoveries">When the system had recovered from each fault.</param>
/// <param name="Cause">The crash that has ended it.</param>
internal sealed record RunResult(Schedule Schedule, ChaosReport Report, IReadOnlyDictionary<int, TimeSpan> Recoveries, Exception? Cause);

/// <summary>Gives a run its verdict. It passes only when it has shown something.</summary>
internal static class RunJudge
{
    private const int MaxSummaryLength = 6000;

    /// <summary>Fewer attempts may all have met a fault.</summary>
    private const int MinAttemptsOfIdleClient = 3;

    public static RunResult Judge(
        Schedule schedule,
        WorkloadRun workload,
        List<CheckResult> checks,
        RunLog log,
        ChaosOptions options,
        Func<string, string> hideSecrets)
    {
        var records = workload.GetRecords().ToList();
        var (faults, idle) = JudgeFaults(log, records);
        var check = checks.Find(result => result.Verdict == Verdict.Violated)
            ?? checks.Find(result => result.Verdict == Verdict.Unknown)
            ?? CheckResult.Valid(string.Join(' ', checks.Select(result => result.Summary)));
        var firstFault = faults.Count > 0 ? faults[0].Start : (TimeSpan?)null;
        var (verdict, summary) = log.Failure switch
        {
            _ when check.Verdict == Verdict.Violated => (ChaosVerdict.Violated, Abridge(hideSecrets(check.Summary))),
            InstanceCrashedException crash => (ChaosVerdict.Crashed, crash.Report.Summary),
            SlowReadException slow => (ChaosVerdict.Inconclusive, slow.Message),
            { } timeout => (HasStalled(schedule, log) ? ChaosVerdict.NoProgress : ChaosVerdict.Inconclusive, timeout.Message),
            _ when schedule.Faults.Count > 0 && !faults.Exists(fault => fault.TookEffect) =>
                (ChaosVerdict.Inconclusive, $"No fault took effect. {idle.FirstOrDefault()?.Effect.Explanation}"),
            _ when idle.Find(stage => stage.IsRequired) is { } stage => (ChaosVerdict.Inconclusive, DescribeIdleNemesis(stage)),
            _ when FindLackOfSuccess(records, firstFault, log.End, options) is { } lack => (ChaosVerdict.Inconclusive, lack),
            _ => (check.Verdict == Verdict.Valid ? ChaosVerdict.Passed : ChaosVerdict.Inconclusive, check.Summary),
        };
        List<string> remarks = [];
        if (verdict == ChaosVerdict.Passed)
        {
            remarks.AddRange(DescribeIdleClients(records.FindAll(record => record.Start < log.End), log.Clients.Count));
            remarks.AddRange(log.Coverage);
        }
        else if (verdict == ChaosVerdict.Violated && log.Failure is { } early)
        {
            remarks.Add($"The run also ended early. {(early as InstanceCrashedException)?.Report.Summary ?? early.Message}");
        }

        var errors = records.Select(record => record.Error).OfType<string>().CountBy(error => error)
            .OrderByDescending(error => error.Value);
        var report = new ChaosReport
        {
            Verdict = verdict,
            Summary = hideSecrets(summary),
            Seed = schedule.Seed,
            Replay = schedule.Replay,
            Faults = faults,
            SucceededCount = records.Count(record => record.Outcome == OperationOutcome.Succeeded),
            FailedCount = records.Count(record => record.Outcome == OperationOutcome.Failed),
            UnknownCount = records.Count(record => record.Outcome == OperationOutcome.Unknown),
            EvidenceOperations = check.SummarizeEvidence(hideSecrets),
            CommonError = errors.Select(error => ValueText.Shorten(hideSecrets(error.Key))).FirstOrDefault(),
            Remarks = remarks.ConvertAll(remark => hideSecrets(remark)),
            Recording = new RunRecording(
                workload.UntypedHistory,
                index => workload.Summarize(index, hideSecrets),
                stream => workload.WriteJsonLines(stream, hideSecrets),
                check.Evidence,
                check.Affected,
                [.. log.Clients.Select(client => client.Server is null ? null : hideSecrets(client.Server))]),
        };
        return new RunResult(schedule, report, log.Recoveries, log.Failure as InstanceCrashedException);
    }

    /// <summary>A first fault that could not be applied shows nothing about the system.</summary>
    private static bool HasStalled(Schedule schedule, RunLog log) => log.Faults.Count > 0 || (log.HasWorked && schedule.Faults.Count == 0);

    /// <summary>Names the clients that have contributed nothing, or nothing of one kind.</summary>
    private static IEnumerable<string> DescribeIdleClients(List<OperationRecord> records, int clientCount)
    {
        var active = records.Where(record => record.Outcome == OperationOutcome.Succeeded).Select(record => record.Client).ToHashSet();
        if (active.Count < clientCount)
        {
            var idle = Enumerable.Range(0, clientCount).Except(active);
            yield return $"No operation of {ValueText.Clients(idle)} succeeded before the last reads.";
        }

        var refused = records.Where(record => active.Contains(record.Client)).GroupBy(record => (record.Kind, record.Client))
            .Where(attempts => attempts.Count() >= MinAttemptsOfIdleClient)
            .Where(attempts => attempts.All(record => record.Outcome != OperationOutcome.Succeeded))
            .GroupBy(attempts => attempts.Key.Kind, attempts => attempts.Key.Client);
        foreach (var clients in refused)
        {
            yield return $"No {clients.Key} of {ValueText.Clients(clients)} succeeded before the last reads.";
        }
    }

    /// <returns>The faults with their effects, and what each nemesis that never had one says about that.</returns>
    private static (List<ChaosFault> Faults, List<StageEffect> Idle) JudgeFaults(RunLog log, List<OperationRecord> records)
    {
        var stages = (
            from entry in log.Faults
            from stage in entry.Effects
            select (entry.Fault, Stage: stage, TookEffect: stage.Effect.HasOccurred ?? WasNoticed(entry.Fault, records))).ToList();
        var effectiveFaults = stages.Where(entry => entry.TookEffect).Select(entry => entry.Fault).ToHashSet();
        var effectiveNemeses = stages.Where(entry => entry.TookEffect).Select(entry => entry.Stage.Nemesis).ToHashSet();
        return (
            log.Faults.ConvertAll(entry => entry.Fault with { TookEffect = effectiveFaults.Contains(entry.Fault) }),
            [.. stages.Select(entry => entry.Stage).Where(stage => !effectiveNemeses.Contains(stage.Nemesis))]);
    }

    /// <summary>Values may be large. The history has them in full.</summary>
    private static string Abridge(string summary) =>
        summary.Length > MaxSummaryLength ? $"{summary[..(MaxSummaryLength / 2)]} ... {summary[^(MaxSummaryLength / 2)..]}" : summary;

    /// <summary>Where a server does not tell whether a fault has had an effect, a client that has noticed one does.</summary>
    private static bool WasNoticed(ChaosFault fault, List<OperationRecord> records) =>
        records.Exists(record => record.Outcome != OperationOutcome.Succeeded && record.Start <= fault.End && record.End >= fault.Start);

    private static string DescribeIdleNemesis(StageEffect stage) => $"The {stage.Nemesis} never took effect. {stage.Effect.Explanation} "
        + $"If that may happen, call {nameof(Nemesis.AllowNoEffect)} on the nemesis.";

    /// <summary>Operations before the first fault show nothing about the faults.</summary>
    private static string? FindLackOfSuccess(List<OperationRecord> records, TimeSpan? firstFault, TimeSpan end, ChaosOptions options)
    {
        var (start, period) = firstFault is { } time ? (time, " since the first fault") : (TimeSpan.Zero, "");
        var kinds = records.Where(record => record.End >= start && record.Start < end).GroupBy(record => record.Kind)
            .Select(kind =>
                (Name: kind.Key, Count: kind.Count(), Successes: kind.Count(record => record.Outcome == OperationOutcome.Succeeded)))
            .ToList();
        var successes = kinds.Sum(kind => kind.Successes);
        if (kinds.Find(kind => kind.Successes == 0 || kind.Successes < options.MinSuccessShare * kind.Count) is { Name: not null } rare)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"Hardly any {rare.Name} has succeeded{period}: {rare.Successes:N0} of {rare.Count:N0}.");
        }

        return successes >= options.MinSuccesses ? null : string.Create(
            CultureInfo.InvariantCulture,
            $"Hardly any operation has succeeded{period}: {successes:N0}. The minimum is {options.MinSuccesses:N0}.");
    }
}
