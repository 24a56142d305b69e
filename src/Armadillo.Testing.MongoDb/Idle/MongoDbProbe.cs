using System.Globalization;
using Armadillo.Testing.Idle;
using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Idle;

/// <summary>Follows the oplog, and watches transactions, index builds and connections on the primary.</summary>
internal sealed class MongoDbProbe(MongoDbServer server) : ActivityProbe
{
    /// <summary>Only drivers name themselves; the members of the set use the name of their network layer.</summary>
    private static readonly BsonDocument _operations = BsonDocument.Parse("""
        { aggregate: 1, cursor: {}, pipeline: [
          { $currentOp: { allUsers: true, idleSessions: true, idleConnections: true } },
          { $project: {
              connectionId: 1,
              isSession: { $eq: ['$type', 'idleSession'] },
              isClient: { $and: ['$clientMetadata', { $not: { $regexMatch: {
                input: { $ifNull: ['$clientMetadata.driver.name', ''] }, regex: '^(NetworkInterface|MongoDB Internal)' } } }] },
              isTransaction: { $gt: ['$transaction.timeOpenMicros', 50000] },
              index: '$command.createIndexes' } }] }
        """);

    private readonly Dictionary<CollectionName, HashSet<(string Kind, BsonValue Id)>> _writes = [];

    /// <summary>The documents that were written during the wait, and still exist.</summary>
    private readonly Dictionary<CollectionName, HashSet<BsonValue>> _existing = [];
    private MongoConnection? _primary;
    private BsonValue? _position;

    public override async Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        try
        {
            _primary ??= await server.ConnectToPrimaryAsync(cancellationToken).ConfigureAwait(false);
            await ReadOperationsAsync(_primary, sample, cancellationToken).ConfigureAwait(false);
            await ReadOplogAsync(_primary, sample, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            // Another member may be the primary now, and may have another oplog.
            _position = null;
            await CloseAsync().ConfigureAwait(false);
            throw;
        }
    }

    protected override ValueTask CloseAsync()
    {
        Interlocked.Exchange(ref _primary, null)?.Dispose();
        return ValueTask.CompletedTask;
    }

    private static async Task ReadOperationsAsync(MongoConnection primary, ActivitySample sample, CancellationToken cancellationToken)
    {
        var connections = new SortedSet<long>();
        var operations = await primary.ReadAsync(MongoConnection.Admin, _operations, cancellationToken).ConfigureAwait(false);
        foreach (var operation in operations)
        {
            if (operation["isClient"].AsBoolean && !operation["isSession"].AsBoolean && operation.TryGetValue("connectionId", out var id))
            {
                connections.Add(id.ToInt64());
            }

            if (operation.TryGetValue("index", out var collection))
            {
                sample.AddPendingWrites($"an index of {collection} is being built");
            }
        }

        // The transaction of a killed process stays open for a minute, but the connection that it last used is gone.
        var transactions = operations.Where(operation => operation["isTransaction"].AsBoolean);
        if (transactions.Any(operation => !operation.TryGetValue("connectionId", out var id) || connections.Contains(id.ToInt64())))
        {
            sample.AddPendingWrites("a transaction is open");
        }

        sample.HasClients = connections.Count > 0;
        sample.AddConnections(string.Join(' ', connections));
    }

    private async Task ReadOplogAsync(MongoConnection primary, ActivitySample sample, CancellationToken cancellationToken)
    {
        _position ??= await Oplog.ReadPositionAsync(primary, cancellationToken).ConfigureAwait(false);
        (var changes, _position) = await Oplog.ReadAsync(primary, _position, cancellationToken).ConfigureAwait(false);
        foreach (var change in changes.Where(change => !change.Collection.IsExcluded(server.Exclusions)))
        {
            _writes.TryAdd(change.Collection, []);
            var written = _writes[change.Collection];

            // A command has no document, and each one is progress.
            written.Add((change.Kind, change.Id ?? new BsonDocument("command", written.Count)));
            if (change.Id is { } id)
            {
                _existing.TryAdd(change.Collection, []);
                _ = change.Kind == "d" ? _existing[change.Collection].Remove(id) : _existing[change.Collection].Add(id);
                sample.AddRecurring($"document {id} of {change.Collection} was written", change.Collection.Name);
            }
        }

        foreach (var (collection, written) in _writes)
        {
            sample.AddProgress($"the documents of {collection}", written.Count.ToString(CultureInfo.InvariantCulture));
            sample.AddSize($"collection {collection}", _existing.GetValueOrDefault(collection)?.Count ?? 0, collection.Name);
        }
    }
}
