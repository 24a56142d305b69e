using System.Text.RegularExpressions;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>A number in a column that is a new key of an unmoved sequence in every control. That may be chance.</summary>
/// <param name="Table">The qualified name of the table with the sequence.</param>
/// <param name="Position">Which number of the value it is, as the second is in <c>/shops/1/orders/1</c>.</param>
internal sealed partial record KeyAssumption(string Table, int Position)
{
    /// <returns>Null when no number is such a key.</returns>
    public static KeyAssumption? Find(List<FieldUse> uses)
    {
        var added = uses.FindAll(IsWritten);
        if (added.Count == 0 || added.Exists(use => use.Run.Keys.FindDeclared(use.Row, use.Field) is not null))
        {
            return null;
        }

        var candidates =
            from table in added[0].Run.Keys.UnmovedTables
            from position in Enumerable.Range(0, Number().Count(added[0].Field.Value!)).Reverse()
            select new KeyAssumption(table, position);
        return candidates.FirstOrDefault(candidate => added.TrueForAll(use => candidate.Apply(use) is not null));
    }

    public static bool IsWritten(FieldUse use) => use.Row.Kind != RowKind.Removed && use.Field.Value is not null;

    /// <returns>Null when the value has no such key there.</returns>
    public MaskedCell? Apply(FieldUse use)
    {
        var value = use.Field.Value ?? "";
        if (Number().Matches(value).ElementAtOrDefault(Position) is not { } number
            || use.Run.Keys.FindUnmoved(Table, number.Value) is not { } symbol)
        {
            return null;
        }

        var cell = new CellBuilder();
        cell.AddLiteral(value[..number.Index]);
        cell.AddLinked(MaskKind.NewKey, symbol, number.Value);
        cell.AddLiteral(value[(number.Index + number.Length)..]);
        return cell.Build(use.Field);
    }

    /// <summary>A whole number without its leading zeros, which is no part of a word or a fraction.</summary>
    [GeneratedRegex(@"(?<=(\A|[^0-9A-Za-z.])0{0,12})[1-9][0-9]*(?![0-9A-Za-z]|\.[0-9])", RegexOptions.ExplicitCapture)]
    private static partial Regex Number();
}
