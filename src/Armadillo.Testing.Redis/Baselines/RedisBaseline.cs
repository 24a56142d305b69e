using System.Diagnostics;
using System.Globalization;
using System.Text;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Redis.Protocol;
using Armadillo.Testing.Redis.Replication;
using Armadillo.Testing.Redis.Wire;

namespace Armadillo.Testing.Redis.Baselines;

/// <summary>
/// The baseline of a server. The fast path puts back keys, settings, users and functions with the server's commands, and reads them
/// again. The slow path restores the data directory, which also has what modules keep outside of keys, and the role. A replica gets its
/// keys and functions from its primary, whose baseline waits for that.
/// </summary>
internal sealed class RedisBaseline(RedisServer server) : ServerBaseline(server.Topology, server.Instance)
{
    private readonly Snapshot _snapshot = new();
    private readonly Sentinels _sentinels = new(server.Topology);

    private readonly ReplicaSet _replicas = new(
        server.Topology, server.Instance, instance => server.Servers.Any(other => other.Instance == instance && other.NeedsRestart));

    /// <summary>Null for a replica.</summary>
    private StoredKeys? _keys;

    /// <summary>Whether it is a replica to which the fixture may have written, which no primary repeats.</summary>
    private bool _mayHaveOwnKeys;

    // Set by CaptureAsync, which is called first.
    private ReplicationState _replication = null!;
    private ServerState _state = null!;

    /// <summary>The statistics after the last reset.</summary>
    private ServerInfo _info = null!;

    private BlockedClients Blocked => field ??= new BlockedClients(IsTestConnection);

    private string OwnKeysReason => $"{Instance.Name} is a writable replica, and nothing restores keys of its own";

    public override async Task CaptureAsync(CancellationToken cancellationToken)
    {
        using var connection = await RedisConnection.OpenAsync(Instance, cancellationToken).ConfigureAwait(false);
        await _snapshot.CaptureAsync(connection, cancellationToken).ConfigureAwait(false);
        _info = await ServerInfo.ReadAsync(connection, cancellationToken).ConfigureAwait(false);
        _replication = new ReplicationState(_info);
        _mayHaveOwnKeys = _replication is { IsReplica: true, IsWritable: true };
        _state = await ReadStateAsync(connection, cancellationToken).ConfigureAwait(false);
        await Blocked.CaptureAsync(connection, cancellationToken).ConfigureAwait(false);
        await _sentinels.CaptureAsync(connection, cancellationToken).ConfigureAwait(false);
        if (!_replication.IsReplica)
        {
            _keys = await StoredKeys.ReadAsync(connection, _info, server, cancellationToken).ConfigureAwait(false);
            await SaveDataDirectoryAsync([], cancellationToken).ConfigureAwait(false);
            await _replicas.CaptureAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public override async Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        var hasSucceeded = false;
        try
        {
            var reason = await TryResetServerAsync(cancellationToken).ConfigureAwait(false);
            hasSucceeded = reason is null;
            return reason;
        }
        finally
        {
            server.NeedsRestart = !hasSucceeded;
        }
    }

    public override async Task RestoreAsync(CancellationToken cancellationToken)
    {
        if (_sentinels.AreWatching || _mayHaveOwnKeys)
        {
            throw new InvalidOperationException(_mayHaveOwnKeys ? OwnKeysReason : Sentinels.Reason);
        }

        FirstSync.Repeat(Instance);
        await (_replication.IsReplica ? RestartEmptyAsync(cancellationToken) : base.RestoreAsync(cancellationToken)).ConfigureAwait(false);
        using (var connection = await RedisConnection.OpenAsync(Instance, cancellationToken).ConfigureAwait(false))
        {
            _info = await ServerInfo.ReadAsync(connection, cancellationToken).ConfigureAwait(false);
            if (new ReplicationState(_info).Role != _replication.Role)
            {
                // The fixture has given it the role with a command, or CONFIG REWRITE has stored that of the test.
                await connection.ExecuteAsync(_replication.RoleCommand, cancellationToken).ConfigureAwait(false);
            }
        }

        // Settings and users are not in the data directory, and applications need them when they start.
        if (await TryResetAsync(cancellationToken).ConfigureAwait(false) is { } reason)
        {
            throw new InvalidOperationException($"the data directory of {Instance.Name} was restored, but {reason}");
        }
    }

    public override async Task<IReadOnlyCollection<string>?> FindWrittenTablesAsync(CancellationToken cancellationToken)
    {
        if (_keys is null || await _keys.FindWrittenAsync(cancellationToken).ConfigureAwait(false) is not { } names)
        {
            return null;
        }

        return names.Select(name => CommandKinds.GetGroup(Encoding.UTF8.GetString(name))).ToHashSet();
    }

    public override async Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken)
    {
        using var connection = await RedisConnection.OpenAsync(Instance, cancellationToken).ConfigureAwait(false);
        var digest = await connection.ExecuteAsync(new Command("DEBUG", "DIGEST"), cancellationToken).ConfigureAwait(false);
        List<string> lines = server.Exclusions.IsEmpty ? [$"digest of all databases: {digest.Text}"] : [];

        // The digests of the keys say where a difference is.
        foreach (var (number, _) in (await ServerInfo.ReadAsync(connection, cancellationToken).ConfigureAwait(false)).Databases)
        {
            await connection.ExecuteAsync(new Command("SELECT", number), cancellationToken).ConfigureAwait(false);
            var keys = (await connection.ExecuteAsync(new Command("KEYS", "*"), cancellationToken).ConfigureAwait(false)).Items!
                .Where(key => !server.Exclusions.Contains(key.Text!)).ToList();
            var digests = await connection.SendAsync(
                [.. keys.Select(key => new Command("DEBUG", "DIGEST-VALUE", key.Bytes!))], cancellationToken).ConfigureAwait(false);

            // A digest leaves out the consumer groups of a stream. Other types refuse the command.
            var groups = await connection.SendAsync(
                [.. keys.Select(key => new Command("XINFO", "GROUPS", key.Bytes!))], cancellationToken).ConfigureAwait(false);
            lines.AddRange(keys.Zip(digests, groups).Select(key => string.Create(
                CultureInfo.InvariantCulture,
                $"database {number}, key {key.First.Text}: {key.Second.Text} {key.Third.Text?.ReplaceLineEndings(" ")}").TrimEnd()));
        }

        return [.. lines, .. (await ServerState.ReadAsync(connection, expected: null, cancellationToken).ConfigureAwait(false)).Lines];
    }

