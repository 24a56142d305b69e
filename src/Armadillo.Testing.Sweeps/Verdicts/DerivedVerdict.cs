using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Takes the undisturbed runs of a sweep as its specification: keeps their results, and has the other runs judged by them.
/// </summary>
internal sealed class DerivedVerdict
{
    private readonly SweepHost _host;
    private readonly SweepCoverage _coverage;
    private readonly VerdictRules _rules;
    private readonly CallRules _calls;
    private readonly List<Control> _controls = [];
    private readonly List<ResultRow> _idleRows = [];
    private Judge? _judge;

    /// <summary>The result of the current run so far.</summary>
    private RunResult? _previous;

    /// <param name="host">The fixture.</param>
    /// <param name="reader">Reads the results.</param>
    /// <param name="coverage">Gets what cannot be compared.</param>
    /// <param name="rules">What the test says.</param>
    public DerivedVerdict(SweepHost host, ResultReader reader, SweepCoverage coverage, VerdictRules rules)
    {
        (_host, Reader, _coverage, _rules) = (host, reader, coverage, rules);
        Ignored = rules.SharedIgnore ?? new IgnoreList(rules.Ignore);
        _calls = new CallRules(rules);
        reader.KeepsExistingRecords = host.Arrange is not null;
        Summary = new VerdictSummary(Ignored, _calls);
    }

    public ResultReader Reader { get; }

    /// <summary>Returns whether a finding has been reviewed, so that the sweep goes on; null when none has.</summary>
    public Func<FindingException, bool>? IsAccepted { get; init; }

    public VerdictSummary Summary { get; }

    public IgnoreList Ignored { get; }

    /// <summary>Null until the controls have been evaluated.</summary>
    public AllowedResults? Allowed { get; private set; }

    /// <summary>The records that the system has changed in runs without any action.</summary>
    public IReadOnlyList<ResultRow> IdleRows => _idleRows;

    /// <summary>Whether the run has written a table that was not read before it. It must be repeated.</summary>
    public bool HasMissedData => Reader.HasMissedData;

    /// <summary>Reads the data before a run.</summary>
    /// <param name="resetTime">When the reset began.</param>
    public Task ReadStartAsync(DateTimeOffset resetTime)
    {
        _previous = null;
        _host.Fakes?.BeginRun();
        return Reader.ReadStartAsync(resetTime);
    }

    public int CountControls(string order) => _controls.Count(control => control.Order == order && !control.HasRestart);

    public void DropControls(Predicate<Control> isObsolete) => _controls.RemoveAll(isObsolete);

    /// <summary>Notes the result of an undisturbed run so far.</summary>
    /// <param name="order">The letters of the actions that have run.</param>
    /// <param name="run">What has happened since the reset.</param>
    /// <param name="hasRestart">Whether the application has been restarted since the reset.</param>
    public async Task AddControlAsync(string order, ObservedRun run, bool hasRestart = false)
    {
        if (await ReadAsync(run).ConfigureAwait(false) is { } result)
        {
            _controls.Add(new Control(order, result) { HasRestart = hasRestart, Previous = _previous });
            _previous = result;
        }
    }

    /// <summary>Takes a run as a control in which the scheduler has let one action run after the other.</summary>
    /// <param name="order">The letters of the actions in the order of the run.</param>
    /// <param name="result">Its result.</param>
    /// <param name="areCopies">Whether all actions are the same, so that the controls have only the alphabetical order.</param>
    public void AddScheduledControl(string order, RunResult result, bool areCopies)
    {
        if (areCopies)
        {
            var actions = order.Select(letter => letter - 'A').ToList();
            order = string.Concat(order.Order());
            result = result with
            {
                Outcomes = actions.ConvertAll(action => result.Outcomes[action]),
                Responses = [.. actions.Zip(order, (action, letter) => result.Responses[action]! with { Server = $"{letter}" })],
            };
        }

        _controls.Add(new Control(order, result) { KnowsLastAction = false });
    }

    /// <summary>Notes what the system has changed in a run without any action.</summary>
    public async Task AddIdleRunAsync(ObservedRun run)
    {
        if (await Reader.ReadAsync(run.Requests, run.Outcomes).ConfigureAwait(false) is { } result)
        {
            _idleRows.AddRange(Ignored.Apply(result).Rows);
        }
    }

    /// <summary>Notes what the action has written again, after it has been repeated in the run of the last control.</summary>
    public async Task AddRepetitionAsync(ObservedRun run)
    {
        var earlier = _previous?.Requests.Select(logged => logged.Request.Id).ToHashSet() ?? [];
        if (await ReadAsync(run).ConfigureAwait(false) is { } result)
        {
            NoteRepetition(new Control("AA", result) { Previous = _previous });
        }
        else
        {
            var effects = run.Requests.Where(logged => logged.HasEffect && !earlier.Contains(logged.Request.Id));
            Summary.WrittenAgain.UnionWith(effects.Select(logged => logged.Name));
        }
    }

    /// <summary>Evaluates the controls so far.</summary>
    /// <param name="areCopies">Whether all actions of a race are the same.</param>
    public AllowedResults Derive(bool areCopies)
    {
        Allowed = new AllowedResults([.. _controls], areCopies, new BackgroundRows(_idleRows, _rules.Disallow));
        _judge = new Judge(Allowed, _rules);
        return Allowed;
    }

