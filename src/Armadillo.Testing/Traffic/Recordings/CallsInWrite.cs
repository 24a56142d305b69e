using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Recordings;

/// <summary>The functions in an insert, update or deletion that may use tables which the statement does not name.</summary>
/// <param name="Name">One of the functions, for a message.</param>
/// <param name="Access">The most that they can do.</param>
/// <param name="Writes">The writes with which their bodies begin, before any branch.</param>
internal sealed record CallsInWrite(string Name, FunctionAccess Access, IReadOnlyList<RequestStatement> Writes)
{
    public bool MayWrite => Access == FunctionAccess.Write;

    /// <returns>Null if the statement calls no such function.</returns>
    public static CallsInWrite? Find(ObservedRequest request, RequestStatement statement, FunctionCatalog functions)
    {
        if (!request.Request.HasCallInWrite || statement.Operation != StatementOperation.Write)
        {
            return null;
        }

        var names = FunctionCatalog.ListCalls(statement).Where(name => functions.GetAccess(request, name) != FunctionAccess.None).ToList();
        if (names.Count == 0)
        {
            return null;
        }

        var widest = names.MaxBy(name => functions.GetAccess(request, name))!;
        var writes = names.SelectMany(name => functions.ListFirstWrites(request, name, statement.Dialect));
        return new CallsInWrite(widest, functions.GetAccess(request, widest), [.. writes]);
    }
}
