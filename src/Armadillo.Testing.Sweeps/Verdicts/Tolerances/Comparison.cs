namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>A row that only one of two results has.</summary>
/// <param name="IsExpected">Whether it is missing, as opposed to surplus.</param>
/// <param name="Masked">The row.</param>
internal sealed record RowDifference(bool IsExpected, MaskedRow Masked)
{
    public ResultRow Row => Masked.Row;

    /// <summary>Whether the other result has the same row, and only its references to other rows differ.</summary>
    public bool IsAboutReferences { get; init; }

    /// <summary>Whether it is the old state of a changed record, which says nothing that the new state does not.</summary>
    public bool IsOldState => Row is { Kind: RowKind.Removed, Counterpart: not null };
}

/// <summary>The result of a run beside one allowed result, as tolerances see them.</summary>
/// <param name="expected">The allowed result.</param>
/// <param name="seen">The result of the run.</param>
/// <param name="allowed">All that the controls show.</param>
/// <param name="calls">What the test says about calls.</param>
internal sealed class Comparison(AllowedResult expected, MaskedResult seen, AllowedResults allowed, CallRules calls)
{
    public CallRules Calls => calls;

    public AllowedResult Expected => expected;

    public MaskedResult Seen => seen;

    public AllowedResults Allowed => allowed;

    /// <summary>Whether the run had a crash or a lost response, as opposed to a race.</summary>
    public bool IsAfterFailure => seen.Responses.Count == 1;

    /// <summary>The tables that either run has written, apart from the housekeeping.</summary>
    public IReadOnlySet<string> WrittenTables =>
        field ??= seen.Result.ListWrittenTables().Union(expected.Masked.Result.ListWrittenTables()).ToHashSet();

    /// <summary>The generated values that only the new records of the run have.</summary>
    public IReadOnlySet<string> NewSymbols => field ??= ListSymbols(RowKind.Added).Except(ListSymbols(RowKind.Removed)).ToHashSet();

    /// <summary>The cache keys that the run has added and removed.</summary>
    public ILookup<string?, RowKind> SeenKeys => field ??= seen.Rows.ToLookup(CacheEvidence.GetKey, row => row.Row.Kind);

    public ILookup<string?, RowKind> ExpectedKeys => field ??= expected.Masked.Rows.ToLookup(CacheEvidence.GetKey, row => row.Row.Kind);

    private Dictionary<MaskedRow, ResentCall> Repetitions => field ??= ResentCall.FindAll(seen);

    /// <summary>Returns how a surplus call or message repeats an earlier one; null for any other difference.</summary>
    public ResentCall? FindRepetition(RowDifference difference) =>
        difference.IsExpected ? null : Repetitions.GetValueOrDefault(difference.Masked);

    /// <summary>Returns the exact copy that a difference is, if it was sent after a failure.</summary>
    public ResentCall? FindCopyAfterFailure(RowDifference difference) =>
        IsAfterFailure && FindRepetition(difference) is { IsCopy: true } copy ? copy : null;

    /// <summary>Names an action in a sentence.</summary>
    public string Name(int action) => IsAfterFailure ? "the caller" : $"{SweepActions.GetLetter(action)}";

    private IEnumerable<string> ListSymbols(RowKind kind) => seen.Rows.Where(row => row.Row.Kind == kind).SelectMany(row => row.Symbols);
}
