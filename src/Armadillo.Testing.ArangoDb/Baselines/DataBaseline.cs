using System.Globalization;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.ArangoDb.Search;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>
/// The baseline of a single server or cluster. The fast path compares it with the server and undoes the differences over HTTP. The slow
/// path restores the data directory of a single server. The servers of a cluster would have to go back at the same instant, so a cluster
/// is replaced instead.
/// </summary>
/// <param name="arango">The topology.</param>
/// <param name="server">The single server, or a coordinator.</param>
internal sealed class DataBaseline(ArangoTopology arango, ArangoServer server) : ServerBaseline(arango.Topology, server.Instance)
{
    /// <summary>
    /// One undoes the changes and one confirms the result. Undoing a change can cause another, such as a revoked permission.
    /// </summary>
    private const int MaxPasses = 3;

    /// <summary>For a transaction that an application has begun during the test.</summary>
    private static readonly TimeSpan _transactionGracePeriod = TimeSpan.FromSeconds(1);

    private readonly DatabaseClient _system = new(server, DatabaseClient.SystemDatabase);
    private readonly StoredUsers _users = new(new DatabaseClient(server, DatabaseClient.SystemDatabase));
    private readonly Dictionary<string, StoredDatabase> _databases = [];

    /// <summary>The position at which the server last equalled the baseline; null when unknown.</summary>
    private string? _position;

    public override async Task CaptureAsync(CancellationToken cancellationToken)
    {
        _position = await WritePosition.ReadAsync(arango, server, cancellationToken).ConfigureAwait(false);
        _databases.Clear();
        foreach (var database in await DatabaseClient.ListAsync(server, cancellationToken).ConfigureAwait(false))
        {
            _databases[database.Name] = new StoredDatabase(database);
            await _databases[database.Name].CaptureAsync(arango.Exclusions, cancellationToken).ConfigureAwait(false);
        }

        await _users.CaptureAsync(cancellationToken).ConfigureAwait(false);
        if (arango is not ArangoCluster)
        {
            await SaveDataDirectoryAsync(["LOCK"], cancellationToken).ConfigureAwait(false);
        }

        Warn(arango.Exclusions.DescribeUnmatched([.. _databases.Values.SelectMany(database => database.Names)]));
    }

    public override async Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        var gracePeriod = HasApplication ? _transactionGracePeriod * Topology.TimeoutMultiplier : TimeSpan.Zero;
        var abortedCount = await new OpenTransactions(server).EndAsync(gracePeriod, arango.Time, cancellationToken).ConfigureAwait(false);
        if (abortedCount > 0)
        {
            Note(string.Create(CultureInfo.InvariantCulture, $"open transactions aborted on {server.Name}: {abortedCount}"));
        }

        var position = await WritePosition.ReadAsync(arango, server, cancellationToken).ConfigureAwait(false);
        if (position is not null && position == _position)
        {
            return null;
        }

