using Armadillo.ArangodEmulator.Authentication;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Logging;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Transactions;

/// <summary>The transactions over several requests that were begun on this server, and for a while how they have ended.</summary>
internal sealed class StreamTransactions(ServerContext server)
{
    private const int Remembered = 1000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly Queue<string> _ended = new();
    private readonly HashSet<Task> _endings = [];
    private bool _closed;

    public int Running
    {
        get
        {
            lock (_lock)
            {
                return _entries.Values.Count(static e => e.Status == TransactionStatus.Running);
            }
        }
    }

    private TimeSpan IdleTimeout => server.Options.Seconds("transaction.streaming-idle-timeout");

    /// <summary>A soft shutdown has begun: those that run may come to their end, new ones are refused.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _closed = true;
        }
    }

    /// <summary>Aborts those that run, as <c>ManagerFeature::beginShutdown</c> does, and lets a commit that has begun finish.</summary>
    public async Task ShutDownAsync()
    {
        List<Entry> running;
        List<Task> endings;
        lock (_lock)
        {
            running = [.. _entries.Values.Where(static e => e.Status == TransactionStatus.Running)];
            running.ForEach(e => End(e, TransactionStatus.Aborted));
            endings = [.. _endings];
        }

        await Task.WhenAll(running.Select(static e => e.Transaction.AbortAsync()).Concat(endings));
    }

    /// <exception cref="DataError">503 and 30: the server has begun to stop, so the transaction is aborted.</exception>
    public async Task AddAsync(string id, string database, Identity identity, IStreamTransaction transaction)
    {
        var entry = new Entry(id, database, identity.User, transaction);
        lock (_lock)
        {
            if (!server.State.Stopping)
            {
                entry.Idle = server.Time.CreateTimer(_ => _ = ExpireAsync(entry), null, IdleTimeout, Timeout.InfiniteTimeSpan);
                _entries[id] = entry;
                return;
            }
        }

        await transaction.AbortAsync();
        throw new DataError(503, 30, "shutdown in progress");
    }

    /// <exception cref="DataError">503 and 30 while the server is stopping softly.</exception>
    public void CheckOpen()
    {
        lock (_lock)
        {
            if (_closed)
            {
                throw new DataError(503, 30, "Coordinator soft shutdown ongoing.");
            }
        }
    }

    /// <summary>For one request; the time that it may be idle begins anew.</summary>
    /// <exception cref="DataError">404 and 1655; 410 and 1654 for one that was aborted.</exception>
    public IStreamTransaction Use(string id, string database, Identity identity)
    {
        lock (_lock)
        {
            var entry = Find(id, database, identity);
            if (entry is { Status: TransactionStatus.Aborted })
            {
                throw new DataError(410, 1654, $"transaction {id} has {(entry.Expired ? "expired" : "already been aborted")}");
            }

            if (entry is not { Status: TransactionStatus.Running })
            {
                throw new DataError(404, 1655, $"transaction '{id}' not found");
            }

            entry.Idle?.Change(IdleTimeout, Timeout.InfiniteTimeSpan);
            return entry.Transaction;
        }
    }

    /// <summary>Null for one that is not known.</summary>
    public TransactionStatus? StatusOf(string id, string database, Identity identity)
    {
        lock (_lock)
        {
            return Find(id, database, identity)?.Status;
        }
    }

    /// <summary>Those that run, in the order in which they were begun.</summary>
    public IReadOnlyList<string> RunningIn(string database, Identity identity)
    {
        lock (_lock)
        {
            return
            [
                .. _entries.Values.Where(e => e.Status == TransactionStatus.Running && e.Database == database && MayUse(e, identity))
                    .Select(static e => e.Id),
            ];
        }
    }

    /// <exception cref="DataError">It is not there, or has ended otherwise.</exception>
    public async Task EndAsync(string id, string database, Identity identity, TransactionStatus status)
    {
        Entry entry;
        var ending = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            var what = status == TransactionStatus.Committed ? "commit" : "abort";
            entry = Find(id, database, identity) ?? throw new DataError(404, 1655, $"transaction {id} not found on {what} operation");
            if (entry.Status != TransactionStatus.Running)
            {
                if (entry.Status != status)
                {
                    var ended = entry.Expired ? "expired" : TransactionRoute.ToText(entry.Status);
                    throw new DataError(400, 1653, $"transaction was already {ended}");
                }

                return;
            }

            End(entry, status);
            _endings.Add(ending.Task);
        }

        try
        {
            await (status == TransactionStatus.Committed ? entry.Transaction.CommitAsync() : entry.Transaction.AbortAsync());
        }
        catch (DataError) when (status == TransactionStatus.Committed)
        {
            lock (_lock)
            {
                entry.Status = TransactionStatus.Aborted;
            }

            await entry.Transaction.AbortAsync();
            throw;
        }
        finally
        {
            lock (_lock)
            {
                _endings.Remove(ending.Task);
            }

            ending.SetResult();
        }
    }

    /// <summary>Aborts all that may write and that the user may use, in all databases.</summary>
    public async Task AbortWritingAsync(Identity identity)
    {
        List<Entry> writing;
        lock (_lock)
        {
            writing = [.. _entries.Values.Where(e => e.Status == TransactionStatus.Running && e.Transaction.Writes && MayUse(e, identity))];
            writing.ForEach(e => End(e, TransactionStatus.Aborted));
        }

        foreach (var entry in writing)
        {
            await entry.Transaction.AbortAsync();
        }
    }

    private static bool MayUse(Entry entry, Identity identity) => identity.IsSuperuser || entry.User == identity.User;

    private Entry? Find(string id, string database, Identity identity) =>
        _entries.TryGetValue(id, out var entry) && entry.Database == database && MayUse(entry, identity) ? entry : null;

    private void End(Entry entry, TransactionStatus status)
    {
        entry.Status = status;
        entry.Idle?.Dispose();
        _ended.Enqueue(entry.Id);
        if (_ended.Count > Remembered)
        {
            _entries.Remove(_ended.Dequeue());
        }
    }

    private async Task ExpireAsync(Entry entry)
    {
        lock (_lock)
        {
            if (entry.Status != TransactionStatus.Running)
            {
                return;
            }

            entry.Expired = true;
            End(entry, TransactionStatus.Aborted);
        }

        server.Log.Info("7ad3f", "transactions", $"aborting expired transaction {entry.Id}");
        await entry.Transaction.AbortAsync();
    }

    private sealed class Entry(string id, string database, string user, IStreamTransaction transaction)
    {
        public string Id { get; } = id;

        public string Database { get; } = database;

        public string User { get; } = user;

        public IStreamTransaction Transaction { get; } = transaction;

        public TransactionStatus Status { get; set; } = TransactionStatus.Running;

        public bool Expired { get; set; }

        public ITimer? Idle { get; set; }
    }
}

internal enum TransactionStatus
{
    Running,
    Committed,
    Aborted,
}
