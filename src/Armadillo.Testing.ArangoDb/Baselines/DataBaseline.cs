using System.Globalization;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.ArangoDb.Search;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>
/// The baseline of a single server or cluster. The fast path compares it with the server and undoes the differences over HTTP. The slow
/// path restores the data directory of a single server. The servers of a cluster would have to go back at the same instant, so a cluster
/// is replaced instead. On an existing deployment, it has only what the topology has created, and is replaced too.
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

    /// <summary>The server runs short queries of its own, for example for its statistics.</summary>
    private static readonly TimeSpan _queryGracePeriod = TimeSpan.FromMilliseconds(250);

    private readonly DatabaseClient _system = new(server, DatabaseClient.SystemDatabase);
    private readonly CoordinatorCaches _coordinators = new(arango, server);
    private readonly StoredUsers _users = new(new DatabaseClient(server, DatabaseClient.SystemDatabase));
    private readonly StoredSettings _settings = new(arango, server);
    private readonly KeyCounters _keys = new(arango);
    private readonly Dictionary<string, StoredDatabase> _databases = [];

    private List<string> _claimedUsers = [];

    /// <summary>The position at which the server last equalled the baseline; null when unknown.</summary>
    private WritePosition? _position;

    /// <summary>
    /// The versions of a cluster's plan at which the last two resets found all definitions unchanged. A coordinator learns of a new plan
    /// with a delay, so one comparison is no proof.
    /// </summary>
    private (string? BeforeLast, string? Last) _checkedPlans;

    public override bool CanRepeatFastPath => true;

    public override async Task CaptureAsync(CancellationToken cancellationToken)
    {
        await _coordinators.UpdateAsync(cancellationToken).ConfigureAwait(false);
        _position = await WritePosition.ReadAsync(arango, server, cancellationToken).ConfigureAwait(false);
        _checkedPlans = default;
        _databases.Clear();
        foreach (var database in await DatabaseClient.ListAsync(server, cancellationToken).ConfigureAwait(false))
        {
            _databases[database.Name] = new StoredDatabase(database, _keys);
            await _databases[database.Name].CaptureAsync(arango.Exclusions, cancellationToken).ConfigureAwait(false);
        }

        await _settings.CaptureAsync(_databases.Keys, cancellationToken).ConfigureAwait(false);
        if (server.Claims is { } claims)
        {
            _claimedUsers = claims.List(DeploymentClaims.User);
            claims.ChangedUsers.Clear();
        }
        else
        {
            await _users.CaptureAsync(cancellationToken).ConfigureAwait(false);
        }

        if (arango is ArangoSingleServer { IsDeployment: false })
        {
            await SaveDataDirectoryAsync(["LOCK"], cancellationToken).ConfigureAwait(false);
        }

        Warn(arango.Exclusions.DescribeUnmatched([.. _databases.Values.SelectMany(database => database.Names)]));
    }

    public override async Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(OpenTransactions.ListOwners(arango, server).Select(owner => EndRequestsAsync(owner, cancellationToken)))
            .ConfigureAwait(false);
        var position = await WritePosition.ReadAsync(arango, server, cancellationToken).ConfigureAwait(false);
        if (position is not null && position == _position)
        {
            await _settings.RestoreAsync(cancellationToken).ConfigureAwait(false);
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

        // After the data, because a database that the reset has created again has the default settings.
        await _settings.RestoreAsync(cancellationToken).ConfigureAwait(false);
        if (arango is ArangoCluster { IsDeployment: false } cluster)
        {
            await cluster.Recovery.WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        return null;
    }

    public override async Task RestoreAsync(CancellationToken cancellationToken)
    {
        if (arango is not ArangoSingleServer { IsDeployment: false })
        {
            throw new InvalidOperationException($"{(arango.IsDeployment ? "a deployment" : "a cluster")} is not restored in place");
        }

        await base.RestoreAsync(cancellationToken).ConfigureAwait(false);
        await _settings.RestoreAsync(cancellationToken).ConfigureAwait(false);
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

    public override async Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken) =>
    [
        .. await new DataDump(server, _keys, arango.Exclusions).ReadAsync(cancellationToken).ConfigureAwait(false),
        .. await _settings.DumpAsync(cancellationToken).ConfigureAwait(false),
    ];

    private async Task EndRequestsAsync(ArangoServer owner, CancellationToken cancellationToken)
    {
        var gracePeriod = HasApplication ? _transactionGracePeriod * Topology.TimeoutMultiplier : TimeSpan.Zero;

        // A transaction cannot be aborted while a query uses it, and a killed query may still be waiting for the lock of a transaction.
        var queries = new RunningQueries(owner, arango.Time);
        var killed = await queries.KillAsync(gracePeriod + _queryGracePeriod, cancellationToken).ConfigureAwait(false);
        var abortedCount = await new OpenTransactions(owner).EndAsync(gracePeriod, arango.Time, cancellationToken).ConfigureAwait(false);
        await queries.WaitUntilEndedAsync(killed, cancellationToken).ConfigureAwait(false);
        if (killed.Count > 0)
        {
            Note(string.Create(CultureInfo.InvariantCulture, $"running queries killed on {owner.Name}: {killed.Count}"));
        }

        if (abortedCount > 0)
        {
            Note(string.Create(CultureInfo.InvariantCulture, $"open transactions aborted on {owner.Name}: {abortedCount}"));
        }
    }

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
    private async Task<ResetPass> UndoChangesAsync(WritePosition? position, CancellationToken cancellationToken)
    {
        _position = null;

        // The test may have made its changes through another coordinator.
        await _coordinators.UpdateAsync(cancellationToken).ConfigureAwait(false);
        var skipsDefinitions = false;
        for (var number = 1; ; number++)
        {
            var isPlanUnchanged = position?.PlanVersion is { } version && _checkedPlans == (version, version);
            var pass = new ResetPass(arango.Exclusions, HasApplication)
            {
                IsFirst = number == 1,
                IsOfTests = IsOfTests,
                KnowsDefinitions = isPlanUnchanged || skipsDefinitions,
                HasSkippedCheck = skipsDefinitions,
            };
            await RestoreDatabasesAsync(pass, cancellationToken).ConfigureAwait(false);
            await RestoreUsersAsync(pass, cancellationToken).ConfigureAwait(false);
            if (!pass.ChangedObjects.IsEmpty)
            {
                await _coordinators.UpdateAsync(cancellationToken).ConfigureAwait(false);
            }

            if (pass.IsFirst)
            {
                var areUnchanged = pass.ChangedObjects.IsEmpty && pass.KeptObjects.IsEmpty;
                _checkedPlans = areUnchanged ? (_checkedPlans.Last, position?.PlanVersion) : default;
            }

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

            // Restoring documents changes no definition, and without an application nothing else runs.
            skipsDefinitions = server.Role == ArangoRole.SingleServer && !HasApplication && pass.ChangedObjects.IsEmpty;
            position = await WritePosition.ReadAsync(arango, server, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>On a deployment, the kit may not read or restore passwords, so a changed user needs a new topology.</summary>
    private async Task RestoreUsersAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        if (server.Claims is not { } claims)
        {
            await _users.RestoreAsync(pass, cancellationToken).ConfigureAwait(false);
            return;
        }

        if (_claimedUsers.Find(claims.ChangedUsers.ContainsKey) is { } changed)
        {
            throw new IrreversibleChangeException($"the test changed the user {changed}");
        }

        foreach (var user in claims.List(DeploymentClaims.User).Except(_claimedUsers))
        {
            await _system.DeleteAsync(ApiRoute.Of("user", user), cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task RestoreDatabasesAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        // New databases first, because they may use the analyzers of _system.
        var current = await DatabaseClient.ListAsync(server, cancellationToken).ConfigureAwait(false);
        foreach (var database in current.Where(database => !_databases.ContainsKey(database.Name)))
        {
            await RemoveNewDatabaseAsync(database, pass, cancellationToken).ConfigureAwait(false);
        }

        foreach (var (name, stored) in _databases)
        {
            var exists = current.Exists(database => database.Name == name);
            var isRecreated = await stored.PrepareAsync(_system, exists, pass, cancellationToken).ConfigureAwait(false);
            if (isRecreated && arango.IsDeployment)
            {
                // Its permissions have gone with it.
                throw new IrreversibleChangeException($"the test dropped database {name}");
            }
        }

        await RestoreContentsAsync(_databases.Values, pass, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Takes each step in all databases before the next, because any database may use the analyzers of _system.</summary>
    private static async Task RestoreContentsAsync(
        IReadOnlyCollection<StoredDatabase> databases, ResetPass pass, CancellationToken cancellationToken)
    {
        foreach (var owner in databases)
        {
            var stale = await owner.Analyzers.CompareAsync(cancellationToken).ConfigureAwait(false);
            if (stale.IsEmpty)
            {
                continue;
            }

            foreach (var database in owner.Name == DatabaseClient.SystemDatabase ? databases : [owner])
            {
                await database.RemoveUsersOfAsync(stale, pass, cancellationToken).ConfigureAwait(false);
            }

            await owner.Analyzers.RestoreAsync(pass, cancellationToken).ConfigureAwait(false);
        }

        foreach (var database in databases)
        {
            await database.RestoreAsync(pass, cancellationToken).ConfigureAwait(false);
        }

        foreach (var database in databases)
        {
            await database.Analyzers.RemoveNewAsync(pass, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>In a cluster, an application may have declared the same object through another coordinator.</summary>
    private bool IsOfTests(string name) => server.Role == ArangoRole.SingleServer && IsDeclaredOnlyByTests(name);

    private async Task RemoveNewDatabaseAsync(DatabaseClient database, ResetPass pass, CancellationToken cancellationToken)
    {
        if (pass.KeepsNewObjects || await HasExcludedDataAsync(database, cancellationToken).ConfigureAwait(false))
        {
            pass.KeptObjects.Enqueue(ResetPass.DescribeDatabase(database.Name));
            var emptied = new StoredDatabase(database, _keys);
            await emptied.PrepareAsync(_system, exists: true, pass, cancellationToken).ConfigureAwait(false);
            await RestoreContentsAsync([emptied], pass, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            pass.ChangedObjects.Enqueue(ResetPass.DescribeDatabase(database.Name));
            await _system.DeleteAsync(ApiRoute.Of("database", database.Name), cancellationToken).ConfigureAwait(false);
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
