using System.Collections.Concurrent;
using System.Diagnostics;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.FailurePoints;

/// <summary>All statements of one shape on which a point could have acted.</summary>
/// <param name="Shape">The statement without its values. For a commit, the statements of its transaction follow.</param>
/// <param name="Description">Names it in a message.</param>
/// <param name="Selections">Code that selects it, with the widest selection first.</param>
/// <param name="Position">The number of shapes that have arrived before it.</param>
internal sealed record PointCandidate(string Shape, string Description, IReadOnlyList<string> Selections, int Position)
{
    /// <summary>Whether such a statement has affected the outcome of the point, and is not known to be the test's.</summary>
    public bool IsSuspect { get; set; }
}

/// <summary>The statements that have competed for a point since it was turned on. The loop of the links adds them.</summary>
internal sealed class PointCandidates(SecretMask secrets)
{
    private const int MaxShapes = 200;
    private const int MaxStatementsOfTransaction = 20;

    private readonly long _startTimestamp = Stopwatch.GetTimestamp();
    private readonly StatementShapes _shapes = new(secrets);
    private readonly ConcurrentDictionary<string, PointCandidate> _candidates = [];

    /// <summary>The candidates, oldest first.</summary>
    public List<PointCandidate> All => [.. _candidates.Values.OrderBy(candidate => candidate.Position)];

    /// <summary>The time since the point was turned on.</summary>
    public TimeSpan Age => Stopwatch.GetElapsedTime(_startTimestamp);

    /// <param name="exchange">The request.</param>
    /// <param name="index">The position of the statement in the request.</param>
    /// <param name="isSuspect">See <see cref="PointCandidate.IsSuspect"/>.</param>
    public void Add(WireExchange exchange, int index, bool isSuspect)
    {
        if (_candidates.Count >= MaxShapes)
        {
            return;
        }

        var request = exchange.Sent;
        var isCommit = request.NewStatements[index].Operation == StatementOperation.Commit;
        List<RequestStatement> statements = isCommit
            ? [.. PointSelection.ListTransaction(request, index).Where(HasContent).Take(MaxStatementsOfTransaction)]
            : [request.NewStatements[index]];
        var shape = string.Join('\n', statements.Select(GetShape).Distinct());
        _candidates.GetOrAdd(shape, Create).IsSuspect |= isSuspect;

        string GetShape(RequestStatement statement) => string.Join(
            ' ', statement.Keys.Select(key => RequestNames.Generalize(key.Table)).Distinct().Prepend(GetWithoutValues(statement).Text));

        StatementShape GetWithoutValues(RequestStatement statement) => _shapes.Get(request, statement, exchange.Database);

        PointCandidate Create(string _)
        {
            var content = statements[^1];
            var (description, selections) = (GetWithoutValues(content).Outline, statements.SelectMany(ListSelections).Distinct());
            if (isCommit && statements.Count > 1)
            {
                description = $"the commit of {description}";
                selections = selections.Select(selection => $"Requests.Commit.And({selection})");
            }

            return new PointCandidate(shape, description, [.. selections], _candidates.Count);
        }

        IEnumerable<string> ListSelections(RequestStatement statement)
        {
            foreach (var access in statement.Keys.Count > 0 ? statement.Keys : statement.Tables)
            {
                var name = statement.Keys.Count > 0 ? RequestNames.Generalize(access.Table) : access.Table;
                yield return $"Requests.{(access.Kind == TableAccessKind.Read ? "Reading" : "Writing")}(\"{name}\")";
            }

            if (request.HttpTarget is { } target)
            {
                yield return $"Requests.Http(\"{target.Method}\", \"{RequestNames.Generalize(request.PathInDatabase ?? target.Path)}\")";
            }
        }
    }

    private static bool HasContent(RequestStatement statement) =>
        statement.Operation is not (StatementOperation.Session or StatementOperation.Begin);
}
