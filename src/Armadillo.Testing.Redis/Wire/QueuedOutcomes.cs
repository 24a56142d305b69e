using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>Assigns the reply to an EXEC or a DISCARD to the commands of its transaction, for recordings.</summary>
internal sealed class QueuedOutcomes
{
    private const int MaxCount = 200_000;

    private readonly List<(string Command, string? ErrorCode)> _queued = [];

    /// <summary>The number of commands that the server has queued or refused since the MULTI.</summary>
    public int Count => _queued.Count;

    /// <returns>For the end of a transaction, the outcomes of its commands and of the request itself; otherwise none.</returns>
    public StatementOutcome[] Read(RedisRequest request, RespHead reply, IReadOnlyList<RespHead> elements)
    {
        if (request.IsQueued && _queued.Count < MaxCount)
        {
            _queued.Add((request.Command, reply.ErrorCode));
        }

        if (request.IsQueued || _queued.Count == 0)
        {
            return [];
        }

        var outcomes = new List<StatementOutcome>();
        var position = 0;
        foreach (var (command, errorCode) in _queued)
        {
            if (errorCode is not null)
            {
                outcomes.Add(new StatementOutcome(errorCode, RowCount: null));
            }
            else if (position < elements.Count)
            {
                var element = elements[position++];
                outcomes.Add(new StatementOutcome(element.ErrorCode, element.CountValues(command))
                {
                    IsRowCountMisleading = element.NestsValues(command),
                });
            }
            else
            {
                outcomes.Add(StatementOutcome.Skipped);
            }
        }

        _queued.Clear();
        return [.. outcomes, new StatementOutcome(reply.ErrorCode, RowCount: null)];
    }
}
