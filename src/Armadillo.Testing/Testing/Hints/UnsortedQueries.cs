using System.Text.RegularExpressions;

namespace Armadillo.Testing.Hints;

/// <summary>Recognizes the queries whose result changes with the order in which a table stores its rows.</summary>
internal static partial class UnsortedQueries
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.Singleline;

    /// <summary>Returns false in doubt: for an aggregate, for a search by equality, and for an order that includes the key.</summary>
    public static bool DependsOnOrder(string sql, string table, IReadOnlyList<string> key)
    {
        var source = new Regex($@"\bFROM\s+(""?\w+""?\.)?""?{Regex.Escape(table)}(?!\w)", Options);
        return sql.Split(';').Any(query => Select().IsMatch(query) && source.IsMatch(query) && !HasFixedResult(query, key));
    }

    private static bool HasFixedResult(string query, IReadOnlyList<string> key)
    {
        if (Aggregate().IsMatch(query) || SearchByEquality().IsMatch(query))
        {
            return true;
        }

        return Order().Match(query) is { Success: true } order && key.All(column => HintEvidence.Mentions(order.Value, column));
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
