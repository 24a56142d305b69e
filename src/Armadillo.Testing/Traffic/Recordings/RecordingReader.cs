using System.Diagnostics;
using Armadillo.Testing.CallSites;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Recordings;

/// <summary>The entries of a recording, with what is known about the rest.</summary>
/// <param name="Entries">The entries.</param>
/// <param name="BackgroundCount">The number of statements that were left out as background work.</param>
/// <param name="UnattributedServers">The servers that have got statements whose callers are unknown.</param>
internal sealed record RecordingContent(List<SentRequest> Entries, int BackgroundCount, IReadOnlyCollection<string> UnattributedServers);

/// <summary>Turns requests into the entries of a recording. That happens at its first use, so that no connection waits for it.</summary>
internal sealed class RecordingReader(SecretMask secrets)
{
    /// <summary>An entry reads its statement again when it is needed, which saves memory. That would be slow in a large batch.</summary>
    private const int MaxRereadStatements = 4;

    private readonly StatementShapes _shapes = new(secrets);
    private readonly RequestOutcomes _outcomes = new();
    private readonly TransactionNumbers _transactions = new();
    private readonly List<SentRequest> _entries = [];
    private readonly SortedSet<string> _unattributedServers = new(StringComparer.Ordinal);
    private readonly Dictionary<int, List<SentRequest>> _entriesByTransaction = [];
    private int _backgroundCount;

    /// <param name="requests">The requests, with their final origins.</param>
    /// <param name="source">Has the limits, and knows what is missing.</param>
    /// <param name="secrets">The secrets of the topology.</param>
    public static RequestRecording ReadLater(List<KeptRequest> requests, KeptRequests source, SecretMask secrets)
    {
        var (gap, maxCount, limitMessage) = (source.Gap, source.MaxCount, source.LimitMessage);
        return new RequestRecording(() =>
        {
            if (gap is not null)
            {
                throw CreateIncomplete(secrets.Apply(gap));
            }

            return new RecordingReader(secrets).Read(requests, maxCount, limitMessage);
        });
    }

    private static InvalidOperationException CreateIncomplete(string cause) => new($"The recording is incomplete. {cause}");

    private static void ThrowIfUnread(string server, RequestStatements statements, RequestOutcome outcome)
    {
        if (statements.MayHaveMore && !outcome.ProvesCount)
        {
            throw CreateIncomplete($"A request to {server} has statements that could not be read: they follow 64 KiB of one text, "
                + "1 MiB of a batch, or the definition of a routine. Send smaller batches, or leave that request out of the action.");
        }
    }

    /// <summary>Some servers report zero rows for a statement that has none to count.</summary>
    private static StatementOutcome WithMeaningfulCount(StatementOutcome outcome, RequestStatement statement) =>
        outcome.RowCount == 0 && statement.Operation is not (StatementOperation.Read or StatementOperation.Write or StatementOperation.Lock)
            ? StatementOutcome.Uncounted
            : outcome;

    private RecordingContent Read(List<KeptRequest> requests, int maxCount, string limitMessage)
    {
        foreach (var request in requests)
        {
            Add(request);
            if (_entries.Count + _backgroundCount > maxCount)
            {
                throw CreateIncomplete(limitMessage);
            }
        }

        return new RecordingContent(_entries, _backgroundCount, _unattributedServers);
    }

    private void Add(KeptRequest kept)
    {
        var parsed = new RequestStatements(kept.Observed.Request);
        if (kept.HitIndexes is null && (DriverQueries.Include(parsed.Request) || DriverQueries.IsLookup(parsed.Request)))
        {
            return;
        }

        var statements = parsed.Indexes.ConvertAll(index => parsed.Request.NewStatements[index]);
        if (kept.Sender.Origin == WorkOrigin.Background)
        {
            _backgroundCount += statements.Count(statement => statement.Operation != StatementOperation.Session);
            return;
        }

        var outcome = _outcomes.Get(kept.Observed, statements.Count);
        if (kept.HitIndexes is null)
        {
            ThrowIfUnread(kept.Observed.Server, parsed, outcome);
        }

        var transactions = _transactions.FindKeys(outcome.Answered, statements);
        foreach (var (position, index) in parsed.Indexes.Index())
        {
            var isWanted = kept.HitIndexes is null || parsed.IsOneCall || kept.HitIndexes.Contains(index);
            if (isWanted && (statements[position].Operation != StatementOperation.Session || kept.HitIndexes is not null))
            {
                AddEntry(kept, parsed, position, outcome, _transactions.GetNumber(transactions[position]));
            }
        }
    }

    private void AddEntry(KeptRequest kept, RequestStatements parsed, int position, RequestOutcome outcome, int? transaction)
    {
        var (observed, sender) = kept;
        var index = parsed.Indexes[position];
        var statement = parsed.Request.NewStatements[index];
        var isBatch = parsed.Indexes.Count > MaxRereadStatements;
        var isAnswered = outcome.Answered is { Response: not null, IsDeferred: false };

        // A call to a stub has no tables, and so hides none.
        var isStub = parsed.IsOneCall && observed.Database is null;
        var shape = _shapes.Get(parsed.Request, statement, observed.Database);
        List<SentRequest>? siblings = null;
        if (transaction is { } number && !_entriesByTransaction.TryGetValue(number, out siblings))
        {
            siblings = _entriesByTransaction[number] = [];
        }

        _entries.Add(new SentRequest(observed.Server, isBatch ? parsed.Request : observed.Request, index, keepsStatements: isBatch)
        {
            Shape = parsed.IsCut(index) ? shape with { Text = shape.Text + SecretMask.CutMark } : shape,
            Outcome = WithMeaningfulCount(outcome.Outcomes[position], statement),
            Transaction = transaction,
            TransactionEntries = siblings ?? (IReadOnlyList<SentRequest>)[],
            Duration = isAnswered ? Stopwatch.GetElapsedTime(observed.ArrivalTimestamp, outcome.Answered.ResponseTimestamp) : null,
            Site = sender.Site,
            CanBeRepetition = !statement.ContinuesCursor && !statement.ControlsTransaction,
            IsOpaque = parsed.IsCut(index)
                || (statement is { Operation: StatementOperation.Unknown, ControlsTransaction: false } && !isStub),
        });
        siblings?.Add(_entries[^1]);
        if (sender.Origin == WorkOrigin.Unknown)
        {
            _unattributedServers.Add(observed.Server);
        }
    }
}
