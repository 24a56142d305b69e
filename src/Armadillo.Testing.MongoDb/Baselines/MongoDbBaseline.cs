using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Baselines;

/// <summary>
/// The baseline of a server or replica set. The fast path reads the oplog, and undoes its changes with commands on the primary.
/// The slow path restores the data directory of a single server. Several members would have to go back at the same instant, and a fresh
/// topology is as fast as that.
/// </summary>
internal sealed class MongoDbBaseline(MongoDbServer server) : ServerBaseline(server.Topology, server.Instance)
{
    /// <summary>The response of an application to the reset must be undone, to which it may respond again.</summary>
    private const int MaxRounds = 3;

    /// <summary>After the default of 5 ms, a transaction of an application would fail while the kit holds a lock.</summary>
    private const int LockTimeoutMilliseconds = 5000;

    private static readonly TimeSpan _electionTimeout = TimeSpan.FromSeconds(30);

    /// <summary>For the response of an application. It is short, because a system that is never idle loses it in every round.</summary>
    private static readonly TimeSpan _responseTimeout = TimeSpan.FromSeconds(2);

    /// <summary>For a transaction or a write that an application has begun during the test.</summary>
    private static readonly TimeSpan _transactionGracePeriod = TimeSpan.FromSeconds(1);

    private readonly Dictionary<Instance, MemberState> _members = [];

    /// <summary>The launch of each member that is known to have read its configuration.</summary>
    private readonly Dictionary<Instance, object?> _configuredRuns = [];

    // Set by CaptureAsync, which is called first.
    private StoredData _data = null!;
    private List<Profiler> _profilers = [];

    public override IEnumerable<string> ReorderedTables => _data.ReorderedCollections;

    /// <summary>The position in the oplog moves only when the changes before it have been undone.</summary>
    public override bool CanRepeatFastPath => true;

