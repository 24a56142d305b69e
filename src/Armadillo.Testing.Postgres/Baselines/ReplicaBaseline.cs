using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Postgres.Replication;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// What a test can change on a replica itself: its role, its replay, its settings. Its data follows the primary, whose baseline waits
/// for that. The slow path is a new copy of the primary.
/// </summary>
internal sealed class ReplicaBaseline(PostgresServer primary, PostgresReplica replica) : ServerBaseline(primary.Topology, replica.Instance)
{
    private List<(string Kind, string Item)> _unloggedState = [];
    private object? _run;

    /// <summary>Whether the fixture has promoted or paused it, which no copy of the primary repeats.</summary>
    private bool _wasChangedByFixture;

    // Set by CaptureAsync, which is called first.
    private OpenTransactions _transactions = null!;
    private EndedSessions _endedSessions = null!;

    private SuperuserClient Client => replica.Client;

    private UnloggedState UnloggedReader => field ??= new UnloggedState(Client);

    public override async Task CaptureAsync(CancellationToken cancellationToken)
    {
        var status = await ReplicaStatus.ReadAsync(Client, cancellationToken).ConfigureAwait(false);
        _wasChangedByFixture = status.IsPromoted || status.IsPaused;
        _run = Instance.GetLastRun();
        _unloggedState = await UnloggedReader.ReadAsync(cancellationToken).ConfigureAwait(false);
        _endedSessions = await EndedSessions.ReadAsync(Client, cancellationToken).ConfigureAwait(false);
        _transactions = new OpenTransactions(Client, IsTestConnection, pgBouncer: null);
        await _transactions.CaptureAsync(cancellationToken).ConfigureAwait(false);
    }

    public override async Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        var hasSucceeded = false;
        try
        {
            var reason = await FindObstacleAsync(cancellationToken).ConfigureAwait(false);
            hasSucceeded = reason is null;
            return reason;
        }
        finally
        {
            replica.NeedsCopy = !hasSucceeded;
        }
    }

    public override async Task RestoreAsync(CancellationToken cancellationToken)
    {
        if (_wasChangedByFixture)
        {
            throw new InvalidOperationException($"the fixture has promoted or paused {Instance.Name}, which a new copy undoes");
        }

        // The slow path of the primary may have made the copy already.
        if (replica.NeedsCopy)
        {
            using var pause = await primary.Queue.PauseAsync().ConfigureAwait(false);
            if (primary.Installation is null)
            {
                await RestartEmptyAsync(cancellationToken).ConfigureAwait(false);
                replica.NeedsCopy = false;
            }
            else
            {
                await Instance.KillAsync(cancellationToken).ConfigureAwait(false);
                await replica.CopyPrimaryAsync(cancellationToken).ConfigureAwait(false);
                await Instance.StartAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    public override async Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken)
    {
        // The dump would fail on a database that the queue drops meanwhile.
        using var pause = await primary.Queue.PauseAsync().ConfigureAwait(false);
        await primary.WaitForFollowersAsync(cancellationToken).ConfigureAwait(false);
        var status = await ReplicaStatus.ReadAsync(Client, cancellationToken).ConfigureAwait(false);
        var file = Path.Combine(StorageDirectory, "dump.sql");
        var testDatabases = PostgresBaseline.SelectTestDatabases(primary, primary.KeptDatabases, "datname::text");

        // A replica knows no exact positions of sequences, because they are logged in advance.
        var lines = await PostgresDump.ReadAsync(primary, replica, testDatabases, withPositions: false, file, cancellationToken)
            .ConfigureAwait(false);
        return [.. lines, $"promoted: {status.IsPromoted}", $"paused: {status.IsPaused}"];
    }

    private async Task<string?> FindObstacleAsync(CancellationToken cancellationToken)
    {
        var ended = await EndedSessions.ReadAsync(Client, cancellationToken).ConfigureAwait(false);
        var status = await ReplicaStatus.ReadAsync(Client, cancellationToken).ConfigureAwait(false);
        if (_wasChangedByFixture || status.IsPromoted)
        {
            return _wasChangedByFixture ? "the fixture promoted or paused it" : "the test promoted it";
        }

        if (_run != Instance.GetLastRun())
        {
            // Npgsql hands out pooled connections without checking them.
            _run = Instance.GetLastRun();
            NpgsqlConnection.ClearAllPools();
        }
        else if (ended.HasCrashSince(_endedSessions))
        {
            return EndedSessions.CrashReason;
        }
        else if (ended.HasTerminationSince(_endedSessions, ended.Terminated.Keys))
        {
            NpgsqlConnection.ClearAllPools();
            NpgsqlVersions.ClearPoolsOf([replica.Port]);
            RequestApplicationRestart(EndedSessions.DescribeTermination(Instance));
        }

        var unloggedState = await UnloggedReader.ReadAsync(cancellationToken).ConfigureAwait(false);
        if (UnloggedState.FindChangedKind(_unloggedState, unloggedState) is { } kind)
        {
            return $"the test changed {kind}";
        }

        // An open transaction would hold up the replay of the reset.
        var open = _transactions.CreateList(ended.Terminated.Keys);
        await Client.RunAsync([open.Clock.Statement, open.Sessions.Statement], cancellationToken).ConfigureAwait(false);
        var reason = await _transactions.SettleAsync(open, sharesPools: false, Note, cancellationToken).ConfigureAwait(false);
        _endedSessions = await EndedSessions.ReadAsync(Client, cancellationToken).ConfigureAwait(false);
        if (status.IsPaused)
        {
            await replica.ResumeReplayAsync(cancellationToken).ConfigureAwait(false);
            Note($"replay on {Instance.Name} resumed");
        }

        return reason;
    }
}
