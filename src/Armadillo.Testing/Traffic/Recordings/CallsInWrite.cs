using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Recordings;

/// <summary>The functions in an insert, update or deletion that may use tables which the statement does not name.</summary>
/// <param name="Name">One of the functions, for a message.</param>
/// <param name="Access">The most that they can do.</param>
/// <param name="Writes">The writes before any branch in the bodies of those that have certainly run.</param>
internal sealed record CallsInWrite(string Name, FunctionAccess Access, IReadOnlyList<RequestStatement> Writes)
{
    public bool MayWrite => Access == FunctionAccess.Write;

    /// <returns>Null if the statement calls no such function.</returns>
    public static CallsInWrite? Find(ObservedRequest request, RequestStatement statement, long? rowCount, FunctionCatalog functions)
    {
        if (!request.Request.HasCallInWrite || statement.Operation != StatementOperation.Write)
        {
            return null;
        }

        var names = FunctionCatalog.ListCalls(statement)
            .Where(name => functions.GetAccess(request, name) != FunctionAccess.None && !functions.IsBuiltIn(request, name)).ToList();
        if (names.Count == 0)
        {
            return null;
        }

        var widest = names.MaxBy(name => functions.GetAccess(request, name))!;
        var certain = rowCount > 0 ? ListCertainCalls(statement) : [];
        var writes = names.Intersect(certain).SelectMany(name => functions.ListFirstWrites(request, name, statement.Dialect));
        return new CallsInWrite(widest, functions.GetAccess(request, widest), [.. writes]);
    }

    /// <summary>Returns the functions that run for each changed row: those in the values, unless something there can skip a call.</summary>
    private static IEnumerable<string> ListCertainCalls(RequestStatement statement)
    {
        var tokens = SqlTokens.Split(statement.Source ?? "", statement.Dialect).SelectMany(part => part)
            .TakeWhile(token => token.ToUpperInvariant() is not ("WHERE" or "CONFLICT" or "RETURNING")).ToList();
        var maySkip = tokens.Exists(token => token.ToUpperInvariant() is "CASE" or "COALESCE" or "AND" or "OR" or "IN" or "MERGE" or "WITH")
            || tokens.Zip(tokens.Skip(1)).Any(pair => (pair.First, pair.Second.ToUpperInvariant()) is ("(", "SELECT"));
        return maySkip ? [] : SqlSummary.ListCalls(tokens).Select(name => name.ToLowerInvariant());
    }
}
