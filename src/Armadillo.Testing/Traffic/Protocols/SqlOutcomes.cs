namespace Armadillo.Testing.Protocols;

/// <summary>Collects the outcome of each statement from the response that is being read.</summary>
internal sealed class SqlOutcomes
{
    /// <summary>More statements than a request can keep.</summary>
    private const int MaxCount = 200_000;

    /// <summary>The outcomes of most responses, by their row count.</summary>
    private static readonly StatementOutcome[][] _usual =
        [.. Enumerable.Range(0, 100).Select(rows => new[] { new StatementOutcome(ErrorCode: null, rows) })];

    private readonly List<StatementOutcome> _outcomes = [];
    private long _earlierAffectedRows;
    private long _earlierReturnedRows;

    /// <param name="isCounted">Whether the server has said how many rows the statement has.</param>
    /// <param name="affectedRows">The changed rows of the whole response so far.</param>
    /// <param name="returnedRows">Its returned rows so far.</param>
    public void Add(bool isCounted, long affectedRows, long returnedRows)
    {
        var rows = affectedRows > _earlierAffectedRows ? affectedRows - _earlierAffectedRows : returnedRows - _earlierReturnedRows;
        _earlierAffectedRows = affectedRows;
        _earlierReturnedRows = returnedRows;
        if (_outcomes.Count < MaxCount)
        {
            _outcomes.Add(isCounted ? new StatementOutcome(ErrorCode: null, rows) : StatementOutcome.Uncounted);
        }
    }

    /// <summary>Returns the outcomes, and begins the next response.</summary>
    public StatementOutcome[] Take(string? errorCode, bool canLocateError)
    {
        StatementOutcome[] outcomes = errorCode switch
        {
            null when _outcomes is [{ RowCount: >= 0 and { } rows }] && rows < _usual.Length => _usual[rows],
            null when _outcomes.Count > 0 => [.. _outcomes],
            not null when canLocateError => [.. _outcomes, new StatementOutcome(errorCode, RowCount: null)],
            _ => [],
        };
        _outcomes.Clear();
        _earlierAffectedRows = 0;
        _earlierReturnedRows = 0;
        return outcomes;
    }
}
