using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>Reads the tables, filters and values of one SQL statement whose parameters are filled in.</summary>
internal sealed class SqlUses
{
    private static readonly string[] _clauseEnds = ["RETURNING", "ORDER", "GROUP", "LIMIT", "FOR", "UNION"];

    /// <summary>A quoted name begins with a double quote, and a string with a single one.</summary>
    private readonly List<string> _tokens;

    private SqlUses(List<string> tokens) => _tokens = tokens;

    public static List<TableUse> Read(string sql) => [.. Split(sql).SelectMany(tokens => new SqlUses(tokens).List())];

    private static List<List<string>> Split(string sql)
    {
        var hasBackticks = sql.Contains('`', StringComparison.Ordinal) && !sql.Contains('"', StringComparison.Ordinal);
        var dialect = hasBackticks ? SqlDialect.Backticks : SqlDialect.DollarQuotes;
        List<List<string>> statements = [[]];
        for (var start = 0; start < sql.Length;)
        {
            var token = SqlLexer.Read(sql, start, dialect);
            var text = sql[start..token.End];
            start = token.End;
            if (text == ";")
            {
                statements.Add([]);
            }
            else if (token.Kind == SqlTokenKind.QuotedName || text == "`")
            {
                AddQuotedName(statements[^1], text);
            }
            else if (token.Kind != SqlTokenKind.Comment && !string.IsNullOrWhiteSpace(text))
            {
                statements[^1].Add(text);
            }
        }

        return statements;

        // A lone backtick is left where a string with a double quote has hidden the dialect.
        static void AddQuotedName(List<string> tokens, string text)
        {
            if (text.Length > 1)
            {
                tokens.Add($"\"{text[1..].TrimEnd(text[0])}");
            }
        }
    }

    private static string GetName(string token) => token.TrimStart('"');

    /// <summary>Returns whether an expression has no column, so that the client has decided its value.</summary>
    private static bool IsLiteral(List<string> expression)
    {
        var value = expression.TakeWhile(token => token != ":").ToList();
        return value.Count > 0 && value.TrueForAll(token => token[0] is '\'' or '-' or '.' or (>= '0' and <= '9')
            || token.StartsWith("E'", StringComparison.Ordinal) || token.ToUpperInvariant() is "TRUE" or "FALSE" or "NULL");
    }

    /// <summary>Splits at a separator that is outside of all parentheses.</summary>
    private static List<List<string>> SplitAt(List<string> tokens, string separator)
    {
        List<List<string>> parts = [[]];
        var depth = 0;
        foreach (var token in tokens)
        {
            depth += GetNesting(token);
            if (depth == 0 && token.Equals(separator, StringComparison.OrdinalIgnoreCase))
            {
                parts.Add([]);
            }
            else
            {
                parts[^1].Add(token);
            }
        }

        return parts;
    }

    private static int GetNesting(string token) => token switch
    {
        "(" or "[" => 1,
        ")" or "]" => -1,
        _ => 0,
    };

    /// <summary>Reads <c>alias.column = expression</c>; null for anything else.</summary>
    private static Equation? ReadEquation(List<string> tokens)
    {
        var sign = tokens.IndexOf("=");
        var isColumn = sign == 1 || (sign == 3 && tokens[1] == ".");
        return isColumn && SqlTokens.IsName(tokens[sign - 1]) ? new Equation(GetName(tokens[sign - 1]), tokens[(sign + 1)..]) : null;
    }

    private static Dictionary<string, string> ListLiterals(IEnumerable<Equation> equations)
    {
        var literals = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var equation in equations.Where(equation => IsLiteral(equation.Expression)))
        {
            literals[equation.Column] = string.Concat(equation.Expression.TakeWhile(token => token != ":"));
        }

