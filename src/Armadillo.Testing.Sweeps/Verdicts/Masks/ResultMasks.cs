using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Masks the generated values of results. The evidence is that a sequence has made a value, or that controls differ in it.
/// </summary>
/// <remarks>
/// <para>The name or the shape of a value alone is never enough. Headers and the properties of messages are masked like fields.</para>
/// <para>
/// A number is a new key if the sweep has moved its sequence to a range that no other value uses, and the number lies in that range. The
/// other places that have the same number are still compared, and so is its order among the new keys.
/// </para>
/// <para>
/// A word or number is a generated value if no two controls have the same one there, and a revision if it differs and the kit recognizes
/// it, such as ArangoDB's <c>_rev</c>. The other places that have the same value are still compared, as are the text around it and the
/// order of ids that begin with a timestamp.
/// </para>
/// <para>
/// A time is masked if it differs between controls, or in each of them lies between the start and the end of that run. What is still
/// compared is its distance from the time of the run, to about a minute, so that an expiry in one hour differs from one in a day (a random
/// distance is compared only roughly); its order among the other times; and a fixed extension of an existing time, such as 30 more seconds.
/// </para>
/// <para>
/// Of a value that varies but may repeat, as a duration does, the text around it is still compared, and the amount by which a number has
/// changed. An array is compared as a set if the controls have the same elements in different orders.
/// </para>
/// </remarks>
internal sealed class ResultMasks
{
    private readonly Dictionary<ColumnId, FieldMask> _masks = [];
    private readonly Dictionary<ColumnId, KeyAssumption> _assumptions = [];

    /// <summary>The columns that follow the keys of a sequence that the reset leaves alone, and that is higher in each control.</summary>
    private readonly Dictionary<ColumnId, KeyAssumption> _followedKeys = [];

    /// <param name="groups">The results of the controls, grouped by what they have run, and the oldest first.</param>
    public ResultMasks(IEnumerable<IEnumerable<RunResult>> groups)
    {
        var runs = groups.Select(group => group.Select(result => new KeyedRun(result)).ToList()).ToList();
        var columns = FieldSamples.Collect(runs);
        foreach (var (column, samples) in columns)
        {
            var mask = FieldMask.Learn(samples);
            var key = KeyAssumption.Find([.. samples.SelectMany(series => series.Uses)]);
            if (mask is not null && key is not null && FieldMask.Agree(samples, use => key.Apply(use) ?? FieldMask.MaskKeys(use)))
            {
                _followedKeys[column] = key;
            }
            else if (mask is not null)
            {
                _masks[column] = mask;
            }
            else if (key is not null && !column.IsHeader)
            {
                _assumptions[column] = key;
            }
        }

        var counters = _masks.Where(entry => entry.Value.Variation.IsCounter).Select(entry => entry.Key).ToList();
        foreach (var column in counters)
        {
            var scope = counters.First(other => other == column || ShareNumbers(columns[column], columns[other]));
            _masks[column] = _masks[column] with { CounterScope = $"{scope}" };
        }

        if (runs.SelectMany(group => group).All(run => run.Result.Existing.Tables.Any()))
        {
            Origins = new ValueOrigins(MaskControls());
        }

        Sets = UnorderedArrays.Learn(MaskControls());

        List<List<MaskedResult>> MaskControls() => runs.ConvertAll(group => group.ConvertAll(run => Apply(run.Result)));
    }

    public ValueOrigins Origins { get; } = new([]);

    public UnorderedArrays Sets { get; } = new([]);

    /// <summary>Returns the columns that have a new key of an unmoved sequence in a result, as they have in every control.</summary>
    public HashSet<ColumnId> FindAssumedKeys(RunResult result)
    {
        var run = new KeyedRun(result);
        var columns = (_assumptions.Count == 0 ? [] : result.AllRows).SelectMany(run.ListUses).Where(KeyAssumption.IsWritten)
            .GroupBy(use => use.Column).Where(uses => _assumptions.ContainsKey(uses.Key));
        return [.. columns.Where(uses => uses.All(use => _assumptions[uses.Key].Apply(use) is not null)).Select(uses => uses.Key)];
    }

    /// <param name="result">The result.</param>
    /// <param name="assumedKeys">The columns in which the keys of unmoved sequences are masked too. Default: none.</param>
    public MaskedResult Apply(RunResult result, IReadOnlySet<ColumnId>? assumedKeys = null)
    {
        var run = new KeyedRun(result);
        return new MaskedResult(result, [.. result.Rows.Select(Mask)], [.. result.Responses.Select(row => row is null ? null : Mask(row))]);

        MaskedRow Mask(ResultRow row)
        {
            var cells = run.ListUses(row).ToLookup(use => use.IsHeader, use => Apply(use, assumedKeys));
            var masked = new MaskedRow(row, [.. cells[false].OfType<MaskedCell>()]) { Headers = [.. cells[true].OfType<MaskedCell>()] };
            return Sets.Apply(masked);
        }
    }

    /// <summary>Returns whether the controls prove that a field refers to the new rows of a table with an unmoved sequence.</summary>
    public bool FollowsKey(ResultRow row, Field field) =>
        _followedKeys.ContainsKey(new ColumnId(row.Table.QualifiedName, field.Column, IsHeader: false));

    /// <summary>Returns the fields and headers of a row that are left out of the comparison.</summary>
    public IEnumerable<Field> ListOmitted(ResultRow row)
    {
        return row.Fields.Where(field => IsOmitted(field, isHeader: false))
            .Concat(row.Headers.Where(header => IsOmitted(header, isHeader: true)));

        bool IsOmitted(Field field, bool isHeader) =>
            _masks.GetValueOrDefault(new ColumnId(row.Table.QualifiedName, field.Column, isHeader))?.Precision == MaskPrecision.Nothing;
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

    private MaskedCell? Apply(FieldUse use, IReadOnlySet<ColumnId>? assumedKeys)
    {
        var column = use.Column;
        if (_masks.TryGetValue(column, out var mask))
        {
            return mask.Apply(use) is { } masked ? Origins.Apply(masked, use) : null;
        }

        var key = assumedKeys?.Contains(column) == true ? _assumptions[column] : _followedKeys.GetValueOrDefault(column);
        return key?.Apply(use) ?? FieldMask.MaskKeys(use);
    }
}
