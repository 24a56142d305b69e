using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Recordings;

/// <summary>What has become of the statements of one request.</summary>
/// <param name="Answered">The request whose response tells that: itself, or the last of those to which it was deferred.</param>
/// <param name="Outcomes">One for each statement.</param>
/// <param name="ProvesCount">Whether the response shows that the server has run no further statement.</param>
internal sealed record RequestOutcome(ObservedRequest Answered, ArraySegment<StatementOutcome> Outcomes, bool ProvesCount);

/// <summary>Divides responses among the statements that they answer.</summary>
internal sealed class RequestOutcomes
{
    private readonly Dictionary<ObservedRequest, RequestOutcome> _deferred = [];

    /// <param name="request">The request.</param>
    /// <param name="count">The number of its statements.</param>
    public RequestOutcome Get(ObservedRequest request, int count)
    {
        if (request is { Previous: null, Next: null })
        {
            return Divide(request, count);
        }

        if (!_deferred.ContainsKey(request))
        {
            AddChain(request);
        }

        return _deferred[request];
    }

    private static RequestOutcome Divide(ObservedRequest request, int count)
    {
        var response = request.Response;
        var reported = response?.StatementOutcomes ?? [];
        var hasStopped = reported is [.., { ErrorCode: not null }];
        if (reported.Count == count || (hasStopped && reported.Count < count))
        {
            StatementOutcome[] all = [.. reported, .. Enumerable.Repeat(StatementOutcome.Skipped, count - reported.Count)];
            return new RequestOutcome(request, all, ProvesCount: true);
        }

        if (hasStopped && reported.Count == count + 1 && count > 0)
        {
            // The implicit commit has failed, for example at a deferred constraint.
            StatementOutcome[] all = [.. reported.Take(count - 1), reported[^1]];
            return new RequestOutcome(request, all, ProvesCount: false);
        }

        var whole = new StatementOutcome(response?.ErrorCode, count == 1 ? response?.RowCount : null)
        {
            IsRowCountMisleading = response is { IsRowCountMisleading: true },
        };
        return new RequestOutcome(request, Enumerable.Repeat(whole, count).ToArray(), ProvesCount: false);
    }

    private void AddChain(ObservedRequest member)
    {
        var first = member;
        while (first.Previous is { } previous)
        {
            first = previous;
        }

        var chain = new List<(ObservedRequest Request, int Count)>();
        for (var request = first; request is not null; request = request.Next)
        {
            chain.Add((request, new RequestStatements(request.Request).Indexes.Count));
        }

        var whole = Divide(chain[^1].Request, chain.Sum(link => link.Count));
        var offset = 0;
        foreach (var (request, count) in chain)
        {
            _deferred[request] = whole with { Outcomes = whole.Outcomes.Slice(offset, count) };
            offset += count;
        }
    }
}
