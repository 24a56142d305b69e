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
        List<OplogChange> changes;
        try
        {
            changes = await Oplog.SampleOutsideAsync(primary, position, MongoDbServer.TestPrefix, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is InvalidOperationException or IOException)
        {
            // A failure point of the fixture may refuse the query.
            return;
        }

        var shared = changes.Find(change => change is { Kind: not "c", Collection.IsSystem: false }
            && !change.Collection.IsExcluded(server.Exclusions));
        if (shared is not null && !Interlocked.Exchange(ref _hasWarned, true))
        {
            var name = shared.Collection.Database;
            server.Instance.WarnOnce($"a TestMongoDb isolates only its own database, but {shared.Collection} was written during a test. "
                + $"All tests that use the database {name} share that data. Pass the Name of the TestMongoDb to GetDatabase, or ask for "
                + "the fixture instead of TestMongoDb: its reset covers every database.");
        }
    }
}
