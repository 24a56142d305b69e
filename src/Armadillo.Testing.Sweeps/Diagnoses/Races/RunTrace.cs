using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>A write whose action had read data before, and had missed a change of that data by another action.</summary>
/// <param name="Read">The read.</param>
/// <param name="Missed">The change of the other action.</param>
/// <param name="Write">The write.</param>
internal sealed record StaleWrite(TracedUse Read, TracedUse Missed, TracedUse Write);

/// <summary>Who has read and written what in a scheduled run, and when each change was committed.</summary>
internal sealed class RunTrace
{
    /// <summary>The search for stale writes takes the cube of this number at worst. A longer run gets no diagnosis.</summary>
    private const int MaxUses = 400;

    private readonly IReadOnlyList<ActionRequest> _steps;

    public RunTrace(IReadOnlyList<ActionRequest> steps)
    {
        _steps = steps;
        var uses = steps.SelectMany((step, position) => TableAccesses.List(step.Request)
            .Select(use => new TracedUse(use, step, position) { CommitPosition = FindCommit(position) })).Take(MaxUses + 1).ToList();
        Uses = uses.Count > MaxUses ? [] : uses;
        foreach (var write in Uses.Where(HasFoundOwnValues))
        {
            write.HasKeptValues = true;
            write.CommitPosition ??= write.Position;
        }
    }

    public List<TracedUse> Uses { get; }

    /// <summary>The letters of the actions in the order of their first requests.</summary>
    public List<char> Actions => [.. _steps.Select(step => step.Action).Distinct()];

    /// <summary>The last write comes first, and for each write the last read.</summary>
    public IEnumerable<StaleWrite> ListStaleWrites()
    {
        var latestFirst = Enumerable.Reverse(Uses).ToList();
        var staleReads = latestFirst.Where(read => !read.IsWrite)
            .SelectMany(read => latestFirst.Where(change => change.IsHiddenFrom(read)), (read, change) => (Read: read, Missed: change))
            .ToList();
        return latestFirst.Where(write => write.IsWrite).SelectMany(
            write => staleReads.Where(stale => stale.Read.Action == write.Action && stale.Read.Position <= write.Position),
            (write, stale) => new StaleWrite(stale.Read, stale.Missed, write));
    }

    /// <summary>Returns the uses of an action that have the same kind and table as one of them, which may be of another run.</summary>
    public List<TracedUse> ListPeers(TracedUse use) => Uses.FindAll(other =>
        other.Action == use.Action && other.Server == use.Server && other.Use.Kind == use.Use.Kind && other.Use.IsOn(use.Use.Table));

    private static bool EndsTransactionOf(WireRequest end, WireRequest write)
    {
        var isEnd = end.TransactionRole == TransactionRole.Commit || end.Statements is [{ Operation: StatementOperation.Rollback }];
        return isEnd && end.Pattern.Server == write.Pattern.Server && end.Original?.TransactionId == write.Original?.TransactionId;
    }

    private bool HasFoundOwnValues(TracedUse write)
    {
        var last = Uses.FindLast(earlier => earlier.IsLasting && earlier.Position < write.Position && earlier.MayMeet(write));
        return write.HasMatchedNothing && last is not null && write.Use.MatchesRowOf(last.Use);
    }

    private int? FindCommit(int position)
    {
        var step = _steps[position];
        if (step.Response is { IsInTransaction: true })
        {
            return FindEnd(position, end => end.Request.Connection == step.Request.Connection && end.Response?.IsInTransaction != true);
        }

        if (step.Request.TransactionRole == TransactionRole.Write)
        {
            // Such a transaction belongs to a session, and not to a connection.
            return FindEnd(position, end => end.Action == step.Action && EndsTransactionOf(end.Request, step.Request));
        }

        return Housekeeping.HasEffect(step.Request, step.Response) ? position : null;
    }

    /// <returns>The position of the request that ends a transaction; null unless that has committed it.</returns>
    private int? FindEnd(int start, Func<ActionRequest, bool> isEnd)
    {
        for (var position = start + 1; position < _steps.Count; position++)
        {
            if (isEnd(_steps[position]))
            {
                return _steps[position].Response is { HasEffect: true } ? position : null;
            }
        }

        return null;
    }
}
