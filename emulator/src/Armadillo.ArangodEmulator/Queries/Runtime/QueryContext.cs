using Armadillo.ArangodEmulator.Queries.Strings;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Runtime;

/// <summary>What the operations and functions of one query share.</summary>
internal sealed class QueryContext
{
    private const int MaxCachedRegexes = 1000;
    private const int StepsBetweenClockReads = 256;

    private readonly Dictionary<(string Pattern, bool IgnoreCase), AqlRegex?> _regexes = [];
    private long _steps;

    /// <summary>The bind parameters. The names of those for collections start with @.</summary>
    public required AqlValue Parameters { get; init; }

    public required QueryData Data { get; init; }

    public required ValueOrder Order { get; init; }

    public required QueryMemory Memory { get; init; }

    public required QueryWarnings Warnings { get; init; }

    public required TimeProvider Time { get; init; }

    public required string ServerVersion { get; init; }

    /// <summary>Null without authentication.</summary>
    public required string? User { get; init; }

    public required CancellationToken Cancellation { get; init; }

    public required OptimizerRules Rules { get; init; }

    public long Scanned { get; set; }

    /// <summary>Documents that loops have found by their keys.</summary>
    public int LookedUp { get; set; }

    /// <summary>Writes that were sent to the store, whatever became of them.</summary>
    public int Attempted { get; set; }

    public long Filtered { get; set; }

    public int Written { get; set; }

    /// <summary>Writes that failed under <c>ignoreErrors</c>.</summary>
    public int Ignored { get; set; }

    /// <summary>The rows before the last LIMIT, if the client asked for them.</summary>
    public long FullCount { get; set; }

    /// <summary>Every loop calls this, so that a long query can be killed and does not block the server.</summary>
    public void Step()
    {
        // A query whose write is permanent must not be reported as killed.
        if (!Data.HasCommitted)
        {
            Cancellation.ThrowIfCancellationRequested();
        }

        if (++_steps % StepsBetweenClockReads == 0)
        {
            Data.LetOthersRunIfOverdue();
        }
    }

    /// <summary>Returns null for an invalid pattern.</summary>
    public AqlRegex? GetRegex(string pattern, bool ignoreCase)
    {
        if (_regexes.TryGetValue((pattern, ignoreCase), out var regex))
        {
            return regex;
        }

        if (_regexes.Count == MaxCachedRegexes)
        {
            _regexes.Clear();
        }

        return _regexes[(pattern, ignoreCase)] = AqlRegex.Create(pattern, ignoreCase);
    }
}
