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
              isClient: { $and: ['$clientMetadata', { $not: { $regexMatch: {
                input: { $ifNull: ['$clientMetadata.driver.name', ''] }, regex: '^(NetworkInterface|MongoDB Internal)' } } }] },
              isTransaction: { $gt: ['$transaction.timeOpenMicros', 50000] },
              index: '$command.createIndexes' } }] }
        """);

    private readonly Dictionary<CollectionName, Writes> _writes = [];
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
        foreach (var operation in await primary.ReadAsync(MongoConnection.Admin, _operations, cancellationToken).ConfigureAwait(false))
        {
            if (operation["isClient"].AsBoolean && operation.TryGetValue("connectionId", out var id))
            {
                connections.Add(id.ToInt64());
            }

            if (operation["isTransaction"].AsBoolean)
            {
                sample.AddPending("a transaction is open");
            }

            if (operation.TryGetValue("index", out var collection))
            {
                sample.AddPending($"an index of {collection} is being built");
            }
        }

        sample.HasClients = connections.Count > 0;
        sample.AddWrites("the connections", string.Join(' ', connections));
    }

    private async Task ReadOplogAsync(MongoConnection primary, ActivitySample sample, CancellationToken cancellationToken)
    {
        _position ??= await Oplog.ReadPositionAsync(primary, cancellationToken).ConfigureAwait(false);
        (var changes, _position) = await Oplog.ReadAsync(primary, _position, cancellationToken).ConfigureAwait(false);
        foreach (var change in changes.Where(change => !change.Collection.IsExcluded(server.Exclusions)))
        {
            if (!_writes.TryGetValue(change.Collection, out var writes))
            {
                writes = _writes[change.Collection] = new Writes();
            }

            // A command has no document, and each one is progress.
            writes.Count++;
            writes.Documents.Add((change.Kind, change.Id ?? writes.Count));
        }

        foreach (var (collection, writes) in _writes)
        {
            sample.AddProgress($"the documents of {collection}", writes.Documents.Count.ToString(CultureInfo.InvariantCulture));
            sample.AddWrites($"the writes to {collection}", writes.Count.ToString(CultureInfo.InvariantCulture));
        }
    }

    private sealed class Writes
    {
        public int Count { get; set; }

        public HashSet<(string Kind, BsonValue Id)> Documents { get; } = [];
    }
}
