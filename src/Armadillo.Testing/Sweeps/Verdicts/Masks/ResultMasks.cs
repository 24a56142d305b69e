namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Masks the generated values of results. The evidence is that a sequence has made a value, or that controls differ in it.
/// </summary>
internal sealed class ResultMasks
{
    private readonly Dictionary<ColumnId, FieldMask> _masks = [];

    /// <summary>The columns that have a new key of an unmoved sequence in every control, with its table. That may be chance.</summary>
    private readonly Dictionary<ColumnId, string> _assumedKeys = [];

    /// <param name="groups">The results of the controls, grouped by what they have run, and the oldest first.</param>
    public ResultMasks(IEnumerable<IEnumerable<RunResult>> groups)
    {
        var columns = FieldSamples.Collect(groups.Select(group => group.Select(result => new KeyedRun(result)).ToList()));
        foreach (var (column, samples) in columns)
        {
            if (FieldMask.Learn(samples) is { } mask)
            {
                _masks[column] = mask;
            }
            else if (FindAssumedTable([.. samples.SelectMany(series => series.Uses)]) is { } table)
            {
                _assumedKeys[column] = table;
            }
        }

        var counters = _masks.Where(entry => entry.Value.Variation.IsCounter).Select(entry => entry.Key).ToList();
        foreach (var column in counters)
        {
            var scope = counters.First(other => other == column || ShareNumbers(columns[column], columns[other]));
            _masks[column] = _masks[column] with { CounterScope = $"{scope}" };
        }
    }

    public bool HasAssumedKeys => _assumedKeys.Count > 0;

    /// <param name="result">The result.</param>
    /// <param name="assumesKeys">Whether the columns that may hold keys of unmoved sequences are masked too.</param>
    public MaskedResult Apply(RunResult result, bool assumesKeys = false)
    {
        var run = new KeyedRun(result);
        return new MaskedResult(result, [.. result.Rows.Select(Mask)], [.. result.Responses.Select(row => row is null ? null : Mask(row))]);

        MaskedRow Mask(ResultRow row) =>
            new(row, [.. row.Fields.Select(field => Apply(new FieldUse(run, row, field), assumesKeys)).OfType<MaskedCell>()]);
    }

    /// <summary>Returns whether a field is left out of the comparison.</summary>
    public bool Omits(ResultRow row, Field field) => _masks.GetValueOrDefault(ColumnId.Of(row, field))?.Precision == MaskPrecision.Nothing;

    private static string? FindAssumedTable(List<FieldUse> uses)
    {
        var added = uses.FindAll(use => use.Row.Kind != RowKind.Removed && use.Field.Value is not null);
        if (added.Count == 0 || added.Exists(use => use.Run.Keys.FindDeclared(use.Row, use.Field) is not null))
        {
            return null;
        }

        return added[0].Run.Keys.UnmovedTables
            .FirstOrDefault(table => added.TrueForAll(use => use.Run.Keys.FindUnmoved(table, use.Field.Value!) is not null));
    }

    /// <summary>Returns whether two columns have a value in common in every control that has both.</summary>
    private static bool ShareNumbers(List<FieldSeries> one, List<FieldSeries> other)
    {
        var (ones, others) = (GetValues(one), GetValues(other));
        var common = ones.Where(run => others.Contains(run.Key)).ToList();
        return common.Count > 0 && common.TrueForAll(run => run.Intersect(others[run.Key]).Any());

        static ILookup<KeyedRun, string?> GetValues(List<FieldSeries> samples) =>
            samples.SelectMany(series => series.Uses).ToLookup(use => use.Run, use => use.Field.Value?.Split('/')[^1]);
    }

    private MaskedCell? Apply(FieldUse use, bool assumesKeys)
    {
        var column = ColumnId.Of(use.Row, use.Field);
        if (_masks.TryGetValue(column, out var mask))
        {
            return mask.Apply(use);
        }

        if (assumesKeys && use.Run.Keys.FindUnmoved(_assumedKeys.GetValueOrDefault(column), use.Field.Value ?? "") is { } symbol)
        {
            var cell = new CellBuilder();
            cell.AddLinked(MaskKind.NewKey, symbol);
            return cell.Build(use.Field);
        }

        return FieldMask.MaskKeys(use);
    }
}
