using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Baselines;

/// <summary>
/// The baseline of a server or replica set. The fast path undoes changes with commands on the primary, and compares the server's hashes.
/// The slow path restores the data directory of a single server. Several members would have to go back at the same instant, and a fresh
/// topology is as fast as that.
/// </summary>
internal sealed class MongoDbBaseline(MongoDbServer server) : ServerBaseline(server.Topology, server.Instance)
{
    private static readonly TimeSpan _electionTimeout = TimeSpan.FromSeconds(30);

    private readonly Dictionary<Instance, MemberState> _members = [];

    // Set by CaptureAsync, which is called first.
    private StoredData _data = null!;

    public override async Task CaptureAsync(CancellationToken cancellationToken)
    {
        using var primary = await ConnectAsync(cancellationToken).ConfigureAwait(false);
        _data = await StoredData.ReadAsync(primary, cancellationToken).ConfigureAwait(false);
        await WaitForReplicationAsync(primary, cancellationToken).ConfigureAwait(false);
        foreach (var member in server.Members)
        {
            using var connection = await MongoConnection.OpenAsync(member, cancellationToken).ConfigureAwait(false);
            _members[member] = await MemberState.ReadAsync(connection, cancellationToken).ConfigureAwait(false);
        }

        if (server.Members.Count == 1)
        {
            // Without a checkpoint, the restored server would replay its oplog, in parallel and so in another order.
            await primary.RunAsync(MongoConnection.Admin, new("fsync", 1), cancellationToken).ConfigureAwait(false);
            await SaveDataDirectoryAsync(["mongod.lock"], cancellationToken).ConfigureAwait(false);
        }
    }

    public override async Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        // First, because a failure point or a lock could keep the set from electing a primary.
        foreach (var (member, state) in _members)
        {
            using var connection = await MongoConnection.OpenAsync(member, cancellationToken).ConfigureAwait(false);
            await WaitForConfigurationAsync(connection, cancellationToken).ConfigureAwait(false);
            if (await state.RestoreAsync(connection, cancellationToken).ConfigureAwait(false) is { } reason)
            {
                return reason;
            }

            await UnfreezeAsync(connection, cancellationToken).ConfigureAwait(false);
        }

        using var primary = await ConnectAsync(cancellationToken).ConfigureAwait(false);
        if (await Transactions.AbortAsync(primary, database: null, cancellationToken).ConfigureAwait(false) is > 0 and var count)
        {
            Note(string.Create(CultureInfo.InvariantCulture, $"open transactions aborted on {primary.Name}: {count}"));
        }

        var change = await _data.RestoreAsync(primary, cancellationToken).ConfigureAwait(false);
        await WaitForReplicationAsync(primary, cancellationToken).ConfigureAwait(false);
        return change;
    }

    public override Task RestoreAsync(CancellationToken cancellationToken) => server.Members.Count == 1
        ? base.RestoreAsync(cancellationToken)
        : throw new InvalidOperationException($"{Instance.Name} is a replica set with several members, which is not restored in place");

    public override async Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken)
    {
        using var primary = await server.ConnectToPrimaryAsync(cancellationToken).ConfigureAwait(false);
        var lines = new List<string>();
        foreach (var database in await primary.ListDatabasesAsync(cancellationToken).ConfigureAwait(false))
        {
            foreach (var entry in await primary.ReadAsync(database, new("listCollections", 1), cancellationToken).ConfigureAwait(false))
            {
                var name = new CollectionName(database, entry["name"].AsString);
                string[] commands = name.IsBookkeeping || entry["type"] == "view" ? [] : ["listIndexes", "find"];
                lines.AddRange(name.IsBookkeeping ? [] : [$"{name}: {entry}"]);
                foreach (var command in commands)
                {
                    var documents = await primary.ReadAsync(database, new(command, name.Name), cancellationToken).ConfigureAwait(false);
                    lines.AddRange(documents.Select((document, position) => command == "find"
                        ? string.Create(CultureInfo.InvariantCulture, $"{name}, document {position}: {document}")
                        : $"{name}, index: {document}"));
                }
            }
        }

        foreach (var member in server.Members)
        {
            using var connection = await MongoConnection.OpenAsync(member, cancellationToken).ConfigureAwait(false);
            var state = await MemberState.ReadAsync(connection, cancellationToken).ConfigureAwait(false);
            lines.AddRange(state.Lines.Select(line => $"{member.Name}, {line}"));
        }

        return lines;
    }

    /// <summary>A member that has stepped down does not stand for election for a while.</summary>
    private static async Task UnfreezeAsync(MongoConnection member, CancellationToken cancellationToken)
    {
        try
        {
            await member.RunAsync(MongoConnection.Admin, new("replSetFreeze", 0), cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidOperationException)
        {
            // A primary or a candidate refuses it, and is not frozen.
        }
    }

    /// <summary>A restarted member accepts connections before it has read its configuration.</summary>
    private Task<BsonDocument> WaitForConfigurationAsync(MongoConnection member, CancellationToken cancellationToken) =>
        Topology.WaitForAsync(
            $"{member.Name} has the configuration of its replica set",
            token => member.RunAsync(MongoConnection.Admin, new("replSetGetConfig", 1), token),
            timeout: _electionTimeout,
            cancellationToken: cancellationToken);

    private async Task<MongoConnection> ConnectAsync(CancellationToken cancellationToken)
    {
        await Topology.WaitAsync(ReplicaSet.IsComplete(server.Members), _electionTimeout, cancellationToken).ConfigureAwait(false);
        return await server.ConnectToPrimaryAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A write without an effect waits with its write concern for all earlier ones.</summary>
    private Task<BsonDocument> WaitForReplicationAsync(MongoConnection primary, CancellationToken cancellationToken)
    {
        var command = BsonDocument.Parse("{ delete: 'nothing', deletes: [{ q: { $expr: false }, limit: 0 }] }")
            .Add("writeConcern", new BsonDocument { { "w", server.Members.Count }, { "j", true } });
        return primary.RunAsync(MongoConnection.Admin, command, cancellationToken);
    }
}
