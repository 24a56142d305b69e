namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>
/// A failed order beside the serial ones. Those show what an action does when it sees the change of another: it may write another
/// value, or may not write at all. That tells a value that was computed from a read, and a write that a check guards.
/// </summary>
/// <param name="run">The failed order.</param>
/// <param name="serialRuns">The orders in which one action has run after the other.</param>
/// <param name="outcomes">What the callers of the failed order were told.</param>
/// <param name="wrong">Its wrong rows.</param>
internal sealed class RaceEvidence(
    RunTrace run, IReadOnlyList<RunTrace> serialRuns, IReadOnlyList<ActionOutcome?> outcomes, WrongRows wrong)
{
    public RunTrace Run => run;

    public WrongRows Wrong => wrong;

    /// <summary>Returns null for a background job.</summary>
    public ActionOutcome? GetOutcome(char action) => outcomes.ElementAtOrDefault(action - 'A');

    /// <summary>Names an action in a sentence.</summary>
    public string Name(char action) => GetOutcome(action) is null ? "a background job" : $"{action}";

    /// <summary>Returns whether the action of a write leaves it out when it runs after another action.</summary>
    public bool IsSkippedAfter(TracedUse write, char other)
    {
        if (FindSerialRun(other, write.Action) is not { } serial)
        {
            return false;
        }

        // A filter that is the same in two runs has no generated value, so a write with another one is about other rows.
        var alone = FindSerialRun(write.Action, other);
        if (alone is not null && write.Use.HasSameFilterAs(FindCounterpart(write, alone)?.Use) && write.Use.Conditions.Count > 0)
        {
            return !serial.ListPeers(write).Exists(later => later.IsLasting && later.HasSameRowAs(write));
        }

        return FindCounterpart(write, serial) is not { IsLasting: true };
    }

    /// <summary>Returns whether a write stores another value in a column when its action runs after another action.</summary>
    public bool HasOtherValueAfter(TracedUse write, string column, char other)
    {
        var value = write.Use.Values[column];
        if (FindValueAfter(write, column, other) is not { } later || later == value)
        {
            return false;
        }

        // A time or a random value differs between any two runs.
        return wrong.IsWrong(write.Use.Table, column) || FindValue(write, column, FindSerialRun(write.Action, other)) == value;
    }

    /// <summary>Returns what a write stores when its action runs after another action; null when it then stores nothing.</summary>
    public string? FindValueAfter(TracedUse write, string column, char other) =>
        FindValue(write, column, FindSerialRun(other, write.Action));

    /// <summary>Returns whether the action of a read still sends it when it runs after another action.</summary>
    public bool IsSentAfter(TracedUse read, char other) =>
        FindSerialRun(other, read.Action) is { } serial && FindCounterpart(read, serial) is not null;

    private string? FindValue(TracedUse write, string column, RunTrace? serial) =>
        serial is null ? null : FindCounterpart(write, serial)?.Use.Values.GetValueOrDefault(column);

    /// <summary>A job is no part of a serial order: it runs whenever its timer says so.</summary>
    private RunTrace? FindSerialRun(char first, char second)
    {
        if (GetOutcome(first) is null || GetOutcome(second) is null)
        {
            return null;
        }

        return serialRuns.FirstOrDefault(serial => serial.Actions.Find(action => action == first || action == second) == first);
    }

    private TracedUse? FindCounterpart(TracedUse use, RunTrace serial) =>
        serial.ListPeers(use).ElementAtOrDefault(run.ListPeers(use).IndexOf(use));
}
