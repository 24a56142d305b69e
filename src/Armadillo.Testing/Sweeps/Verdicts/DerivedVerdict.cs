using System.Text;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>What the test says about a verdict without an invariant.</summary>
/// <param name="Ignore">The tables and fields that are not compared.</param>
/// <param name="Allow">The findings that do not fail the sweep.</param>
/// <param name="CallerRepeats">Whether a failed action is repeated.</param>
internal sealed record VerdictRules(IReadOnlyList<string> Ignore, SweepFindings Allow, bool CallerRepeats);

/// <summary>Takes the undisturbed runs of a sweep as its specification: reads what each run has changed, and has it judged.</summary>
/// <param name="host">The fixture.</param>
/// <param name="data">Reads the servers.</param>
/// <param name="coverage">Gets what cannot be read.</param>
/// <param name="rules">What the test says.</param>
/// <param name="getGroup">Returns the same name for servers that may hold the same data.</param>
/// <param name="isPoll">Returns whether the idle system sends requests like this one.</param>
internal sealed class DerivedVerdict(
    SweepHost host,
    ServerData data,
    SweepCoverage coverage,
    VerdictRules rules,
    Func<string, string> getGroup,
    Func<WireRequest, bool> isPoll)
{
    /// <summary>A run that discovers a table does not count, and <see cref="ServerData"/> limits the discoveries.</summary>
    public const int MaxRunsPerOrder = 12;

    /// <summary>Two runs of an order show which values are generated.</summary>
    private const int SamplesPerOrder = 2;

    private readonly Dictionary<string, List<(int Run, RunResult Result)>> _samples = [];
    private readonly ResetExclusions _ignored = new(rules.Ignore);
    private readonly SortedSet<string> _compared = new(StringComparer.Ordinal);
    private readonly Dictionary<SweepFindings, string> _allowedFindings = [];
    private Dictionary<(string Server, string Table), RecordTable> _start = [];
    private AllowedResults? _allowed;
    private int _runNumber;

    /// <summary>Whether the run has written a table that was not read before it. It must be repeated.</summary>
    public bool HasMissedData { get; private set; }

    public static IEnumerable<string> Permute(string letters) => letters.Length <= 1
        ? [letters]
        : letters.Index().SelectMany(first => Permute(letters.Remove(first.Index, 1)).Select(rest => first.Item + rest));

    /// <summary>Reads the data before a run.</summary>
    public async Task ReadStartAsync()
    {
        _start = await data.ReadAsync().ConfigureAwait(false);
        HasMissedData = false;
        _runNumber++;
    }

    public bool NeedsSample(string order) => !_samples.TryGetValue(order, out var runs) || runs.Count < SamplesPerOrder;

    /// <summary>Notes the result of an undisturbed run so far.</summary>
    /// <param name="order">The letters of the actions that have run.</param>
    /// <param name="requests">The requests since the reset.</param>
    /// <param name="outcomes">What the callers were told.</param>
    public async Task AddSampleAsync(string order, List<LoggedRequest> requests, IReadOnlyList<ActionOutcome?> outcomes)
    {
        if (await ReadResultAsync(requests, outcomes).ConfigureAwait(false) is { } result)
        {
            _samples.TryAdd(order, []);
            _samples[order].Add((_runNumber, result));
        }
    }

    /// <summary>Ends the undisturbed runs.</summary>
    /// <param name="areCopies">Whether all actions are the same.</param>
    /// <exception cref="SweepException">They are no specification.</exception>
    public void Derive(bool areCopies = false)
    {
        var allowed = new AllowedResults(_samples, _ignored, areCopies);
        var results = _samples.Values.Select(runs => runs[0].Result).ToList();
        var text = new StringBuilder("The sweep needs an invariant, because ");
        if (allowed.Disagreement is { } differences)
        {
            text.Append("two undisturbed runs differ in more than generated values:");
            text.AppendJoin("", FindingException.ListRows(differences, "one run", "another", host.GetMask()).Select(line => $"\n{line}"));
            text.Append("\nThe application may remember something that a reset does not clear. If the difference does not matter: ")
                .Append(FindingException.SuggestIgnore(differences));
        }
        else if (allowed.ChangesNothing)
        {
            var outcomes = results.SelectMany(result => result.Outcomes).OfType<ActionOutcome>().ToList();
            text.Append("the action changes nothing that it can read and compare. The caller got ")
                .AppendJoin(" and ", outcomes.Select(outcome => outcome.Status).Distinct()).Append('.');
            if (!outcomes.Exists(outcome => outcome.IsSuccess))
            {
                text.Append(" Each run begins with a reset, so create the action's data in the option Arrange, and not before the sweep.");
            }

            coverage.AppendTo(text);
        }
        else
        {
            _allowed = allowed;
            _compared.UnionWith(results.SelectMany(result => ResultComparer.Filter(result.Rows, _ignored)).Select(row => row.Table.Name));
            if (results.Exists(result => result.Outcomes.Any(outcome => outcome is { IsSuccess: true, Value: not null, Body: null })))
            {
                coverage.AddGap("what the actions return, because the response was disposed or the value cannot be serialized");
            }

            return;
        }

        var cause = results.SelectMany(result => result.Outcomes).FirstOrDefault(outcome => outcome?.Exception is not null)?.Exception;
        throw new SweepException(host.Mask(text.ToString()), [], cause);
    }

    /// <returns>The finding; null when the result is allowed, or cannot be judged yet.</returns>
    public async Task<Exception?> CheckAsync(List<LoggedRequest> requests, IReadOnlyList<ActionOutcome?> outcomes)
    {
        if (_allowed is null || await ReadResultAsync(requests, outcomes).ConfigureAwait(false) is not { } seen)
        {
            return null;
        }

        if ((outcomes.Count > 1 ? _allowed.JudgeRace(seen) : _allowed.JudgeFailure(seen, rules.CallerRepeats)) is not { } finding)
        {
            NoteRelayedCopies(seen);
            return null;
        }

        var exception = new FindingException(finding, seen, host.GetMask());
        if (!rules.Allow.HasFlag(finding.Level))
        {
            return exception;
        }

        _allowedFindings.TryAdd(finding.Level, $"{finding.Level}, first at {host.Step}: {exception.Message}");
        return null;
    }

    /// <summary>Says what a sweep that has passed has compared.</summary>
    public void AppendSummary(StringBuilder text)
    {
        text.Append("\nCompared: ").AppendJoin(", ", _compared).Append(", and what the callers were told. Masked: ")
            .AppendJoin(", ", ["times", "new keys", .. _allowed!.Generated.RandomFields]).Append('.');
        if (_allowedFindings.Count > 0)
        {
            text.AppendList("Found and allowed:", _allowedFindings.Values);
        }
    }

    /// <summary>A stub does not show what the real receiver does with a copy.</summary>
    private void NoteRelayedCopies(RunResult seen)
    {
        foreach (var calls in ResultComparer.Filter(seen.Rows.Where(row => row.IsRelayed), _ignored).GroupBy(row => row.Server))
        {
            if (ResultComparer.WithoutCopies([.. calls]).Count < calls.Count())
            {
                coverage.AddGap($"whether {calls.Key} drops the copy of a call that a job sends again with the same id in its path");
            }
        }
    }

    /// <returns>Null when the data before the run is unknown.</returns>
    private async Task<RunResult?> ReadResultAsync(List<LoggedRequest> requests, IReadOnlyList<ActionOutcome?> outcomes)
    {
        HasMissedData |= await data.WatchAsync(requests, getGroup).ConfigureAwait(false);
        if (HasMissedData)
        {
            return null;
        }

        var end = await data.ReadAsync().ConfigureAwait(false);
        var rows = new List<ResultRow>();
        foreach (var key in _start.Keys.Union(end.Keys))
        {
            var (before, after) = (_start.GetValueOrDefault(key), end.GetValueOrDefault(key));
            if (before?.Records.Count > RecordTable.MaxRecords || after?.Records.Count > RecordTable.MaxRecords)
            {
                coverage.AddGap($"the data of {key.Table} on {key.Server}, which has more than {RecordTable.MaxRecords} records");
            }
            else
            {
                rows.AddRange(RunResult.ListChanges(key.Server, before, after));
            }
        }

        return new RunResult([.. RunResult.ListSent(requests, rows, isPoll), .. rows], [.. outcomes]);
    }
}
