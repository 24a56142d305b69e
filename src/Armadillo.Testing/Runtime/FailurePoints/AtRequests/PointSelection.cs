using Armadillo.Testing.Protocols;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.FailurePoints;

/// <summary>Applies the selection of one point to the requests in their order, and follows their transactions for that.</summary>
internal sealed class PointSelection(Requests requests, Fail fail)
{
    private readonly StatementRoles _roles = GetRoles(requests, fail);

    /// <summary>What is known of the transactions that their requests name. SQL has its transaction in its connection instead.</summary>
    private readonly HashSet<(object Transaction, Requests Condition)> _metConditions = [];

    /// <summary>Returns the positions of the selected statements.</summary>
    public List<int> Select(ProtocolRequest request)
    {
        var conditions = requests.TransactionConditions;
        var selected = requests.Select(request, _roles);
        if ((request.TransactionKey ?? request.TransactionId) is not { } transaction)
        {
            return selected.FindAll(index => conditions.All(condition => IsMet(condition, ListTransaction(request, index))));
        }

        foreach (var condition in conditions.Where(condition => IsMet(condition, request.NewStatements)))
        {
            _metConditions.Add((transaction, condition));
        }

        return conditions.All(condition => _metConditions.Contains((transaction, condition))) ? selected : [];

        bool IsMet(Requests condition, IEnumerable<RequestStatement> statements) => statements.Any(statement =>
            statement.Operation is not (StatementOperation.Session or StatementOperation.Begin) && condition.Selects(request, statement));
    }

    /// <summary>Returns a commit and the statements of its transaction, latest first.</summary>
    public static IEnumerable<RequestStatement> ListTransaction(ProtocolRequest request, int commit)
    {
        var inRequest = Enumerable.Range(1, commit).Select(distance => request.NewStatements[commit - distance]);
        return inRequest.Concat(request.ReadEarlierStatements?.Invoke() ?? [])
            .TakeWhile(statement => !EndsTransaction(statement)).Prepend(request.NewStatements[commit]);
    }

    private static bool EndsTransaction(RequestStatement statement) => statement
        is { Operation: StatementOperation.Commit or StatementOperation.Rollback }
        or { Operation: StatementOperation.Begin, Dialect.CommitsImplicitly: true };

    private static StatementRoles GetRoles(Requests requests, Fail fail)
    {
        var refused = fail.Error?.RefusedRoles ?? StatementRoles.None;
        if (requests == Requests.Any)
        {
            // The heartbeats of a driver must not use up a count that is meant for the application.
            return fail.ActsEveryTime ? refused : refused & ~StatementRoles.Ping;
        }

        // The name of a channel may be meant for its messages, so a subscription must not take their count or their error.
        var affectsAllMatches = fail is { ActsEveryTime: true, Action: FailAction.Disconnect or FailAction.Delay };
        if (requests.SearchesOnlyText && (requests.HasSubscriptionVerb || affectsAllMatches))
        {
            return StatementRoles.Subscription;
        }

        if (requests.NamedRoles.HasFlag(StatementRoles.Login))
        {
            return requests.NamedRoles | (refused & StatementRoles.Authentication);
        }

        return requests.NamedRoles;
    }
}
