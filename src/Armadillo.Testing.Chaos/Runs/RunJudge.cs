using System.Globalization;
using Armadillo.Testing.Chaos.Histories;
using Armadillo.Testing.Chaos.Nemeses;
using Armadillo.Testing.Chaos.Workloads;

namespace Armadillo.Testing.Chaos.Runs;

/// <summary>What has happened in a run, apart from its operations.</summary>
internal sealed class RunLog
{
    /// <summary>The faults, whose effects are not judged yet. One that could not be healed has none.</summary>
    public List<(ChaosFault Fault, StageEffect[] Effects)> Faults { get; } = [];

    /// <summary>The exception that has ended the run early.</summary>
    public Exception? Failure { get; set; }

    /// <summary>When the clients were stopped, and the last reads began.</summary>
    public TimeSpan End { get; set; } = TimeSpan.MaxValue;
}

/// <summary>A run with its verdict.</summary>
/// <param name="Schedule">Its schedule.</param>
/// <param name="Report">Its report, without files.</param>
/// <param name="Workload">Has its history.</param>
/// <param name="Evidence">The indexes of the operations that show a violation.</param>
/// <param name="Cause">The crash that has ended it.</param>
internal sealed record RunResult(
    Schedule Schedule, ChaosReport Report, WorkloadRun Workload, IReadOnlyList<int> Evidence, Exception? Cause);

/// <summary>Gives a run its verdict. It passes only when it has shown something.</summary>
internal static class RunJudge
{
    private const int MaxSummaryLength = 1200;

    public static RunResult Judge(
        Schedule schedule,
        WorkloadRun workload,
        RunLog log,
        ChaosOptions options,
        Func<string, string> hideSecrets,
        CancellationToken cancellationToken)
    {
        var records = workload.GetRecords().ToList();
        var (faults, idle) = JudgeFaults(log, records);
        var check = workload.Check(options.Limits, cancellationToken);
        var (verdict, summary) = log.Failure switch
        {
            InstanceCrashedException crash => (ChaosVerdict.Crashed, crash.Report.Summary),
            _ when check.Verdict == Verdict.Violated => (ChaosVerdict.Violated, Abridge(hideSecrets(check.Summary))),
            { } timeout => (faults.Count == 0 ? ChaosVerdict.Inconclusive : ChaosVerdict.NoProgress, timeout.Message),
            _ when !faults.Exists(fault => fault.TookEffect) =>
                (ChaosVerdict.Inconclusive, $"No fault took effect. {idle.FirstOrDefault()?.Effect.Explanation}"),
            _ when idle.Find(stage => stage.IsRequired) is { } stage => (ChaosVerdict.Inconclusive, DescribeIdleNemesis(stage)),
            _ when FindLackOfSuccess(records, faults[0].Start, log.End, options) is { } lack => (ChaosVerdict.Inconclusive, lack),
            _ => (check.Verdict == Verdict.Valid ? ChaosVerdict.Passed : ChaosVerdict.Inconclusive, check.Summary),
        };
        var evidence = verdict == ChaosVerdict.Violated ? check.Evidence : [];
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
            EvidenceOperations = [.. evidence.Select(index => workload.Summarize(index, hideSecrets))],
            CommonError = errors.Select(error => ValueText.Shorten(hideSecrets(error.Key))).FirstOrDefault(),
            Remarks = verdict == ChaosVerdict.Violated && log.Failure is { } early
                ? [$"The run also ended early. {hideSecrets(early.Message)}"]
                : [],
        };
        return new RunResult(schedule, report, workload, evidence, log.Failure as InstanceCrashedException);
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
        + $"If that may happen, call {nameof(Nemesis.MayHaveNoEffect)} on the nemesis.";

    /// <summary>Operations before the first fault show nothing about the faults.</summary>
    private static string? FindLackOfSuccess(List<OperationRecord> records, TimeSpan start, TimeSpan end, ChaosOptions options)
    {
        var kinds = records.Where(record => record.End >= start && record.Start < end).GroupBy(record => record.Kind)
            .Select(kind =>
                (Name: kind.Key, Count: kind.Count(), Successes: kind.Count(record => record.Outcome == OperationOutcome.Succeeded)))
            .ToList();
        var successes = kinds.Sum(kind => kind.Successes);
        if (kinds.Find(kind => kind.Successes == 0 || kind.Successes < options.MinSuccessShare * kind.Count) is { Name: not null } rare)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"Hardly any {rare.Name} has succeeded since the first fault: {rare.Successes:N0} of {rare.Count:N0}.");
        }

        return successes >= options.MinSuccesses ? null : string.Create(
            CultureInfo.InvariantCulture,
            $"Hardly any operation has succeeded since the first fault: {successes:N0}. The minimum is {options.MinSuccesses:N0}.");
    }
}
