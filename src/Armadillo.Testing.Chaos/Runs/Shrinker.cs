using Armadillo.Testing.Chaos.Checking;
using Armadillo.Testing.Chaos.Histories;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Chaos.Runs;

/// <summary>
/// Runs a schedule that has failed again with fewer faults. A run that fails is proof; one that passes may have been lucky.
/// </summary>
internal static class Shrinker
{
    private const string WrongWithoutFault = "It stopped, because a run was wrong without a fault. "
        + $"If the data has stayed wrong from the run before, set {nameof(ChaosOptions.Arrange)} to restore it.";

    private const string NeedsNoFault = "The failure needs no fault: it also occurred in a run without a fault.";

    /// <param name="failed">The run that has failed.</param>
    /// <param name="runAsync">Makes another one.</param>
    /// <param name="canRestore">Whether the test restores the system before each run.</param>
    /// <param name="deadline">When it gives up.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>The run with the fewest faults that has failed in the same way, with a remark about the shrinking.</returns>
    public static async Task<RunResult> ShrinkAsync(
        RunResult failed,
        Func<Schedule, CancellationToken, Task<RunResult>> runAsync,
        bool canRestore,
        Deadline deadline,
        CancellationToken cancellationToken)
    {
        if (FindObstacle(failed, canRestore) is { } obstacle)
        {
            return AddRemark(failed, $"The schedule was not shrunk. {obstacle}");
        }

        using var limit = deadline.CreateTokenSource(cancellationToken);
        var (smallest, runCount, ending) = (failed, 0, (string?)null);
        try
        {
            var reduction = new Reduction<ScheduledFault>(GetApplied(failed));
            await FailsAsync([]).ConfigureAwait(false);
            if (ending is null && reduction.Smallest.Count > 1 && !await FailsAsync([FindSuspect(failed)]).ConfigureAwait(false))
            {
                while (ending is null && reduction.Candidate is { } candidate)
                {
                    reduction.Report(await FailsAsync(candidate).ConfigureAwait(false));
                }
            }

            // A race that needs no fault may have been missed once, and has then had many runs with faults to show in.
            if (ending is null)
            {
                await FailsAsync([]).ConfigureAwait(false);
            }
        }
        catch (Exception e)
        {
            // Nothing may hide the failure that is known already.
            ending = cancellationToken.IsCancellationRequested ? "It was cancelled."
                : limit.IsCancellationRequested ? "The time for it has run out, so fewer may do."
                : $"It stopped at an exception. {e.GetType().Name}: {e.Message}";
        }

        var (before, after) =
            (ValueText.Count(failed.Report.Faults.Count, "fault"), ValueText.Count(smallest.Report.Faults.Count, "fault"));
        return AddRemark(smallest, $"Shrinking took {ValueText.Count(runCount, "run")}, and left {after} of {before}. {ending}".TrimEnd());

        async Task<bool> FailsAsync(IReadOnlyList<ScheduledFault> faults)
        {
            limit.Token.ThrowIfCancellationRequested();
            var schedule = failed.Schedule with { Faults = faults, Recoveries = failed.Recoveries };
            var result = await runAsync(schedule, limit.Token).ConfigureAwait(false);
            var verdict = result.Report.Verdict;
            runCount++;
            if (verdict == ChaosVerdict.Violated && IsWrongFromTheStart(result) && !canRestore)
            {
                ending = WrongWithoutFault;
                return false;
            }

            // Whatever else went wrong before, a violation is the more important finding.
            var hasFailed = verdict == failed.Report.Verdict || verdict == ChaosVerdict.Violated;
            if (hasFailed && (verdict == ChaosVerdict.Violated || smallest.Report.Verdict != ChaosVerdict.Violated))
            {
                smallest = result;
            }

            var isStuck = verdict == ChaosVerdict.NoProgress ? !canRestore : result.Report.Faults.Count < Math.Min(1, faults.Count);
            if (hasFailed && (faults.Count == 0 || (verdict == ChaosVerdict.Violated && IsWrongFromTheStart(result))))
            {
                ending = NeedsNoFault;
            }
            else if (isStuck || result.Cause is not null || (hasFailed && verdict != failed.Report.Verdict))
            {
                ending = hasFailed ? $"The first run: {failed.Report.Summary}" : $"It stopped at another failure: {result.Report.Summary}";
            }

            return hasFailed;
        }
    }

    private static string? FindObstacle(RunResult failed, bool canRestore) => failed.Report.Verdict switch
    {
        ChaosVerdict.Inconclusive => "An inconclusive run shows no failure.",
        _ when failed.Cause is not null => "After a crash the servers cannot be used.",
        ChaosVerdict.NoProgress when failed.Report.Faults.Count == 0 => "The failure needs no fault.",
        ChaosVerdict.NoProgress when !canRestore => $"The system does not work any more. Set {nameof(ChaosOptions.Arrange)} to restore it.",
        ChaosVerdict.Violated when IsWrongFromTheStart(failed) => "The violation needs no fault.",
        _ => null,
    };

    private static bool IsWrongFromTheStart(RunResult result) =>
        result.Report.Faults is not [var first, ..]
        || (result.Report.EvidenceOperations.Count > 0 && result.Report.EvidenceOperations.Max(operation => operation.End) < first.Start);

    private static List<ScheduledFault> GetApplied(RunResult result) =>
        [.. result.Schedule.Faults.Where(fault => result.Report.Faults.Any(applied => applied.Number == fault.Number))];

    /// <summary>Usually one fault is enough: the first one that had not ended when the evidence began.</summary>
    private static ScheduledFault FindSuspect(RunResult failed)
    {
        var report = failed.Report;
        var suspect = report.EvidenceOperations is [var first, .., var last]
            ? report.Faults.FirstOrDefault(fault => fault.End >= first.Start && fault.Start <= last.End)
            : null;
        suspect ??= report.Faults.LastOrDefault(fault => report.EvidenceOperations is not [.., var wrong] || fault.Start <= wrong.End);
        suspect ??= report.Faults[0];
        return failed.Schedule.Faults.First(fault => fault.Number == suspect.Number);
    }

    private static RunResult AddRemark(RunResult result, string remark) =>
        result with { Report = result.Report with { Remarks = [.. result.Report.Remarks, remark] } };
}