        return literals;
    }

    private IEnumerable<TableUse> List()
    {
        for (var index = 0; index < _tokens.Count; index++)
        {
            var word = _tokens[index].ToUpperInvariant();
            var isRead = word is "FROM" or "JOIN" && !IsWord(index - 1, "DELETE") && !IsWord(index - 1, "DISTINCT");
            if (!(isRead || SqlSummary.IsWritingVerb(_tokens, index)) || SqlSummary.FindTable(_tokens, index) is not { } table)
            {
                continue;
            }

            var use = new TableUse(UseKind.Other, table) { IsSql = true };
            yield return word switch
            {
                "FROM" or "JOIN" => WithFilter(use with { Kind = UseKind.Read }, index),
                "INSERT" => WithInsertedValues(use with { Kind = UseKind.Insert }, index),
                "UPDATE" => WithAssignments(WithFilter(use with { Kind = UseKind.Update }, index), index),
                "DELETE" => WithFilter(use with { Kind = UseKind.Delete }, index),
                _ => use,
            };
        }
    }

    private bool IsWord(int index, string word) =>
        index >= 0 && index < _tokens.Count && _tokens[index].Equals(word, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the tokens from a position to the end of its subquery, or to one of some words.</summary>
    private List<string> ReadUntil(int start, params string[] ends)
    {
        var depth = 0;
        var tokens = new List<string>();
        foreach (var token in _tokens.Skip(start))
        {
            depth += GetNesting(token);
            if (depth < 0 || (depth == 0 && ends.Contains(token, StringComparer.OrdinalIgnoreCase)))
            {
                break;
            }

            tokens.Add(token);
        }

        return tokens;
    }

    private TableUse WithFilter(TableUse use, int verb)
    {
        var source = ReadUntil(verb, [.. _clauseEnds, "WHERE"]);
        var where = verb + source.Count;
        if (!IsWord(where, "WHERE"))
        {
            return use;
        }

        var filter = ReadUntil(where + 1, _clauseEnds);
        use = use with { Filter = string.Join(' ', filter), HasFurtherCondition = true };

        // With a join, a column may belong to another table.
        var hasJoin = SqlSummary.HasWord(source, "JOIN") || (use.Kind == UseKind.Read && source.Contains(","));
        if (hasJoin || SplitAt(filter, "OR").Count > 1)
        {
            return use;
        }

        var terms = SplitAt(filter, "AND");
        var conditions = ListLiterals(terms.Select(ReadEquation).OfType<Equation>());
        return use with { Conditions = conditions, HasFurtherCondition = terms.Count > 1 || conditions.Count == 0 };
    }

    private TableUse WithAssignments(TableUse use, int verb)
    {
        var set = verb + ReadUntil(verb, "SET").Count;
        var assignments = SplitAt(ReadUntil(set + 1, [.. _clauseEnds, "WHERE", "FROM"]), ",").Select(ReadEquation).OfType<Equation>();
        return WithEquations(use, [.. assignments]);
    }

    /// <summary>Reads the values if the statement has one row, and names its columns.</summary>
    private TableUse WithInsertedValues(TableUse use, int verb)
    {
        var target = ReadUntil(verb, "VALUES", "SELECT");
        var values = verb + target.Count;
        if (!IsWord(values, "VALUES") || !target.Contains("("))
        {
            return use;
        }

        var row = ReadUntil(values + 2);
        if (IsWord(values + row.Count + 3, ","))
        {
            return use;
        }

        var columns = SplitAt(ReadUntil(verb + target.IndexOf("(") + 1), ",");
        var cells = columns.Zip(SplitAt(row, ",")).Where(cell => cell.First.Count == 1);
        return WithEquations(use, [.. cells.Select(cell => new Equation(GetName(cell.First[0]), cell.Second))]);
    }

    private static TableUse WithEquations(TableUse use, List<Equation> equations) =>
        use with { Columns = equations.ConvertAll(equation => equation.Column), Values = ListLiterals(equations) };

    private sealed record Equation(string Column, List<string> Expression);
}
