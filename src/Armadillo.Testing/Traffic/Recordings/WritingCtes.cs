using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Recordings;

/// <summary>Reads statements such as <c>WITH gone AS (DELETE …) SELECT …</c>, of which the server counts only the outer part.</summary>
internal static class WritingCtes
{
    /// <summary>Returns whether such an expression writes, and the statement may not return one row for each changed one.</summary>
    public static bool HideChangedRows(RequestStatement statement)
    {
        if (statement is not { IsSql: true, Operation: StatementOperation.Unknown, Source: { } source }
            || SqlTokens.Split(source, statement.Dialect) is not [var tokens]
            || !tokens[0].Equals("WITH", StringComparison.OrdinalIgnoreCase))
        {
            return false;
        }

        var (outer, writers) = Split(tokens);
        return writers.Count > 0 && !(writers is [var writer] && ReturnsEachRowOf(writer, outer));
    }

    private static bool ReturnsEachRowOf(string table, List<string> outer)
    {
        var query = outer.SkipWhile(word => word is not ("SELECT" or "INSERT" or "UPDATE" or "DELETE" or "MERGE")).ToList();
        var columns = query.TakeWhile(word => word != "FROM").ToList();
        var from = query.Skip(columns.Count + 1).TakeWhile(word => word != "ORDER").ToList();
        var readsOnlyTable = query is ["SELECT", ..] && from is [_] or [_, _] or [_, "AS", _] && from[0] == table;
        return readsOnlyTable && !columns.Contains("(") && !query.Exists(word => word is "DISTINCT" or "LIMIT" or "OFFSET" or "FETCH");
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