    public override async Task CaptureAsync(CancellationToken cancellationToken)
    {
        using var primary = await ConnectAsync(cancellationToken).ConfigureAwait(false);
        var durablePosition = await Oplog.ReadPositionAsync(primary, cancellationToken).ConfigureAwait(false);
        await WaitForReplicationAsync(primary, cancellationToken).ConfigureAwait(false);
        foreach (var member in server.Members)
        {
            using var connection = await MongoConnection.OpenAsync(member, cancellationToken).ConfigureAwait(false);
            _members[member] = await MemberState.ReadAsync(connection, cancellationToken).ConfigureAwait(false);
        }

        // Writers wait meanwhile, so that the documents, the position in the oplog and the data directory are of one moment.
        await SettleTransactionsAsync(primary, cancellationToken).ConfigureAwait(false);
        var lockTimeout = await Transactions.SetLockTimeoutAsync(primary, LockTimeoutMilliseconds, cancellationToken).ConfigureAwait(false);
        try
        {
            await primary.RunAsync(MongoConnection.Admin, new() { { "fsync", 1 }, { "lock", true } }, cancellationToken)
                .ConfigureAwait(false);
            _data = await StoredData.ReadAsync(server, primary, IsOfTests, cancellationToken).ConfigureAwait(false);
            if (server.Members.Count == 1)
            {
                await SaveDataDirectoryAsync(["mongod.lock"], cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            await UnlockAsync(Topology[primary.Name]).ConfigureAwait(false);
        }

        await Transactions.SetLockTimeoutAsync(primary, lockTimeout, cancellationToken).ConfigureAwait(false);

        // After a failover, the new primary must have the position of the baseline in its oplog.
        await WaitForReplicationAsync(primary, cancellationToken).ConfigureAwait(false);
        await _data.KeepUndurableChangesAsync(primary, durablePosition, cancellationToken).ConfigureAwait(false);
        Warn(server.Exclusions.DescribeUnmatched(_data.Names));
        _profilers = await Profiler.FindAsync(primary, server.Exclusions, cancellationToken).ConfigureAwait(false);
        await RestartProfilersAsync(primary, cancellationToken).ConfigureAwait(false);
    }

    public override async Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        // First, because a failure point or a lock could keep the set from electing a primary.
        foreach (var (member, state) in _members)
        {
            using var connection = await MongoConnection.OpenAsync(member, cancellationToken).ConfigureAwait(false);
            if (_configuredRuns.GetValueOrDefault(member) != member.GetLastRun())
            {
                await WaitForConfigurationAsync(connection, cancellationToken).ConfigureAwait(false);
                _configuredRuns[member] = member.GetLastRun();
            }

            if (await state.RestoreAsync(connection, cancellationToken).ConfigureAwait(false) is { } reason)
            {
                return reason;
            }

            if (_members.Count == 1 && await IsPrimaryAsync(connection, cancellationToken).ConfigureAwait(false))
            {
                // The usual case has no election to wait for.
                return await TryResetDataAsync(connection, cancellationToken).ConfigureAwait(false);
            }

            await UnfreezeAsync(connection, cancellationToken).ConfigureAwait(false);
        }

        using var primary = await ConnectAsync(cancellationToken).ConfigureAwait(false);
        return await TryResetDataAsync(primary, cancellationToken).ConfigureAwait(false);
    }

    public override async Task RestoreAsync(CancellationToken cancellationToken)
    {
        if (server.Members.Count > 1)
        {
            throw new InvalidOperationException($"{Instance.Name} is a replica set with several members, which is not restored in place");
        }

        await base.RestoreAsync(cancellationToken).ConfigureAwait(false);
        _data.OnRestored();
    }

    public override async Task<IReadOnlyCollection<string>?> FindWrittenTablesAsync(CancellationToken cancellationToken)
    {
        using var primary = await server.ConnectToPrimaryAsync(cancellationToken).ConfigureAwait(false);
        return await _data.FindWrittenAsync(primary, cancellationToken).ConfigureAwait(false);
    }

    public override async Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken)
    {
        using var primary = await server.ConnectToPrimaryAsync(cancellationToken).ConfigureAwait(false);
        var lines = new List<string>();
        foreach (var database in await primary.ListDatabasesAsync(cancellationToken).ConfigureAwait(false))
        {
            foreach (var entry in await primary.ReadAsync(database, new("listCollections", 1), cancellationToken).ConfigureAwait(false))
            {
                var name = new CollectionName(database, entry["name"].AsString);
                if (name.IsBookkeeping || name.IsStorage || name.Name == Profiler.Collection || name.IsExcluded(server.Exclusions))
                {
                    continue;
                }

                RemoveDefaultValidation(entry["options"].AsBsonDocument);
                lines.Add($"{name}: {entry}");
                if (entry["type"] != "view")
                {
                    var indexes = await primary.ReadAsync(database, new("listIndexes", name.Name), cancellationToken).ConfigureAwait(false);
                    var documents = await primary.ReadAsync(database, new("find", name.Name), cancellationToken).ConfigureAwait(false);
                    lines.AddRange(indexes.Select(index => $"{name}, index: {index}"));
                    lines.AddRange(documents.Select(document => $"{name}, document: {document}"));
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

    /// <summary>A collection whose validator has been removed lists these defaults.</summary>
    private static void RemoveDefaultValidation(BsonDocument options)
    {
        foreach (var setting in StoredData.NoValidation.Intersect(options).ToList())
        {
            options.Remove(setting.Name);
        }
    }

    private static async Task<bool> IsPrimaryAsync(MongoConnection member, CancellationToken cancellationToken) =>
        (await member.RunAsync(MongoConnection.Admin, new("hello", 1), cancellationToken).ConfigureAwait(false))["isWritablePrimary"]
            .ToBoolean();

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

    /// <summary>On another connection, because a cancelled capture leaves its own in the middle of a response.</summary>
    private static async Task UnlockAsync(Instance member)
    {
        try
        {
            await MongoConnection.RunAsync(member, new("fsyncUnlock", 1), CancellationToken.None).ConfigureAwait(false);
        }
        catch (InvalidOperationException)
        {
            // The lock was never taken, and the exception of the capture says why.
        }
    }

    /// <summary>An application may have declared the same object on another member.</summary>
    private bool IsOfTests(string name) => server.Members.Count == 1 && IsDeclaredOnlyByTests(name);

    private async Task<string?> TryResetDataAsync(MongoConnection primary, CancellationToken cancellationToken)
    {
        // Transactions first, because a write may be waiting for one.
        await SettleTransactionsAsync(primary, cancellationToken).ConfigureAwait(false);
        var gracePeriod = _transactionGracePeriod * Topology.TimeoutMultiplier;
        if (await RunningWrites.SettleAsync(primary, gracePeriod, cancellationToken).ConfigureAwait(false) is > 0 and var count)
        {
            Note(string.Create(CultureInfo.InvariantCulture, $"running writes killed on {primary.Name}: {count}"));
        }

        for (var round = 1; ; round++)
        {
            var streams = HasApplication && round < MaxRounds
                ? await ChangeStreams.FindAsync(primary, cancellationToken).ConfigureAwait(false)
                : null;
            var change = await RestoreDataAsync(primary, cancellationToken).ConfigureAwait(false);
            NoteKept(_data.Kept);
            await WaitForReplicationAsync(primary, cancellationToken).ConfigureAwait(false);
            if (change is not null)
            {
                return change;
            }

            if (streams is null || !await streams.HaveEventsAsync(cancellationToken).ConfigureAwait(false))
            {
                await RestartProfilersAsync(primary, cancellationToken).ConfigureAwait(false);
                return null;
            }

            await WaitForResponseAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>After an exception, the lock timeout differs from the baseline, which leads to the slow path.</summary>
    private async Task<string?> RestoreDataAsync(MongoConnection primary, CancellationToken cancellationToken)
    {
        if (!HasApplication)
        {
            return await _data.RestoreAsync(primary, keepsNewObjects: false, RestoresRowOrder, cancellationToken).ConfigureAwait(false);
        }

        var lockTimeout = await Transactions.SetLockTimeoutAsync(primary, LockTimeoutMilliseconds, cancellationToken).ConfigureAwait(false);
        var change = await _data.RestoreAsync(primary, keepsNewObjects: true, RestoresRowOrder, cancellationToken).ConfigureAwait(false);
        await Transactions.SetLockTimeoutAsync(primary, lockTimeout, cancellationToken).ConfigureAwait(false);
        return change;
    }

    private async Task RestartProfilersAsync(MongoConnection primary, CancellationToken cancellationToken)
    {
        foreach (var profiler in _profilers)
        {
            await profiler.RestartAsync(primary, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Lets the applications handle the events that the reset has caused in their change streams.</summary>
    private async Task WaitForResponseAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Topology.WaitUntilIdleAsync(_responseTimeout, cancellationToken).ConfigureAwait(false);
        }
        catch (WaitTimeoutException)
        {
            // What an application keeps writing is left to the next reset.
        }
    }

    private async Task SettleTransactionsAsync(MongoConnection primary, CancellationToken cancellationToken)
    {
        var count = await Transactions.SettleAsync(primary, _transactionGracePeriod * Topology.TimeoutMultiplier, cancellationToken)
            .ConfigureAwait(false);
        if (count > 0)
        {
            Note(string.Create(CultureInfo.InvariantCulture, $"open transactions aborted on {primary.Name}: {count}"));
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

    private Task WaitForReplicationAsync(MongoConnection primary, CancellationToken cancellationToken) =>
        ReplicaSet.WaitForReplicationAsync(primary, server.Members.Count, cancellationToken);
}
