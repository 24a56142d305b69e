using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>A run with its new keys.</summary>
internal sealed record KeyedRun(RunResult Result)
{
    private readonly Dictionary<IReadOnlyList<Field>, OtherState> _counterparts = [];

    public NewKeys Keys { get; } = new(Result);

    /// <summary>Returns the fields and the headers of a row.</summary>
    public IEnumerable<FieldUse> ListUses(ResultRow row) => row.Fields.Select(field => new FieldUse(this, row, field))
        .Concat(row.Headers.Select(header => new FieldUse(this, row, header) { IsHeader = true }));

    /// <returns>Null for a row that is no changed record.</returns>
    public OtherState? GetCounterpart(ResultRow row)
    {
        if (row.Counterpart is not { } fields)
        {
            return null;
        }

        if (!_counterparts.TryGetValue(fields, out var state))
        {
            state = _counterparts[fields] = new OtherState(fields);
        }

        return state;
    }
}

/// <summary>Another state of a record. A document may have thousands of fields, so they are not searched one by one.</summary>
internal sealed class OtherState(IReadOnlyList<Field> fields)
{
    private readonly ILookup<string, string?> _values = fields.ToLookup(field => field.Name, field => field.Value);
    private readonly HashSet<Field> _inColumns = [.. fields.Select(field => field with { Name = field.Column })];

    public string? GetValue(string name) => _values[name].FirstOrDefault();

    /// <summary>Returns whether it has the same value. An element that has only moved within its array is the same.</summary>
    public bool Has(Field field) => _inColumns.Contains(field with { Name = field.Column });
}

/// <summary>One value, and where it stands.</summary>
internal readonly record struct FieldUse(KeyedRun Run, ResultRow Row, Field Field)
{
    public bool IsHeader { get; init; }

    public ColumnId Column => new(Row.Table.QualifiedName, Field.Column, IsHeader);

    /// <summary>The state of its record before the run; null unless it is in the new state of a changed record.</summary>
    public OtherState? Before => Row.Kind == RowKind.Added ? Run.GetCounterpart(Row) : null;
}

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
/// <param name="IsHeader">Whether they are headers.</param>
internal readonly record struct ColumnId(string Table, string Column, bool IsHeader = false);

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
                var uses = comparable.Select(rows => rows.SelectMany(entry => entry.Run.ListUses(entry.Row)).ToLookup(use => use.Column))
                    .ToList();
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
