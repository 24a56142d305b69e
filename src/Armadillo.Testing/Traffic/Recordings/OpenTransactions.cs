using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Recordings;

/// <summary>Finds the transactions that an action has left open.</summary>
internal static class OpenTransactions
{
    /// <summary>Returns their requests. Call it on the loop.</summary>
    /// <param name="requests">The requests of the action, in their order.</param>
    /// <param name="later">The requests that have arrived since its end.</param>
    public static HashSet<ObservedRequest> Find(IEnumerable<ObservedRequest> requests, IEnumerable<ObservedRequest> later)
    {
        var laterRequests = later.ToLookup(request => request.NamedTransaction);
        var all = requests.ToList();
        var open = all.GroupBy(request => request.NamedTransaction ?? request.Transaction).Where(IsOpen);
        var opening = all.Where(AwaitsResponse).GroupBy(request => request.RoundTrip).Where(LeavesBeginOpen);
        return [.. open.SelectMany(group => group), .. opening.SelectMany(group => group)];

        bool IsOpen(IGrouping<object?, ObservedRequest> group) => group.Key switch
        {
            null => false,
            ConnectionTransaction transaction => transaction is { HasEnded: false, IsAbandoned: false } && group.Any(Begins),
            var name => !group.Concat(laterRequests[name]).Reverse().Any(Ends),
        };
    }

    private static bool AwaitsResponse(ObservedRequest request) =>
        request is { Response: null, IsAbandoned: false, Request.HasResponse: true };

    private static bool LeavesBeginOpen(IEnumerable<ObservedRequest> requests) =>
        requests.SelectMany(request => request.Request.Copy().NewStatements).Select(statement => statement.Operation)
            .Where(operation => operation is StatementOperation.Begin or StatementOperation.Commit or StatementOperation.Rollback)
            .ToList() is [.., StatementOperation.Begin];

    /// <summary>A request that ends one transaction and leaves its connection in another has begun that one.</summary>
    private static bool Begins(ObservedRequest request) => !request.ContinuesTransaction || Ends(request);

    private static bool Ends(ObservedRequest request) => request.Request.Copy().NewStatements
        .Any(statement => statement.Operation is StatementOperation.Commit or StatementOperation.Rollback);
}
