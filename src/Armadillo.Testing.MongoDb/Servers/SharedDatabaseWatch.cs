using Armadillo.Testing.Kits;
using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb;

/// <summary>Notices that code writes to a database of its own choice, which nothing empties between parallel tests.</summary>
internal sealed class SharedDatabaseWatch(MongoDbServer server)
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(2);

    private bool _hasWarned;

    /// <summary>Returns the position of the oplog at the beginning of a test; null if the test needs no check.</summary>
    public async Task<BsonValue?> BeginAsync(CancellationToken cancellationToken)
    {
        if (!server.Topology.IsShared() || Volatile.Read(ref _hasWarned))
        {
            return null;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(_timeout * server.Topology.TimeoutMultiplier);
        try
        {
            using var primary = await server.ConnectToPrimaryAsync(limit.Token).ConfigureAwait(false);
            return await Oplog.ReadPositionAsync(primary, limit.Token).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // A warning must not fail a test, for example during an election.
            return null;
        }
    }

    public async Task EndAsync(MongoConnection primary, BsonValue position, CancellationToken cancellationToken)
    {
        OplogChange? shared;
        try
        {
            shared = await FindLastingWriteAsync(primary, position, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is InvalidOperationException or IOException)
        {
            // A failure point of the fixture may refuse the query.
            return;
        }

        if (shared is not null && !Interlocked.Exchange(ref _hasWarned, true))
        {
            var name = shared.Collection.Database;
            server.Instance.WarnOnce($"a TestMongoDb isolates only its own database, but {shared.Collection} was written during a test. "
                + $"All tests that use the database {name} share that data. Pass the Name of the TestMongoDb to GetDatabase, or ask for "
                + "the fixture instead of TestMongoDb: its reset covers every database.");
        }
    }

    /// <summary>A test that has removed its documents again leaves nothing to later ones.</summary>
    private async Task<OplogChange?> FindLastingWriteAsync(MongoConnection primary, BsonValue position, CancellationToken cancellationToken)
    {
        var changes = await Oplog.SampleOutsideAsync(primary, position, MongoDbServer.TestPrefix, cancellationToken).ConfigureAwait(false);
        var writes = changes.Where(change => change is { Kind: not "c", Collection.IsSystem: false })
            .Where(change => !change.Collection.IsExcluded(server.Exclusions));
        foreach (var write in writes.DistinctBy(change => change.Collection))
        {
            var query = new BsonDocument { { "find", write.Collection.Name }, { "limit", 1 } };
            if (await primary.ReadAsync(write.Collection.Database, query, cancellationToken).ConfigureAwait(false) is [_, ..])
            {
                return write;
            }
        }

        return null;
    }
}
