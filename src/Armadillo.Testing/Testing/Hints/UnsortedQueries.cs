using System.Text.RegularExpressions;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Hints;

/// <summary>Recognizes the queries whose result changes with the order in which a table stores its rows.</summary>
internal static partial class UnsortedQueries
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.Singleline;

    /// <summary>Returns false in doubt: for an aggregate, for a search by equality, and for an order without ties in the sample.</summary>
    public static bool DependsOnOrder(string sql, RecordTable sample)
    {
        var source = new Regex($@"\bFROM\s+(""?\w+""?\.)?""?{Regex.Escape(sample.Name)}(?!\w)", Options);
        return sql.Split(';').Any(query => Select().IsMatch(query) && source.IsMatch(query) && !HasFixedResult(query, sample));
    }

    private static bool HasFixedResult(string query, RecordTable sample)
    {
        if (Aggregate().IsMatch(query) || SearchByEquality().IsMatch(query))
        {
            return true;
        }

        return Order().Match(query) is { Success: true } order && !HasTies(order.Value, sample);
    }

    private static bool HasTies(string order, RecordTable sample)
    {
        var rows = sample.Records.ConvertAll(record => FieldParser.Parse("value", record, keepsNames: true));
        var columns = rows.Take(1).SelectMany(row => row).Select(field => field.Name).Where(name => HintEvidence.Mentions(order, name))
            .ToHashSet();
        var keys = rows.Select(row => string.Join('\0', row.Where(field => columns.Contains(field.Name)).Select(field => field.Value)));
        return columns.Count > 0 && keys.Distinct().Count() < rows.Count;
    }

    [GeneratedRegex(@"^\s*SELECT\b", Options | RegexOptions.Multiline)]
    private static partial Regex Select();

    [GeneratedRegex(@"\b(count|sum|min|max|avg|bool_and|bool_or|exists)\s*\(", Options)]
    private static partial Regex Aggregate();

    [GeneratedRegex(@"\bWHERE\b.*((?<![<>!])=|\bIN\b)", Options)]
    private static partial Regex SearchByEquality();

    [GeneratedRegex(@"\bORDER\s+BY\b.*", Options)]
    private static partial Regex Order();
}
