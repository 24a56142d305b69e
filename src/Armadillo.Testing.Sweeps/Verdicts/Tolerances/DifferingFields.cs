using Armadillo.Testing.Records;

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

    /// <summary>Returns whether the rows have the same values, and differ only in the order of an array.</summary>
    public static bool AreOnlyPositions(List<RowDifference> differences)
    {
        var sides = differences.ToLookup(difference => difference.IsExpected, difference => difference.Masked);
        return Multisets.FindUnequal([ListCells(sides[true]), ListCells(sides[false])]).Count == 0
            && Find(differences).Exists(name => Field.FindPositions(name).Any());

        static IEnumerable<(string, string)> ListCells(IEnumerable<MaskedRow> rows) =>
            rows.SelectMany(row => row.Cells).Select(cell => (cell.Field.Column, cell.Text));
    }
}
