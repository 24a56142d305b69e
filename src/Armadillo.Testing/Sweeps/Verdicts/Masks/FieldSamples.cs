namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>A run with its new keys.</summary>
internal sealed record KeyedRun(RunResult Result)
{
    private readonly Dictionary<IReadOnlyList<Field>, ILookup<string, string?>> _counterparts = [];

    public NewKeys Keys { get; } = new(Result);

    /// <summary>A document may have thousands of fields, so they are not searched one by one.</summary>
    public string? GetCounterpartValue(ResultRow row, string name)
    {
        if (row.Counterpart is not { } fields)
        {
            return null;
        }

        if (!_counterparts.TryGetValue(fields, out var values))
        {
            values = _counterparts[fields] = fields.ToLookup(field => field.Name, field => field.Value);
        }

        return values[name].FirstOrDefault();
    }
}

/// <summary>One value, and where it stands.</summary>
internal readonly record struct FieldUse(KeyedRun Run, ResultRow Row, Field Field);

/// <summary>The values of one column in controls that should agree: they have run the same actions, and have as many rows.</summary>
/// <param name="Runs">The values of each control, the oldest control first.</param>
internal sealed record FieldSeries(List<List<FieldUse>> Runs)
{
    public IEnumerable<FieldUse> Uses => Runs.SelectMany(run => run);

    /// <summary>Returns the features that the controls do not all have equally often.</summary>
    public IEnumerable<T> FindVarying<T>(Func<FieldUse, IEnumerable<T>> getFeatures)
        where T : notnull => Multisets.FindUnequal([.. Runs.Select(run => run.SelectMany(getFeatures))]);
}

/// <summary>Identifies the fields that share a mask.</summary>
/// <param name="Table">The qualified name of the table.</param>
/// <param name="Column">The path of the field, without positions.</param>
internal readonly record struct ColumnId(string Table, string Column)
{
    public static ColumnId Of(ResultRow row, Field field) => new(row.Table.QualifiedName, field.Column);
}

/// <summary>Sorts the values of the controls by their columns.</summary>
internal static class FieldSamples
{
    /// <param name="groups">The controls, grouped by what they have run.</param>
    public static Dictionary<ColumnId, List<FieldSeries>> Collect(IEnumerable<IReadOnlyList<KeyedRun>> groups)
    {
        var columns = new Dictionary<ColumnId, List<FieldSeries>>();
        foreach (var group in groups)
        {
            var tables = group.SelectMany(run => run.Result.AllRows.GroupBy(row => (row.Kind, row.Source), row => (Run: run, Row: row)));

            // A row that only some controls have would make each of its values look generated.
            foreach (var comparable in tables.GroupBy(rows => (rows.Key, Count: rows.Count())).Where(runs => runs.Count() > 1))
            {
                var uses = comparable.Select(rows => rows
                    .SelectMany(entry => entry.Row.Fields.Select(field => new FieldUse(entry.Run, entry.Row, field)))
                    .ToLookup(use => ColumnId.Of(use.Row, use.Field))).ToList();
                foreach (var column in uses.SelectMany(run => run.Select(values => values.Key)).Distinct())
                {
                    columns.TryAdd(column, []);
                    columns[column].Add(new FieldSeries(uses.ConvertAll(run => run[column].ToList())));
                }
            }
        }

        return columns;
    }
}
