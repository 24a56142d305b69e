using System.Text.RegularExpressions;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>A field that may refer to the new rows of a table.</summary>
/// <param name="Table">The name of the table.</param>
/// <param name="Source">The source of the row with the field.</param>
/// <param name="Field">For example <c>audit.note</c>.</param>
internal sealed record UnmovedReference(string Table, string Source, string Field);

/// <summary>
/// Finds the tables whose sequences were not moved, and whose new keys the actions copy to a field without a foreign key. Such a copy
/// cannot be told from another number, unless the sequence is excluded from the reset, so that the key differs between the controls.
/// </summary>
internal static partial class UnmovedReferences
{
    /// <summary>Returns the fields. A field counts if it has a new key in all controls of one order.</summary>
    public static IEnumerable<UnmovedReference> Find(AllowedResults allowed) => allowed.Controls
        .GroupBy(control => (control.Order, control.HasRestart), control => List(control.Result, allowed.Masks))
        .SelectMany(runs => runs.Aggregate((common, run) => common.Intersect(run)))
        .Distinct();

    private static IEnumerable<UnmovedReference> List(RunResult result, ResultMasks masks)
    {
        var keys = new NewKeys(result);
        var tables = result.Rows.Select(row => row.Table).IntersectBy(keys.UnmovedTables, table => table.QualifiedName).ToList();
        return
            from row in result.AllRows
            where tables.Count > 0 && row.Kind != RowKind.Removed
            from field in row.Fields.Except(row.Counterpart ?? [])
            where field.Value is not null && keys.FindDeclared(row, field) is null && !masks.FollowsKey(row, field)
            where !Guid.TryParse(field.Value, out _)
            from table in tables
            where Number().Matches(field.Value!).Any(number => keys.FindUnmoved(table.QualifiedName, number.Value) is not null)
            select new UnmovedReference(table.Name, row.Source, $"{row.Table.Name}.{field.Column}");
    }

    /// <summary>Matches a number without its leading zeros.</summary>
    [GeneratedRegex("[1-9][0-9]*")]
    private static partial Regex Number();
}
