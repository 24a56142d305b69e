using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.FailurePoints;

/// <summary>
/// Decides what happens to a request of which points have selected statements. The first statement at which a point acts decides, and of
/// several points the oldest. After a pause or a delay, the other points get their turn. It lives on the loop of the links.
/// </summary>
/// <param name="exchange">The request.</param>
/// <param name="remaining">The selected statements, in that order.</param>
internal sealed class SelectedRequest(WireExchange exchange, List<SelectedStatement> remaining)
{
    private int _position;

    /// <returns>Null when the request passes.</returns>
    public Interference? Decide()
    {
        while (_position < remaining.Count)
        {
            var (index, point) = remaining[_position++];
            try
            {
                if (point.IsOn && Decide(point, index) is { } interference)
                {
                    TakeStatementsOf(point);
                    return interference;
                }
            }
            catch (Exception e)
            {
                // A defect of a kit must fail the test, and not end the thread of all links.
                point.Refuse(exchange, e);
                TakeStatementsOf(point);
            }
        }

        return null;
    }

    private Interference? Decide(RequestFailurePoint point, int index)
    {
        if (point.Fail.Error is { } error)
        {
            return Inject(point, error, index);
        }

        var counter = point.Counter;
        if (!counter.TryClaim())
        {
            return null;
        }

        switch (point.Fail.Action)
        {
            case FailAction.Disconnect:
                point.CountHit(exchange, index, counter);
                return new Interference.Disconnect();
            case FailAction.LoseResponse:
                return new Interference.LoseResponse(hasServerFinished => End(point, counter, [index], hasServerFinished));
            case FailAction.Crash:
                // The client notices only when the report is there, so that the test can read it or restart the server at once.
                exchange.Connection.Freeze();
                point.Crash(exchange, index, counter);
                return new Interference.Pause();
            default:
                point.Hold(exchange);
                point.CountHit(exchange, index, counter);
                return new Interference.Pause();
        }
    }

    private Interference.Error? Inject(RequestFailurePoint point, ServerError error, int first)
    {
        var counter = point.Counter;
        if (!TryClaim(first))
        {
            return null;
        }

        if (exchange.WasBegun)
        {
            throw new NotSupportedException("the server has got its beginning, because it has over 8 MiB or its client paused for 1 s");
        }

        List<int> indexes = [first];
        if (error.FailsStatementsSeparately(CreateSite(indexes)))
        {
            indexes.AddRange(TakeStatementsOf(point).Where(TryClaim));
        }

        var injection = error.Inject(CreateSite(indexes));
        return new Interference.Error(injection, failure =>
        {
            End(point, counter, indexes, injection.WasInjected);
            if ((failure ?? (injection.Problem is { } problem ? new NotSupportedException(problem) : null)) is { } reason)
            {
                point.Refuse(exchange, reason);
            }
        });

        bool TryClaim(int index)
        {
            if (error.FindReasonToIgnore(CreateSite([index])) is not { } reason)
            {
                return counter.TryClaim();
            }

            point.Arrivals.AddIgnored(exchange.Request, index, reason);
            return false;
        }
    }

    private void End(RequestFailurePoint point, HitCounter counter, List<int> indexes, bool hasActed)
    {
        foreach (var index in indexes)
        {
            if (hasActed)
            {
                point.CountHit(exchange, index, counter);
            }
            else
            {
                counter.Withdraw();
                point.Arrivals.AddIgnored(exchange.Request, index, "its request had failed by itself before");
            }
        }
    }

    private ErrorSite CreateSite(List<int> indexes) => new(exchange.Connection.Reader, exchange.Request, exchange.RequestBytes, indexes);

    /// <summary>Removes the later statements that a point has selected, because it acts on a request only once.</summary>
    private List<int> TakeStatementsOf(RequestFailurePoint point)
    {
        var later = remaining.Skip(_position).ToLookup(statement => statement.Point == point);
        (remaining, _position) = ([.. later[false]], 0);
        return [.. later[true].Select(statement => statement.Index)];
    }
}

/// <summary>A statement that a point has selected.</summary>
/// <param name="Index">Its position among the new statements of its request.</param>
/// <param name="Point">The point.</param>
internal readonly record struct SelectedStatement(int Index, RequestFailurePoint Point);
