using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>The numbers that sequences have handed out during one run.</summary>
/// <remarks>
/// <para>
/// The PostgreSQL and MariaDB kits move each sequence to a range that no other value uses, because a new key such as 1 cannot be told from
/// any other 1 in the data. They leave the sequences alone if the action then behaves differently. They do not move a sequence that is in
/// <c>ExcludeFromReset</c>, one from MariaDB's <c>CREATE SEQUENCE</c>, or a PostgreSQL sequence with a cache, a cycle or an increment other
/// than 1. The sequences of a server without a kit are not moved either.
/// </para>
/// <para>
/// Without the move, the sweep can follow a new key only through foreign keys, unless its sequence is in <c>ExcludeFromReset</c>. If such a
/// key is copied to another field, the summary says so under <c>Not compared</c>.
/// </para>
/// </remarks>
internal sealed partial class NewKeys
{
    /// <summary>Transactions that were rolled back have used up numbers too.</summary>
    private const int SpareCount = 200;

    private const int MaxAttempts = 4;

    /// <summary>The used part of the range of each sequence that was moved.</summary>
    private readonly List<(long Start, long End)> _ranges;

    /// <summary>The new numbers of the tables whose sequences were not moved.</summary>
    private readonly HashSet<(string Table, string? Number)> _unmoved;

    public NewKeys(RunResult result)
    {
        var numbers = result.Rows.Where(row => row.Table.SequenceField is not null)
            .ToLookup(row => row.Kind, row => (Table: row.Table.QualifiedName, Number: row.GetValue(row.Table.SequenceField)));
        var stored = numbers[RowKind.Added].Select(key => Parse(key.Number)).OfType<long>().ToList();
        _ranges = [.. result.KeyRanges.Select(start => (start, FindEnd(start, stored, result.Rows.Count)))];
        _unmoved = [.. numbers[RowKind.Added].Except(numbers[RowKind.Removed]).Where(key => key.Number is { } text && !IsMoved(text))];
    }

    /// <summary>The tables whose new numbers are known only in their own column and through foreign keys.</summary>
    public IEnumerable<string> UnmovedTables => _unmoved.Select(key => key.Table).Distinct();

    /// <summary>Returns the symbol of a number of a table whose sequence was not moved; null when that table has no such new row.</summary>
    public string? FindUnmoved(string? table, string number) => _unmoved.Contains((table ?? "", number)) ? $"{table} {number}" : null;

    /// <summary>Returns the symbol of a field that the schema declares as a key or a foreign key, if it has an unmoved number.</summary>
    public string? FindDeclared(ResultRow row, Field field)
    {
        if (field.Name == row.Table.SequenceField)
        {
            return FindUnmoved(row.Table.QualifiedName, field.Value!);
        }

        return FindUnmoved(row.Table.References.GetValueOrDefault(field.Name), field.Value!);
    }

    /// <summary>Returns the keys in a value, without leading zeros, and the texts between them.</summary>
    public IEnumerable<(string Text, bool IsKey)> Split(string value)
    {
        var position = 0;
        if (_ranges.Count > 0 && value.Length >= KeyRanges.MinDigits)
        {
            foreach (var match in LongNumber().Matches(value).Where(match => IsMoved(match.Value)))
            {
                var key = match.Value.TrimStart('0');
                yield return (value[position..(match.Index + match.Length - key.Length)], false);
                yield return (key, true);
                position = match.Index + match.Length;
            }
        }

        yield return (value[position..], false);
    }

    /// <summary>A large transaction that is retried stores numbers far beyond the count of its rows.</summary>
    private static long FindEnd(long start, List<long> stored, int rowCount)
    {
        var limit = start + Math.Max(KeyRanges.Size, (long)MaxAttempts * rowCount);
        return stored.Where(number => number < limit).Append(start + rowCount).Max() + SpareCount;
    }

    private static long? Parse(string? text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private bool IsMoved(string text) => Parse(text) is { } number && _ranges.Exists(range => number >= range.Start && number < range.End);

    [GeneratedRegex("[0-9]{8,}")]
    private static partial Regex LongNumber();
}