        try
        {
            var lastPass = await UndoChangesAsync(position, cancellationToken).ConfigureAwait(false);
            await WaitForSearchIndexesAsync(lastPass, cancellationToken).ConfigureAwait(false);
            if (!lastPass.InvertedIndexes.IsEmpty && _position is not null)
            {
                // The temporary views of that wait have moved the position. Without a new one, no later reset could be skipped.
                position = await WritePosition.ReadAsync(arango, server, cancellationToken).ConfigureAwait(false);
                await UndoChangesAsync(position, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (IrreversibleChangeException e)
        {
            return e.Message;
        }

        if (arango is ArangoCluster cluster)
        {
            await cluster.Recovery.WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        return null;
    }

    public override Task RestoreAsync(CancellationToken cancellationToken)
    {
        if (arango is ArangoCluster)
        {
            throw new InvalidOperationException("a cluster is not restored in place");
        }

        return base.RestoreAsync(cancellationToken);
    }

    public override async Task<IReadOnlyCollection<string>?> FindWrittenTablesAsync(CancellationToken cancellationToken)
    {
        var databases = await DatabaseClient.ListAsync(server, cancellationToken).ConfigureAwait(false);
        if (!databases.Select(database => database.Name).ToHashSet().SetEquals(_databases.Keys))
        {
            return null;
        }

        var names = await Task.WhenAll(_databases.Values.Select(stored => stored.FindWrittenAsync(cancellationToken)))
            .ConfigureAwait(false);
        return [.. names.SelectMany(some => some)];
    }

    public override Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken) =>
        new DataDump(server, arango.Exclusions).ReadAsync(cancellationToken);

    /// <summary>Otherwise the next test could find the documents of this one.</summary>
    private async Task WaitForSearchIndexesAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        var views = pass.Views.ToLookup(entry => entry.Database, entry => entry.View);
        var indexes = pass.InvertedIndexes.ToLookup(entry => entry.Database, entry => entry.Index);
        foreach (var database in views.Select(group => group.Key).Union(indexes.Select(group => group.Key)))
        {
            await new SearchIndexes(new DatabaseClient(server, database).SendAsync)
                .WaitAsync(views[database], indexes[database], cancellationToken).ConfigureAwait(false);
        }
    }

    /// <returns>The last pass, which has changed no definition.</returns>
    private async Task<ResetPass> UndoChangesAsync(string? position, CancellationToken cancellationToken)
    {
        _position = null;
        for (var number = 1; ; number++)
        {
            var pass = new ResetPass(arango.Exclusions, HasApplication) { IsFirst = number == 1 };
            await RestoreDatabasesAsync(pass, cancellationToken).ConfigureAwait(false);
            await _users.RestoreAsync(pass, cancellationToken).ConfigureAwait(false);
            NoteKept(pass.KeptObjects);
            foreach (var (collection, time) in pass.Scans)
            {
                NoteCost($"collection {collection} was scanned for changes", time);
            }

            if (pass.ChangedObjects.Concat(pass.ChangedCollections).FirstOrDefault() is not { } difference)
            {
                _position = pass.HasSkippedCheck ? null : position;
                return pass;
            }

            if (number == MaxPasses)
            {
                // An application may never stop writing, and the slow path would not change that.
                if (HasApplication && pass.ChangedObjects.IsEmpty)
                {
                    return pass;
                }

                throw new IrreversibleChangeException($"{difference} still differs from the baseline");
            }

            position = await WritePosition.ReadAsync(arango, server, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task RestoreDatabasesAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        var databases = await DatabaseClient.ListAsync(server, cancellationToken).ConfigureAwait(false);
        if (_databases.Keys.Except(databases.Select(database => database.Name)).FirstOrDefault() is { } dropped)
        {
            throw new IrreversibleChangeException($"the test dropped database {dropped}");
        }

        // New databases first, because they may use the analyzers of _system.
        foreach (var database in databases.OrderBy(database => _databases.ContainsKey(database.Name)))
        {
            if (_databases.TryGetValue(database.Name, out var stored))
            {
                await stored.RestoreAsync(pass, cancellationToken).ConfigureAwait(false);
            }
            else if (pass.KeepsNewObjects || await HasExcludedDataAsync(database, cancellationToken).ConfigureAwait(false))
            {
                pass.KeptObjects.Enqueue(ResetPass.DescribeDatabase(database.Name));
                await new StoredDatabase(database).RestoreAsync(pass, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                pass.ChangedObjects.Enqueue(ResetPass.DescribeDatabase(database.Name));
                await _system.DeleteAsync(DatabaseClient.GetPath("database", database.Name), cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<bool> HasExcludedDataAsync(DatabaseClient database, CancellationToken cancellationToken)
    {
        if (arango.Exclusions.IsEmpty)
        {
            return false;
        }

        var collections = await database.ListCollectionsAsync(cancellationToken).ConfigureAwait(false);
        return arango.Exclusions.Contains([database.Qualify(""), .. collections, .. collections.Select(database.Qualify)]);
    }
}
