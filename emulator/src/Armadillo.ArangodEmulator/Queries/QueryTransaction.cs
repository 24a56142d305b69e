using Armadillo.ArangodEmulator.Server;
using Armadillo.ArangodEmulator.Transactions;
using Armadillo.ArangodEmulator.Queries.Parsing;
using Armadillo.ArangodEmulator.Queries.Runtime;

namespace Armadillo.ArangodEmulator.Queries;

/// <summary>Makes the writes of a query atomic, unless the query is part of a client's transaction.</summary>
internal sealed class QueryTransaction(ServerContext server, ParsedQuery query, QueryContext context, StoreLock store, long maxSize)
{
    /// <summary>
    /// A transaction copies the index of each collection that it writes to. A query that writes once, as the last thing that can fail,
    /// is atomic without one.
    /// </summary>
    private bool IsNeeded =>
        query.NeedsTransaction
        || query.Modifications.Exists(static write => write.Settings["exclusive"].IsTrue)
        || (query.Modifications.Count > 0 && (context.Warnings.AreErrors || context.Memory.IsRestricted || maxSize < long.MaxValue));

    public T Run<T>(Func<T> run)
    {
        foreach (var write in query.Modifications)
        {
            store.Wait(write.Collection.Source.PrepareWriteAsync([], context.Cancellation));
        }

        if (context.Data.IsInTransaction || !IsNeeded)
        {
            return run();
        }

        var transaction = Begin();
        using var disposable = transaction as IDisposable;
        try
        {
            foreach (var collection in query.Modifications.Select(static write => write.Collection))
            {
                collection.Source = store.Wait(
                    transaction.FindAsync(context.Data.Database, collection.Name, context.Cancellation).AsTask());
            }

            context.Data.IsInTransaction = true;
            var result = run();
            store.Wait(transaction.CommitAsync());
            return result;
        }
        catch
        {
            store.Wait(transaction.AbortAsync());
            throw;
        }
    }

    private IStreamTransaction Begin()
    {
        var modes = query.Modifications.ToDictionary(
            static write => write.Collection.Name,
            static write => write.Settings["exclusive"].IsTrue ? AccessMode.Exclusive : AccessMode.Write,
            StringComparer.Ordinal);
        var waitsForSync = query.Modifications.Exists(static write => write.WaitsForSync);
        var options = new TransactionOptions(modes, true, waitsForSync, TransactionOptions.DefaultLockTimeout, maxSize);
        var id = store.Wait(server.NextOwnIdAsync(context.Cancellation).AsTask());
        return store.Wait(server.BeginTransactionAsync(id, context.Data.Database, options, context.Cancellation));
    }
}
