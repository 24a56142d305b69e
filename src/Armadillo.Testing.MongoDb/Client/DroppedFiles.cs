using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Protocol;

/// <summary>
/// Makes the servers close the files of dropped collections. They keep them for five minutes, for snapshot reads, which lets a fast suite
/// run out of file descriptors. The history is therefore discarded whenever enough files have piled up.
/// </summary>
/// <param name="members">The members of the replica set.</param>
/// <param name="keepsHistory">Whether the user has chosen the length of the history, so that it must not be touched.</param>
internal sealed class DroppedFiles(IReadOnlyList<Instance> members, bool keepsHistory)
{
    public const string HistorySetting = "minSnapshotHistoryWindowInSeconds";

    private const int MaxFiles = 150;

    private int _count;
    private bool _isReleasing;

    /// <summary>Drops a database.</summary>
    public async Task DropAsync(MongoConnection primary, string database, CancellationToken cancellationToken)
    {
        var statistics = await primary.RunAsync(database, new("dbStats", 1), cancellationToken).ConfigureAwait(false);
        await primary.RunAsync(database, new("dropDatabase", 1), cancellationToken).ConfigureAwait(false);
        var files = statistics["collections"].ToInt32() + statistics["indexes"].ToInt32();
        await AddAsync(primary, files, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Notes that collections or indexes were dropped, each of which has a file.</summary>
    public async Task AddAsync(MongoConnection primary, int files, CancellationToken cancellationToken)
    {
        if (Interlocked.Add(ref _count, files) < MaxFiles || keepsHistory || Interlocked.Exchange(ref _isReleasing, true))
        {
            return;
        }

        try
        {
            Volatile.Write(ref _count, 0);
            foreach (var member in members.Where(member => member.State == InstanceState.Running))
            {
                await ReleaseAsync(primary, member, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            Volatile.Write(ref _isReleasing, false);
        }
    }

    /// <summary>The history moves with the next write, and a file goes after the next checkpoint.</summary>
    private static async Task ReleaseAsync(MongoConnection primary, Instance member, CancellationToken cancellationToken)
    {
        using var connection = await MongoConnection.OpenAsync(member, cancellationToken).ConfigureAwait(false);
        var before = (await SetHistoryAsync(connection, 0, cancellationToken).ConfigureAwait(false))["was"];
        try
        {
            var note = BsonDocument.Parse("{ appendOplogNote: 1, data: { msg: 'release files' }, writeConcern: { w: 'majority' } }");
            await primary.RunAsync(MongoConnection.Admin, note, cancellationToken).ConfigureAwait(false);
            await primary.RunAsync(MongoConnection.Admin, note, cancellationToken).ConfigureAwait(false);
            await connection.RunAsync(MongoConnection.Admin, new("fsync", 1), cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await SetHistoryAsync(connection, before, CancellationToken.None).ConfigureAwait(false);
        }
    }

    private static Task<BsonDocument> SetHistoryAsync(MongoConnection member, BsonValue seconds, CancellationToken cancellationToken) =>
        member.RunAsync(MongoConnection.Admin, new() { { "setParameter", 1 }, { HistorySetting, seconds } }, cancellationToken);
}
