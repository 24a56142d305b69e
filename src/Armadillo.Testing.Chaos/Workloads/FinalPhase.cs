using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>The end of a run, when all faults are healed and the clients read what has remained.</summary>
/// <param name="context">The run.</param>
/// <param name="clients">Its clients, which have stopped.</param>
/// <param name="recoveryTimeout">How long the reads may make no progress, and the most time that one of them gets.</param>
/// <param name="cancellationToken">Ends the run.</param>
internal sealed class FinalPhase(
    WorkloadContext context, IReadOnlyList<ChaosClient> clients, TimeSpan recoveryTimeout, CancellationToken cancellationToken)
{
    private static readonly TimeSpan _shortestPause = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan _longestPause = TimeSpan.FromMilliseconds(500);

    private long _lastProgress = TimeProvider.System.GetTimestamp();
    private TimeSpan _pause = _shortestPause;
    private int _turn;

    public IReadOnlyList<ChaosClient> Clients => clients;

    public CancellationToken CancellationToken => cancellationToken;

    /// <summary>Sentences that say who took part in the last reads.</summary>
    public List<string> Coverage { get; } = [];

    /// <summary>Whether nothing has advanced for so long that the phase must end.</summary>
    public bool IsOverdue => TimeProvider.System.GetElapsedTime(_lastProgress) > recoveryTimeout + context.SettleTimeout;

    public static string JoinNames(IEnumerable<FinalReader> readers)
    {
        const int MaxNames = 8;
        List<string> names = [.. readers.Select(reader => reader.Name)];
        var rest = names.Count > MaxNames ? $" and {ValueText.Number(names.Count - MaxNames)} more" : "";
        return string.Join(", ", names.Take(MaxNames)) + rest;
    }

    /// <summary>Returns one client after another, because some may never reach the right server.</summary>
    public ChaosClient NextClient() => clients[_turn++ % clients.Count];

    public FinalReader CreateReader(ChaosClient client, string? server = null)
    {
        var first = context.Caller.Timeout;
        return new(client, server, first, recoveryTimeout > first ? recoveryTimeout : first);
    }

    /// <summary>Restarts the time that the phase may take.</summary>
    public void ReportProgress()
    {
        _lastProgress = TimeProvider.System.GetTimestamp();
        _pause = _shortestPause;
    }

    /// <summary>Waits before the next attempt.</summary>
    public async Task PauseAsync()
    {
        await Task.Delay(_pause, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        _pause = _pause < _longestPause / 2 ? 2 * _pause : _longestPause;
    }

    /// <summary>Creates the exception that ends a phase which is overdue.</summary>
    /// <param name="goal">What has not succeeded.</param>
    /// <param name="readers">The readers for which it has not.</param>
    public TimeoutException CreateTimeout(string goal, IReadOnlyList<FinalReader> readers)
    {
        if (readers.Count > 0 && readers.All(reader => reader.ExceededTimeout is not null))
        {
            return new SlowReadException(
                $"The last read of {JoinNames(readers)} took longer than {ValueText.Seconds(readers[0].ExceededTimeout!.Value)}. "
                + "It gets the OperationTimeout at first, and then more time up to the RecoveryTimeout. Raise that, or shorten the run.");
        }

        var elapsed = ValueText.Seconds(TimeProvider.System.GetElapsedTime(_lastProgress));
        var names = readers.Count == 0 ? "" : $" with {JoinNames(readers)}";
        var error = readers.Select(reader => reader.Error).FirstOrDefault(error => error is not null);
        return new TimeoutException(
            $"After all faults, {goal} has not succeeded{names} for {elapsed}{(error is null ? "" : $" (last error: {error})")}. "
            + "The limit is RecoveryTimeout.");
    }

    /// <summary>Records who has read, and who was left out because not every client has to recover.</summary>
    public void ReportReaders(IReadOnlyList<FinalReader> readers, IReadOnlyList<FinalReader> excused)
    {
        var noun = readers[0].Server is null ? "client" : "server";
        var covered = ValueText.Number(readers.Count - excused.Count);
        var sentence = $"The last reads covered {covered} of {ValueText.Count(readers.Count, noun)}";
        Coverage.Add(excused.Count == 0 ? $"{sentence}." : $"{sentence}, but not {JoinNames(excused)}.");
    }

    /// <summary>Lets every client read every item, because each may use another server.</summary>
    /// <param name="items">For example keys.</param>
    /// <param name="readAsync">Reads one, and returns whether that is done.</param>
    /// <exception cref="TimeoutException">A client that must recover could not read.</exception>
    public async Task ReadWithEveryClientAsync<T>(IReadOnlyList<T> items, Func<FinalReader, T, Task<bool>> readAsync)
    {
        if (items.Count == 0)
        {
            return;
        }

        List<FinalReader> readers = [.. clients.Select(client => CreateReader(client))];
        var doneCounts = new int[readers.Count];
        while (true)
        {
            var before = doneCounts.Sum();
            await Task.WhenAll(readers.Select(ReadRestAsync)).ConfigureAwait(false);
            if (doneCounts.Sum() > before)
            {
                ReportProgress();
            }

            var behind = readers.FindAll(reader => doneCounts[reader.Client.Number] < items.Count);
            var canExcuse = !context.RequiresEveryClient && behind.Count < readers.Count
                && behind.TrueForAll(reader => reader.Error is not null && (IsOverdue || !reader.MayNeedMoreTime));
            if (behind.Count == 0 || canExcuse)
            {
                ReportReaders(readers, behind);
                return;
            }

            if (IsOverdue)
            {
                throw CreateTimeout("the last read", behind);
            }

            await PauseAsync().ConfigureAwait(false);
        }

        async Task ReadRestAsync(FinalReader reader)
        {
            var number = reader.Client.Number;
            while (doneCounts[number] < items.Count && await readAsync(reader, items[doneCounts[number]]).ConfigureAwait(false))
            {
                doneCounts[number]++;
            }
        }
    }
}

/// <summary>A last read has used up its time. That does not show that the system is down.</summary>
internal sealed class SlowReadException(string message) : TimeoutException(message);
