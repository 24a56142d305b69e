namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>What one run has changed, has sent and has told its callers.</summary>
/// <param name="Rows">The changed records, the messages and the calls.</param>
/// <param name="Outcomes">For each action; null for one that has not run.</param>
internal sealed record RunResult(IReadOnlyList<ResultRow> Rows, IReadOnlyList<ActionOutcome?> Outcomes)
{
    /// <summary>For each action; null for one that has not run.</summary>
    public IReadOnlyList<ResultRow?> Responses { get; init; } = ResponseRows.List(Outcomes);

    /// <summary>The requests since the reset, without the housekeeping.</summary>
    public IReadOnlyList<LoggedRequest> Requests { get; init; } = [];

    /// <summary>What the run has done to data stores without leaving a row.</summary>
    public IReadOnlyList<RowlessEffect> EffectsWithoutRows { get; init; } = [];

    /// <summary>The calls to fakes that this run or an earlier one could not compare.</summary>
    public IReadOnlyList<FakeGap> FakeGaps { get; init; } = [];

    /// <summary>The records before the run; none unless <c>Arrange</c> may have generated values in them.</summary>
    public ExistingRecords Existing { get; init; } = ExistingRecords.None;

    /// <summary>When the reset before the run began.</summary>
    public DateTimeOffset Start { get; init; }

    /// <summary>When the result was read.</summary>
    public DateTimeOffset End { get; init; }

    /// <summary>The first numbers of the ranges to which sequences were moved for this run.</summary>
    public IReadOnlyList<long> KeyRanges { get; init; } = [];

    /// <summary>Finds the revisions that the servers have generated in a value, in ascending order.</summary>
    public Func<string, IEnumerable<Range>> FindRevisions { get; init; } = static _ => [];

    /// <summary>Whether the caller has repeated the action after a failure.</summary>
    public bool IsRepeated { get; init; }

    public IEnumerable<ResultRow> AllRows => Rows.Concat(Responses.OfType<ResultRow>());

    public IEnumerable<LoggedRequest> Effects => Requests.Where(logged => logged.HasEffect && !logged.WasDuringCheck);

    /// <summary>Returns the tables that requests name as written, in lower case.</summary>
    public HashSet<string> ListWrittenTables() => [.. Requests.SelectMany(logged => logged.Request.Footprint?.Writes ?? [])];

    /// <summary>Returns whether a request that has met the failure was sent again.</summary>
    public bool HasRetried()
    {
        var since = Requests.Where(logged => logged.Request.Route != RequestRoute.Entry && !logged.WasDuringCheck)
            .SkipWhile(logged => logged.Fate == RequestFate.Completed).ToList();
        return since.Skip(1).Any(logged => logged.Request.Pattern == since[0].Request.Pattern);
    }
}
