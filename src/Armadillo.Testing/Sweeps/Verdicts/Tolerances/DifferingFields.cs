namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Finds the fields in which missing rows differ from surplus ones.</summary>
internal static class DifferingFields
{
    public static List<string> Find(IEnumerable<RowDifference> differences)
    {
        var sides = differences.ToLookup(difference => difference.IsExpected, difference => difference.Masked);
        var unequal = Multisets.FindUnequal([ListCells(sides[true]), ListCells(sides[false])]);
        return [.. unequal.Select(cell => cell.Name).Distinct()];

        static IEnumerable<(string Name, string Text)> ListCells(IEnumerable<MaskedRow> rows) =>
            rows.SelectMany(row => row.Cells.Select(cell => (cell.Name, cell.Text)));
    }
}
