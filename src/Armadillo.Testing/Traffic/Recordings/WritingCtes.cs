using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Recordings;

/// <summary>What the count in the response to a statement says about the rows that its common table expressions have changed.</summary>
internal enum CteRowCount
{
    /// <summary>No such expression writes, or the statement returns one row for each changed one.</summary>
    Right,

    /// <summary>The count is that of the outer statement, and may differ.</summary>
    Doubtful,

    /// <summary>The statement returns one row, whatever it changes.</summary>
    Meaningless,
}

/// <summary>Reads statements such as <c>WITH gone AS (DELETE …) SELECT …</c>, of which the server counts only the outer part.</summary>
internal static class WritingCtes
{
    private static readonly string[] _aggregates =
        ["COUNT", "SUM", "MIN", "MAX", "AVG", "BOOL_AND", "BOOL_OR", "ARRAY_AGG", "STRING_AGG", "JSON_AGG", "JSONB_AGG"];

    public static CteRowCount Classify(RequestStatement statement)
    {
        if (statement is not { IsSql: true, Operation: StatementOperation.Unknown, Source: { } source }
            || SqlTokens.Split(source, statement.Dialect) is not [var tokens]
            || !tokens[0].Equals("WITH", StringComparison.OrdinalIgnoreCase))
        {
            return CteRowCount.Right;
        }

        var (outer, writers) = Split(tokens);
        if (writers.Count == 0)
        {
            return CteRowCount.Right;
        }

        var query = outer.SkipWhile(word => word is not ("SELECT" or "INSERT" or "UPDATE" or "DELETE" or "MERGE")).ToList();
        if (query is not ["SELECT", ..] || query.Exists(word => word is "GROUP" or "OVER" or "UNION" or "EXCEPT" or "INTERSECT"))
        {
            return CteRowCount.Doubtful;
        }

        var columns = query.TakeWhile(word => word != "FROM").ToList();
        var hasAggregate = columns.Zip(columns.Skip(1)).Any(pair => _aggregates.Contains(pair.First) && pair.Second == "(");
        if (hasAggregate || columns.Count == query.Count)
        {
            return CteRowCount.Meaningless;
        }

        var from = query.Skip(columns.Count + 1).TakeWhile(word => word != "ORDER").ToList();
        var isOneToOne = writers is [var writer] && from is [_] or [_, _] or [_, "AS", _] && from[0] == writer
            && !columns.Contains("(") && !query.Exists(word => word is "DISTINCT" or "LIMIT" or "OFFSET" or "FETCH");
        return isOneToOne ? CteRowCount.Right : CteRowCount.Doubtful;
    }

    /// <summary>Returns the words outside of all parentheses, with the opening ones, and the names of the expressions that write.</summary>
    private static (List<string> Outer, List<string> Writers) Split(List<string> tokens)
    {
        List<string> outer = [];
        List<string> writers = [];
        var depth = 0;
        foreach (var (index, token) in tokens.Index())
        {
            if (depth == 0)
            {
                outer.Add(token.ToUpperInvariant());
            }
            else if (depth == 1 && SqlSummary.IsWritingVerb(tokens, index) && outer.LastIndexOf("AS") is > 0 and var keyword)
            {
                writers.Add(outer[keyword - 1] == "(" ? outer[keyword - 2] : outer[keyword - 1]);
            }

            depth += token switch { "(" => 1, ")" => -1, _ => 0 };
        }

        return (outer, writers);
    }
}
