using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Recordings;

/// <summary>Finds what a statement of an unknown operation can do to the lasting tables that it does not name.</summary>
internal sealed class HiddenAccess(FunctionCatalog functions)
{
    private readonly HashSet<(string Server, long? Session, string Name)> _temporaryTables = [];

    /// <summary>Returns whether a statement runs a procedure or a block of code, whose response need not count its rows.</summary>
    public static bool RunsCode(RequestStatement statement) => Split(statement) switch
    {
        ["CALL", ..] => true,
        ["DO", ..] => statement.Dialect.DoRunsCodeBlock,
        _ => false,
    };

    /// <summary>Call it for the statements in their order.</summary>
    /// <param name="request">The request.</param>
    /// <param name="statement">One of its statements.</param>
    /// <param name="next">The statement after that in the request; null for none.</param>
    public FunctionAccess Find(ObservedRequest request, RequestStatement statement, RequestStatement? next)
    {
        var words = Split(statement);
        if (FindTemporaryTable(words) is { } created)
        {
            _temporaryTables.Add((request.Server, request.Request.SessionId, created));
            return FindInDefinition(request, words);
        }

        if (words is ["DROP", "TABLE", _] or ["DROP", "TABLE", "IF", "EXISTS", _])
        {
            // Marten drops the table of its previous query just before it creates the next.
            var isTemporary = _temporaryTables.Remove((request.Server, request.Request.SessionId, words[^1]))
                || (words[2] == "IF" && FindTemporaryTable(Split(next)) == words[^1]);
            return isTemporary ? FunctionAccess.None : FunctionAccess.Write;
        }

        return words is ["DROP", "TEMPORARY", ..] ? FunctionAccess.None : FindInQuery(request, words);
    }

    private static List<string> Split(RequestStatement? statement)
    {
        if (statement is not { IsSql: true, Source: { } source } || SqlTokens.Split(source, statement.Dialect) is not [var tokens])
        {
            return [];
        }

        return tokens.ConvertAll(token => token[0] == '"' ? token : token.ToUpperInvariant());
    }

    private static string? FindTemporaryTable(List<string> words) => words switch
    {
        ["CREATE", "TEMP" or "TEMPORARY", "TABLE", "IF", "NOT", "EXISTS", var name, ..] => name,
        ["CREATE", "TEMP" or "TEMPORARY", "TABLE", var name, ..] => name,
        _ => null,
    };

    private FunctionAccess FindInDefinition(ObservedRequest request, List<string> words)
    {
        // WITH also comes before the options of the table, and within the type of a column.
        var start = Enumerable.Range(3, words.Count - 3).FirstOrDefault(index =>
            words[index] is "SELECT" or "VALUES" or "TABLE" or "EXECUTE" || (words[index] == "WITH" && words[index - 1] is "AS" or "("));
        if (start == 0)
        {
            return FunctionAccess.None;
        }

        return FindInQuery(request, words[start..]) == FunctionAccess.Write ? FunctionAccess.Write : FunctionAccess.Read;
    }

    private FunctionAccess FindInQuery(ObservedRequest request, List<string> words)
    {
        var isQuery = words is [not "CALL", ..] && SqlSummary.Of(words) is { Operation: StatementOperation.Read } or { Routine: not null };
        return isQuery ? functions.GetAccess(request, words) : FunctionAccess.Write;
    }
}
