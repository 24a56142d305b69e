using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Writes the rows in which two results differ, one on each line.</summary>
/// <param name="differences">The rows.</param>
/// <param name="writeOrder">The tables in the order in which the run has written them, in lower case. Parents come before children.</param>
/// <param name="mask">Hides secrets.</param>
internal sealed partial class DifferenceTable(List<RowDifference> differences, List<string> writeOrder, SecretMask mask)
{
    private const int MaxRows = 8;
    private const int MinRowsPerSide = 1;
    private const int MaxFields = 8;
    private const int MaxValueLength = 60;

    /// <summary>So many characters are shown before the first one in which two long values differ.</summary>
    private const int ContextLength = 20;

    private const int MaxPlainNumberLength = 4;

    private readonly Dictionary<bool, Dictionary<string, int>> _numbers = new() { [true] = [], [false] = [] };

    public List<string> ListLines(string expectedLabel, string seenLabel)
    {
        const string Both = "in both";
        var width = Math.Max(Both.Length, Math.Max(expectedLabel.Length, seenLabel.Length));
        var tables = SelectRows().GroupBy(row => row.Row.Table.Name).OrderBy(GetPosition).ThenBy(table => table.Key, StringComparer.Ordinal)
            .Select(table => table.ToList()).ToList();
        var rowsPerSide = Math.Max(MinRowsPerSide, MaxRows / tables.Sum(table => table.DistinctBy(row => row.IsExpected).Count()));
        var lines = new List<string>();
        var shownCount = 0;
        foreach (var table in tables.Take(MaxRows))
        {
            var expected = Format(table, isExpected: true, rowsPerSide);
            var seen = Format(table, isExpected: false, rowsPerSide);
            shownCount += expected.Count + seen.Count;
            var common = table[0].IsAboutReferences ? expected.Intersect(seen).ToList() : [];
            common.ForEach(row => Add(Both, row));
            expected.FindAll(row => !common.Contains(row)).ForEach(row => Add(expectedLabel, row));
            seen.FindAll(row => !common.Contains(row)).ForEach(row => Add(seenLabel, row));
        }

        if (tables.Sum(table => table.Count) - shownCount is > 0 and var rest)
        {
            lines.Add($"  and {SweepText.Count(rest, "further row")}");
        }

        if (differences.TrueForAll(row => row.IsExpected == differences[0].IsExpected))
        {
            Add(differences[0].IsExpected ? seenLabel : expectedLabel, "no such change");
        }

        if (differences[0].IsAboutReferences)
        {
            lines.Add("  The rows are the same, but their generated values (*1, *2) link them differently.");
        }

        return lines;

        void Add(string label, string row) => lines.Add($"  {label.PadRight(width)}  {row}");
    }

    /// <summary>Names a table by its schema or server too, if another one among the differences has the same name.</summary>
    private string Name(ResultRow row)
    {
        var namesakes = differences.Select(difference => difference.Row).Where(other => other.Table.Name == row.Table.Name).ToList();
        if (namesakes.Exists(other => other.Server != row.Server))
        {
            return $"{row.Table.Name} on {row.Server}";
        }

        return namesakes.Exists(other => other.Table.QualifiedName != row.Table.QualifiedName) ? row.Table.QualifiedName : row.Table.Name;
    }

    private string Describe(ResultRow row) => row switch
    {
        { Kind: RowKind.Removed, Counterpart: not null } => $"changed in {Name(row)}",
        { Kind: RowKind.Removed } => $"deleted from {Name(row)}",
        { Kind: RowKind.Added } => $"written to {Name(row)}",
        { Kind: RowKind.Sent } => $"sent to {row.Server}",
        { Server: "" } => "the response",
        _ => $"the response to {row.Server}",
    };

    private IEnumerable<RowDifference> SelectRows()
    {
        var added = differences.Where(row => row.Row.Kind == RowKind.Added).Select(row => (row.IsExpected, row.Row.Source)).ToHashSet();
        return differences.Where(row => !row.IsOldState || !added.Contains((row.IsExpected, row.Row.Source)));
    }

    private int GetPosition(IGrouping<string, RowDifference> table)
    {
        if (table.First().Row.Kind == RowKind.Response)
        {
            return int.MaxValue;
        }

        var position = writeOrder.IndexOf(table.Key.ToLowerInvariant());
        return position < 0 ? writeOrder.Count : position;
    }

    private List<string> Format(List<RowDifference> table, bool isExpected, int count)
    {
        var differing = DifferingFields.Find(table).ToHashSet();
        var opposite = table.FindAll(row => row.IsExpected != isExpected).ConvertAll(row => row.Masked);
        var rows = table.Where(row => row.IsExpected == isExpected).OrderBy(row => row.Masked.Text, StringComparer.Ordinal).Take(count);
        return [.. rows.Select(row => Format(row, differing, opposite))];
    }

    private string Format(RowDifference row, HashSet<string> differing, List<MaskedRow> opposite)
    {
        var cells = row.Masked.Cells;
        var important = cells.OrderBy(cell => !IsImportant(cell)).Take(MaxFields).ToHashSet();
        var texts = cells.Where(important.Contains).Select(cell =>
        {
            var other = opposite.Select(candidate => candidate.Find(cell.Name)).OfType<MaskedCell>()
                .MaxBy(found => found.Text == cell.Text ? -1 : cell.Text.AsSpan().CommonPrefixLength(found.Text));
            return Format(cell, other, row.IsExpected);
        });
        return $"{Describe(row.Row)} ({string.Join(", ", texts)}{(cells.Count > MaxFields ? ", …" : "")})";

        bool IsImportant(MaskedCell cell) => row.IsAboutReferences ? cell.Symbols.Count > 0 : differing.Contains(cell.Name);
    }

    private string Format(MaskedCell cell, MaskedCell? other, bool isExpected)
    {
        // A small number that no control has is masked, but it is what the reader must see.
        var isOddNumber = other is { Masks: [] }
            && cell.Field.Value is { Length: <= MaxPlainNumberLength } value && value.All(char.IsAsciiDigit);
        var text = Hide(cell, isOddNumber ? cell.Field.Value! : Number(cell, _numbers[isExpected]));
        var start = cell.Name.Length + 1;
        if (other is not null && other.Text != cell.Text && text.Length > start + MaxValueLength)
        {
            var common = text.AsSpan().CommonPrefixLength(Hide(other, Number(other, new(_numbers[isExpected]))));
            text = common > start + 2 * ContextLength ? $"{cell.Name}=…{text[(common - ContextLength)..]}" : text;
        }

        return mask.Shorten(text, cell.Name.Length + MaxValueLength);
    }

    /// <summary>Secrets are hidden before anything is cut or rewritten.</summary>
    private string Hide(MaskedCell cell, string text) =>
        ControlCharacters().Replace(mask.Apply($"{cell.Name}={PossibleSecrets.Hide(cell.Name, mask.Apply(text))}"), " ");

    private static string Number(MaskedCell cell, Dictionary<string, int> numbers)
    {
        if (cell.Text == MaskedCell.Null)
        {
            return "null";
        }

        var pieces = cell.Text.Replace(MaskedCell.Unlinked, '*').Split(MaskedCell.Linked);
        var text = new StringBuilder(pieces[0]);
        foreach (var (symbol, piece) in cell.Symbols.Zip(pieces.Skip(1)))
        {
            numbers.TryAdd(symbol, numbers.Count + 1);
            text.Append('*').Append(numbers[symbol]).Append(piece);
        }

        return text.ToString();
    }

    [GeneratedRegex(@"\p{Cc}+")]
    private static partial Regex ControlCharacters();
}
