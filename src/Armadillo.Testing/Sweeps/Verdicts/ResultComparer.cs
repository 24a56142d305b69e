using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>A row that only one of two results has.</summary>
/// <param name="IsExpected">Whether it is missing, as opposed to surplus.</param>
/// <param name="Row">The row.</param>
/// <param name="Cells">Its fields with generated values masked.</param>
internal sealed record RowDifference(bool IsExpected, ResultRow Row, IReadOnlyList<(string Name, string Text)> Cells)
{
    /// <summary>Whether the other result has the same row, and only its references to other new rows differ.</summary>
    public bool IsAboutReferences { get; init; }
}

/// <summary>Compares results without their generated values, but with the references that these make between new rows.</summary>
/// <param name="generated">Knows the generated values.</param>
/// <param name="ignored">The tables and fields that the test has excluded.</param>
internal sealed class ResultComparer(GeneratedValues generated, ResetExclusions ignored)
{
    /// <summary>References are followed through so many rows.</summary>
    private const int ReferenceDepth = 4;

    /// <summary>
    /// Returns the rows that the test has not excluded, without those that have changed only in times and excluded fields.
    /// </summary>
    public static List<ResultRow> Filter(IEnumerable<ResultRow> rows, ResetExclusions ignored)
    {
        var kept = rows.Where(row => !IsIgnored(row, "", ignored))
            .Select(row => row with { Fields = [.. row.Fields.Where(field => !IsIgnored(row, $".{field.Name}", ignored))] }).ToList();
        var result = new List<ResultRow>();
        foreach (var equal in kept.GroupBy(GetTimelessText))
        {
            var pairs = Math.Min(equal.Count(row => row.Kind == RowKind.Removed), equal.Count(row => row.Kind == RowKind.Added));
            result.AddRange(equal.GroupBy(row => row.Kind).SelectMany(ofKind => ofKind.Skip(pairs)));
        }

        return result;
    }

    /// <summary>Returns the rows without the exact copies of messages, which at-least-once delivery allows.</summary>
    public static List<ResultRow> WithoutCopies(List<ResultRow> rows) =>
        [.. rows.Where(row => !row.MayBeRepeated), .. rows.Where(row => row.MayBeRepeated).DistinctBy(GetTimelessText)];

    public List<RowDifference> Compare(IEnumerable<ResultRow> expected, IEnumerable<ResultRow> seen)
    {
        var (one, other) = (Filter(expected, ignored), Filter(seen, ignored));
        var differences = Compare(Mask(one, masksLoose: false), Mask(other, masksLoose: false));

        // Without a foreign key, a number may or may not refer to a new row. That matters only when the rows have got other numbers.
        if (differences.Count > 0 && !ListNumbering(one).SequenceEqual(ListNumbering(other)))
        {
            differences = Compare(Mask(one, masksLoose: true), Mask(other, masksLoose: true));
        }

        return differences;
    }

    /// <summary>Returns the key of an entry of a cache with generated parts masked; null for other rows.</summary>
    public string? GetCacheKey(ResultRow row) => row.Table.CacheKeyField is { } name
        ? $"{row.Server} {row.Table.QualifiedName} {generated.Mask(row, (name, row.GetValue(name)), [], masksLoose: false, [])}"
        : null;

    private static bool IsIgnored(ResultRow row, string field, ResetExclusions ignored)
    {
        if (ignored.IsEmpty)
        {
            return false;
        }

        // A field stands for those within it, and a qualified name may be given without its database.
        string[] tables =
            [row.Table.Name, row.Table.QualifiedName, row.Table.QualifiedName.Split('.', 2)[^1], $"{row.Server}.{row.Table.Name}"];
        var paths = Enumerable.Range(2, Math.Max(0, field.Length - 2)).Where(end => field[end] is '.' or '[').Select(end => field[..end]);
        return paths.Append(field).Any(path => ignored.Contains([.. tables.Select(table => table + path)]))
            || (field.Length == 0 && row.Kind != RowKind.Response
                && ignored.Contains(row.Server, row.GetValue(row.Table.CacheKeyField) ?? row.Server));
    }

    private static string GetTimelessText(ResultRow row) => string.Join(
        '\n', row.Fields.Select(field => $"{field.Name}={GeneratedValues.WithoutTimes(field.Value) ?? "\0"}")
            .Prepend($"{row.Server} {row.Table.QualifiedName}"));

    private static List<RowDifference> Compare(List<MaskedRow> expected, List<MaskedRow> seen)
    {
        var differences = Subtract(expected, seen, row => row.Text);
        if (differences.Count > 0)
        {
            return differences;
        }

        Link(expected);
        Link(seen);
        return Subtract(expected, seen, row => row.Color).ConvertAll(difference => difference with { IsAboutReferences = true });
    }

    private static List<RowDifference> Subtract(List<MaskedRow> expected, List<MaskedRow> seen, Func<MaskedRow, string> getKey)
    {
        var (ones, others) = (expected.ToLookup(getKey), seen.ToLookup(getKey));
        var missing = ones.SelectMany(equal => equal.Skip(others[equal.Key].Count())).Select(row => row.ToDifference(isExpected: true));
        var surplus = others.SelectMany(equal => equal.Skip(ones[equal.Key].Count())).Select(row => row.ToDifference(isExpected: false));
        return [.. missing, .. surplus];
    }

    /// <summary>
    /// Gives each row a hash of the rows with which it shares generated values. That is color refinement, which tells most graphs apart:
    /// https://en.wikipedia.org/wiki/Colour_refinement_algorithm.
    /// </summary>
    private static void Link(List<MaskedRow> rows)
    {
        for (var round = 0; round < ReferenceDepth; round++)
        {
            var colors = rows.SelectMany(row => row.Symbols.Select((symbol, position) => (symbol, Use: $"{position} {row.Color}")))
                .GroupBy(use => use.symbol, use => use.Use)
                .ToDictionary(uses => uses.Key, uses => Hash(uses.Order(StringComparer.Ordinal)));
            rows.ForEach(row => row.Color = Hash(row.Symbols.Select(symbol => colors[symbol]).Prepend(row.Text)));
        }

        static string Hash(IEnumerable<string> parts) =>
            Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', parts))));
    }

    private List<string> ListNumbering(List<ResultRow> rows) =>
    [
        .. Mask(rows, masksLoose: true).Where(row => row.Row.Table.SequenceField is not null)
            .Select(row => $"{row.Row.GetValue(row.Row.Table.SequenceField)} {row.Text}").Order(StringComparer.Ordinal),
    ];

    private List<MaskedRow> Mask(List<ResultRow> rows, bool masksLoose)
    {
        var newKeys = GeneratedValues.FindNewKeys(rows);
        return rows.ConvertAll(row =>
        {
            var symbols = new List<string>();
            var cells = row.Fields.Select(field => (field.Name, Text: generated.Mask(row, field, newKeys, masksLoose, symbols))).ToList();
            return new MaskedRow(row, cells, symbols);
        });
    }

    private sealed class MaskedRow(ResultRow row, List<(string Name, string Text)> cells, List<string> symbols)
    {
        public ResultRow Row => row;

        public List<string> Symbols => symbols;

        public string Text { get; } = $"{row.Kind} {row.Server} {row.Table.QualifiedName}\n{string.Join('\n', cells)}";

        public string Color { get => field ?? Text; set; }

        public RowDifference ToDifference(bool isExpected) =>
            new(isExpected, row, cells.ConvertAll(cell => (cell.Name, cell.Text.Replace(GeneratedValues.Placeholder, '*'))));
    }
}