    private async Task<string?> TryResetServerAsync(CancellationToken cancellationToken)
    {
        using var connection = await RedisConnection.OpenAsync(Instance, cancellationToken).ConfigureAwait(false);

        // Versions before 6.2 refuse it, and their pause ends before this is answered.
        await connection.SendAsync([new Command("CLIENT", "UNPAUSE")], cancellationToken).ConfigureAwait(false);
        var before = _info;
        _info = await ServerInfo.ReadAsync(connection, cancellationToken).ConfigureAwait(false);
        await _sentinels.LookAsync(connection, cancellationToken).ConfigureAwait(false);
        if (FindRoleChange() is { } change)
        {
            return change;
        }

        if (_keys is not null && await FindModuleCommandAsync(connection, before, cancellationToken).ConfigureAwait(false) is { } command)
        {
            return $"the test called {command.ToUpperInvariant()}, which changes something that is not a key";
        }

        var current = await ReadStateAsync(connection, cancellationToken).ConfigureAwait(false);
        if (_state.FindDifference(current) is not null)
        {
            // Whatever is refused shows as a difference.
            await connection.SendAsync([.. _state.GetCommandsFrom(current)], cancellationToken).ConfigureAwait(false);
            current = await ReadStateAsync(connection, cancellationToken).ConfigureAwait(false);
            if (_state.FindDifference(current) is { } difference)
            {
                return $"no command undoes the change of {difference}";
            }
        }

        if (_keys is null)
        {
            return null;
        }

        // The consumers of an application in the test process look like those of a test.
        if (_info["blocked_clients"] != "0" && !HasApplicationInTestProcess
            && await Blocked.EndAsync(connection, cancellationToken).ConfigureAwait(false) is > 0 and var count)
        {
            Note(string.Create(CultureInfo.InvariantCulture, $"blocking commands ended on {Instance.Name}: {count}"));
        }

        if (await _replicas.HaveChangedAsync(cancellationToken).ConfigureAwait(false))
        {
            _keys.Invalidate();
        }

        var begin = Stopwatch.GetTimestamp();
        if (await _keys.RestoreAsync(connection, _info, _state.HasIndexes, cancellationToken).ConfigureAwait(false) is { } cost)
        {
            NoteCost(cost, Stopwatch.GetElapsedTime(begin));
        }

        // The file has the time at which a key expires, which each reset moves.
        var saving = _keys.HaveTimeToLive
            ? _snapshot.CaptureAsync(connection, cancellationToken)
            : _snapshot.RestoreAsync(connection, _info, cancellationToken);
        await saving.ConfigureAwait(false);
        return await _replicas.FinishResetAsync(_keys.FlushesAll(_state.HasIndexes), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Clients remember the roles, so a change takes the slow path, which restarts applications.</summary>
    private string? FindRoleChange() => new ReplicationState(_info).Role is var role && role != _replication.Role
        ? $"the test made it {role}"
        : _sentinels.MayFailOver ? "the test disturbed servers that Sentinel watches"
        : _mayHaveOwnKeys ? "it is a writable replica"
        : null;

    private async Task<ServerState> ReadStateAsync(RedisConnection connection, CancellationToken cancellationToken)
    {
        var state = await ServerState.ReadAsync(connection, _state, cancellationToken).ConfigureAwait(false);
        if (_replication.IsReplica)
        {
            state.ForgetReplicated();
        }

        return state;
    }

    /// <summary>Returns a command of a module that was called since the last reset, and that writes without naming a key.</summary>
    private async Task<string?> FindModuleCommandAsync(RedisConnection connection, ServerInfo before, CancellationToken cancellationToken)
    {
        var isSameRun = before["run_id"] == _info["run_id"];
        var called = _info.CalledCommands
            .Where(name => name.Contains('.', StringComparison.Ordinal) && (!isSameRun || before.GetCalls(name) != _info.GetCalls(name)));
        foreach (var name in called)
        {
            var reply = await connection.ExecuteAsync(new Command("COMMAND", "INFO", name), cancellationToken).ConfigureAwait(false);
            if (reply.Items![0].Items is [_, _, { Items: { } flags }, { Number: 0 }, ..] && flags.Any(flag => flag.Text == "write"))
            {
                return name;
            }
        }

        return null;
    }
}
