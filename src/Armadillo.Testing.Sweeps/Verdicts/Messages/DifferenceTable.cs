using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Records;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>A value of a row, such as <c>points=5</c>, and whether the row is wrong because of it.</summary>
internal sealed record DifferenceCell(string Text, bool Differs);

/// <summary>A row that only one of two results has, or a remark about such rows.</summary>
/// <param name="Label">Names the result; empty for a remark.</param>
/// <param name="Text">Where the row is, or the remark.</param>
/// <param name="Cells">Its values; null when it is no row.</param>
internal sealed record DifferenceLine(string Label, string Text, IReadOnlyList<DifferenceCell>? Cells = null)
{
    public string Content => Cells is null ? Text : $"{Text} ({string.Join(", ", Cells.Select(cell => cell.Text))})";
}

/// <summary>Writes the rows in which two results differ, one on each line.</summary>
/// <param name="differences">The rows.</param>
/// <param name="writeOrder">The tables in the order in which the run has written them, in lower case. Parents come before children.</param>
/// <param name="allRows">All rows of both results.</param>
/// <param name="mask">Hides secrets.</param>
internal sealed partial class DifferenceTable(
    List<RowDifference> differences, List<string> writeOrder, IEnumerable<ResultRow> allRows, SecretMask mask)
{
    private const string Unchanged = "(unchanged)";
    private const int MaxRows = 8;
    private const int MinRowsPerSide = 1;
    private const int MaxFields = 8;
    private const int MaxValueLength = 60;

    /// <summary>So many characters are shown before the first one in which two long values differ.</summary>
    private const int ContextLength = 20;

    private const int MaxPlainNumberLength = 4;
    private const string Both = "in both";

    private readonly Dictionary<bool, Dictionary<string, int>> _numbers = new() { [true] = [], [false] = [] };

    private readonly Dictionary<string, SeededValues> _deleted = allRows.Where(row => row is { Kind: RowKind.Removed, Counterpart: null })
        .GroupBy(row => row.Source, row => row.Fields).ToDictionary(rows => rows.Key, rows => new SeededValues(rows));

    private readonly Dictionary<IReadOnlyList<Field>, SeededValues> _oldStates = [];

    /// <summary>Returns the lines as text, with their labels in one column.</summary>
    public static IEnumerable<string> Align(IReadOnlyList<DifferenceLine> lines)
    {
        var width = lines.Select(line => line.Label.Length).DefaultIfEmpty().Max();
        return lines.Select(line => line.Label.Length == 0 ? $"  {line.Content}" : $"  {line.Label.PadRight(width)}  {line.Content}");
    }

    public List<string> ListLines(string expectedLabel, string seenLabel) => [.. Align(List(expectedLabel, seenLabel))];

    public List<DifferenceLine> List(string expectedLabel, string seenLabel)
    {
        var tables = SelectRows().GroupBy(row => row.Row.Table.Name).OrderBy(GetPosition).ThenBy(table => table.Key, StringComparer.Ordinal)
            .Select(table => table.ToList()).ToList();
        var rowsPerSide = Math.Max(MinRowsPerSide, MaxRows / tables.Sum(table => table.DistinctBy(row => row.IsExpected).Count()));
        var lines = new List<DifferenceLine>();
        var shownCount = 0;
        foreach (var table in tables.Take(MaxRows))
        {
            var expected = Format(table, isExpected: true, rowsPerSide);
            var seen = Format(table, isExpected: false, rowsPerSide);
            shownCount += expected.Count + seen.Count;
            var comparable = table[0].IsAboutReferences ? seen : [];
            var common = expected.IntersectBy(comparable.Select(row => row.Content), row => row.Content).ToList();
            lines.AddRange(common.Select(row => row with { Label = Both }));
            lines.AddRange(expected.Where(IsOwn).Select(row => row with { Label = expectedLabel }));
            lines.AddRange(seen.Where(IsOwn).Select(row => row with { Label = seenLabel }));

            bool IsOwn(DifferenceLine row) => !common.Exists(other => other.Content == row.Content);
        }

        if (tables.Sum(table => table.Count) - shownCount is > 0 and var rest)
        {
            lines.Add(new DifferenceLine("", $"and {SweepText.Count(rest, "further row")}"));
        }

        if (differences.TrueForAll(row => row.IsExpected == differences[0].IsExpected))
        {
            lines.Add(new DifferenceLine(differences[0].IsExpected ? seenLabel : expectedLabel, "no such change"));
        }

        if (differences[0].IsAboutReferences)
        {
            lines.Add(new DifferenceLine("", "The rows are the same, but their generated values (*1, *2) link them differently."));
        }

        return lines;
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

    private List<DifferenceLine> Format(List<RowDifference> table, bool isExpected, int count)
    {
        var differing = DifferingFields.Find(table).ToHashSet();
        var opposite = table.FindAll(row => row.IsExpected != isExpected).ConvertAll(row => row.Masked);
        var rows = table.Where(row => row.IsExpected == isExpected).OrderBy(row => row.Masked.Text, StringComparer.Ordinal).Take(count);
        return [.. rows.Select(row => Format(row, differing, opposite))];
    }

    private DifferenceLine Format(RowDifference row, HashSet<string> differing, List<MaskedRow> opposite)
    {
        // Without a row on the other side, all columns differ. Of a changed record, those that were changed tell the most.
        var cells = row.Masked.Cells;
        HashSet<string> changed = row.Row.Counterpart is null ? [] : [.. row.Row.ListChangedFields()];
        var important = cells.Where(MayBeShown).OrderBy(cell => !Differs(cell)).ThenBy(cell => !differing.Contains(cell.Name))
            .ThenBy(cell => !changed.Contains(cell.Field.Name)).Take(MaxFields).ToHashSet();
        var shown = cells.Where(important.Contains).Select(cell =>
        {
            var other = opposite.Select(candidate => candidate.Find(cell.Name)).OfType<MaskedCell>()
                .MaxBy(found => found.Text == cell.Text ? -1 : cell.Text.AsSpan().CommonPrefixLength(found.Text));
            var text = IsKeyOrWritten(cell) ? Format(cell, other, row.IsExpected) : Hide(cell, Unchanged);
            return new DifferenceCell(text, Differs(cell));
        }).ToList();
        if (cells.Count > shown.Count)
        {
            shown.Add(new DifferenceCell("…", Differs: false));
        }

        return new DifferenceLine("", Describe(row.Row).ReplaceLineEndings(" "), shown);

        bool IsKeyOrWritten(MaskedCell cell) => row.Row.Table.KeyFields.Contains(cell.Name) || IsWritten(row.Row, cell.Field);

        bool MayBeShown(MaskedCell cell) => IsKeyOrWritten(cell)
            || (row.Row.Kind == RowKind.Added && Differs(cell) && opposite.Exists(other => IsWrittenIn(other, cell.Name)));

        bool IsWrittenIn(MaskedRow other, string name) => other.Find(name) is { } cell && IsWritten(other.Row, cell.Field);

        bool Differs(MaskedCell cell)
        {
            if (row.IsAboutReferences)
            {
                return cell.Symbols.Count > 0;
            }

            return differing.Contains(cell.Name) && (opposite.Count > 0 || changed.Contains(cell.Field.Name));
        }
    }

    /// <summary>Returns whether a value comes from the action, and not from the seed.</summary>
    private bool IsWritten(ResultRow row, Field value) => row switch
    {
        { Kind: RowKind.Removed } => false,
        { Kind: RowKind.Added, Counterpart: { } before } => !before.Contains(value) && !GetValues(before).Contains(value),
        { Kind: RowKind.Added } => _deleted.GetValueOrDefault(row.Source)?.Contains(value) != true,
        _ => true,
    };

    private SeededValues GetValues(IReadOnlyList<Field> row) =>
        _oldStates.TryGetValue(row, out var values) ? values : _oldStates[row] = new SeededValues([row]);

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