    /// <summary>Ends the first controls.</summary>
    /// <param name="areCopies">Whether all actions of a race are the same.</param>
    /// <exception cref="SweepException">They are no specification.</exception>
    public void Confirm(bool areCopies)
    {
        var allowed = Allowed!;
        var outcomes = _controls.SelectMany(control => control.Result.Outcomes).OfType<ActionOutcome>().ToList();
        var changesNothing = Refusals.ChangesNothing(allowed);
        if (changesNothing)
        {
            Reader.ListExcluded().ToList().ForEach(_coverage.AddGap);
        }

        var refusal = changesNothing
            ? Refusals.DescribeNoChange(allowed, _coverage)
            : Refusals.DescribeDisagreement(allowed, _rules.Disallow, _host.GetMask());
        if (refusal is not null && !(changesNothing && _rules.WritesOnlyIgnoredData))
        {
            var cause = outcomes.Find(outcome => outcome.Exception is not null)?.Exception;
            throw new SweepException(_host.Mask(refusal.Text), [], cause) { Observation = _host.Mask(refusal.Observation) };
        }

        Reader.KeepsExistingRecords = !allowed.Masks.Origins.IsEmpty;
        if (outcomes.Exists(outcome => outcome is { Value: not null, Body: null }))
        {
            const string Text = "what the actions return, because the response was disposed or the value cannot be serialized";
            _coverage.AddGap(new SweepGap(GapKind.Data, Text)
            {
                Subjects = [ResponseRows.TableName],
                Remedy = "return a response that is not disposed, or plain data",
            });
        }

        if (areCopies && _controls.FindLast(control => control.Order.Length == 2) is { } repeated)
        {
            NoteRepetition(repeated);
        }
    }

    /// <returns>The finding; null when the result is allowed, or cannot be judged yet.</returns>
    public async Task<FindingException?> CheckAsync(ObservedRun run)
    {
        if (_judge is null || await ReadAsync(run).ConfigureAwait(false) is not { } seen)
        {
            return null;
        }

        return Check(seen);
    }

    /// <summary>Judges a result by the controls that have been evaluated so far.</summary>
    /// <returns>The finding; null when the result is allowed.</returns>
    public FindingException? Check(RunResult seen)
    {
        var judgement = _judge!.Decide(seen);
        if (judgement.Level != SweepFindings.None)
        {
            var finding = new FindingMessage(judgement, seen).ToException(Allowed!, _host.GetMask(), _host.NamesOptions);
            if (!_rules.Allow.HasFlag(judgement.Level) && IsAccepted?.Invoke(finding) != true)
            {
                finding.Write = _host.NamesOptions ? null : CausingWrite.Find(judgement, seen, Allowed!, _host.Mask);
                return finding;
            }

            Summary.AddAllowed(finding, _host.Step);
        }

        Summary.Add(judgement.Accepted);
        return null;
    }

    /// <summary>Returns whether a repetition of the action has done what a failure had left undone.</summary>
    /// <param name="finding">What was wrong after the failure.</param>
    /// <param name="repeated">The result after the repetition.</param>
    public bool IsCompleted(FindingException finding, RunResult repeated) =>
        new RetryJudge(finding, Allowed!).Completes(new Judge(Allowed!, _rules with { CallerRepeats = true }).Decide(repeated), repeated);

    /// <summary>Returns what a sweep that has passed has compared, and what it has not.</summary>
    public SweepSummary Summarize()
    {
        Reader.ListExcluded().ToList().ForEach(_coverage.AddGap);
        foreach (var gap in _host.Fakes?.Gaps.Where(gap => !Ignored.Covers(gap.Service)) ?? [])
        {
            Summary.AddNotCompared(GapKind.Traffic, gap.Text);
        }

        return Summary.Complete(Allowed!, _coverage.Gaps);
    }

    private void NoteRepetition(Control control)
    {
        var changes = control.ListLastChanges().Where(Allowed!.Background.GetFilter(control.Result));
        Summary.WrittenAgain.UnionWith(changes.Select(row => row.Subject));
    }

    /// <returns>Null when the data before the run is unknown.</returns>
    public async Task<RunResult?> ReadAsync(ObservedRun run)
    {
        if (await Reader.ReadAsync(run.Requests, run.Outcomes).ConfigureAwait(false) is not { } result)
        {
            return null;
        }

        Summary.BlindSpots.AddRequests(result);
        var rows = result.Rows.Select(_calls.WithIdempotencyKey).Concat(SentRows.ListSafeCalls(run.Requests));
        if (_host.Fakes is { } fakes)
        {
            rows = rows.Concat(SentRows.ListFakeCalls(fakes.Read(), run.Requests.FindAll(logged => !Ignored.CoversWrites(logged.Request))));
            result = result with { FakeGaps = [.. fakes.Gaps] };
        }

        return Ignored.Apply(result with { Rows = [.. rows], IsRepeated = run.IsRepeated });
    }
}

/// <summary>What has happened since the last reset.</summary>
/// <param name="Requests">The requests, without the housekeeping.</param>
/// <param name="Outcomes">What the callers were told.</param>
/// <param name="IsRepeated">Whether an action has run more than once.</param>
internal sealed record ObservedRun(List<LoggedRequest> Requests, IReadOnlyList<ActionOutcome?> Outcomes, bool IsRepeated);
