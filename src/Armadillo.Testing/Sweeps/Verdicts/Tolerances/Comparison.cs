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
internal sealed class Comparison(AllowedResult expected, MaskedResult seen, AllowedResults allowed)
{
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

    private HashSet<MaskedRow> Copies => field ??= [.. seen.Rows.Where(row => row.Row.Kind == RowKind.Sent)
        .GroupBy(GetExactText).SelectMany(equal => equal.Skip(1))];

    /// <summary>Returns whether a difference is a call or message that was sent again after a failure, with at most a new time.</summary>
    public bool IsCopy(RowDifference difference) => IsAfterFailure && !difference.IsExpected && Copies.Contains(difference.Masked);

    /// <summary>Names an action in a sentence.</summary>
    public string Name(int action) => IsAfterFailure ? "the caller" : $"{SweepActions.GetLetter(action)}";

    private static string GetExactText(MaskedRow row)
    {
        var timed = row.Cells.Where(cell => cell.Masks.Contains(MaskKind.Time)).Select(cell => cell.Name).ToHashSet();
        var exact = row.Row.Fields.Where(field => !timed.Contains(field.Name));
        return $"{row.Text}\n{string.Join('\n', row.Symbols)}\n{string.Join('\n', exact)}";
    }

    private IEnumerable<string> ListSymbols(RowKind kind) => seen.Rows.Where(row => row.Row.Kind == kind).SelectMany(row => row.Symbols);
}
