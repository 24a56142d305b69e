using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Turns what the callers were told into rows.</summary>
internal static class ResponseRows
{
    public const string TableName = "response";
    public const string StatusField = "status";
    public const string LocationField = "Location";

    /// <summary>The field of a body that is not a JSON object.</summary>
    public const string ValueField = "value";

    private static readonly RecordTable _table = new(TableName, TableName);

    /// <returns>One row for each action; null for one that has not run.</returns>
    public static List<ResultRow?> List(IReadOnlyList<ActionOutcome?> outcomes)
    {
        var rows = new List<ResultRow?>();
        foreach (var (index, outcome) in outcomes.Index())
        {
            var action = outcomes.Count == 1 ? "" : $"{SweepActions.GetLetter(index)}";
            rows.Add(outcome is null ? null : Create(action, outcome));
        }

        return rows;
    }

    private static ResultRow Create(string action, ActionOutcome outcome)
    {
        List<Field> fields = [new Field(StatusField, outcome.Status)];
        if (outcome.Location is { } location)
        {
            fields.Add(new Field(LocationField, location));
        }

        if (outcome.Exception is { } exception)
        {
            fields.Add(new Field("message", exception.Message));
        }

        if (outcome.Body is { Length: > 0 } body)
        {
            fields.AddRange(FieldParser.Parse(ValueField, body).Select(AvoidReservedName));
        }

        return new ResultRow(RowKind.Response, action, _table, fields) { Headers = HeaderFields.Select(outcome.Headers) };
    }

    private static Field AvoidReservedName(Field field) =>
        field.Name is StatusField or LocationField ? field with { Name = $"body.{field.Name}" } : field;
}
