using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Postgres.Replication;

namespace Armadillo.Testing.Postgres;

/// <summary>
/// A streaming replica of a <see cref="PostgresServer"/>. The reset after each test makes the replica follow its primary again.
/// </summary>
public sealed class PostgresReplica
{
    private const int PromotionSeconds = 60;

    private readonly PostgresServer _primary;
    private readonly int _index;

    internal PostgresReplica(PostgresServer primary, Instance instance, int index)
    {
        _primary = primary;
        _index = index;
        Instance = instance;
        Client = new SuperuserClient(instance, PostgresAccess.FromInstance(instance));
    }

    /// <summary>The server's instance, which a test can kill, isolate and restart, and whose log it can read.</summary>
    public Instance Instance { get; }

    /// <summary>The port on 127.0.0.1 through which tests reach the replica.</summary>
    public int Port => Instance.ClientEndpoint!.Port;

    /// <summary>
    /// The connection string of the main database, which applications use, on this replica. For other databases, see
    /// <see cref="PostgresDatabase.Replicas"/>.
    /// </summary>
    public string ConnectionString => _primary.Queue.MainDatabase.Replicas[_index].ConnectionString;

    /// <summary>The connection string of the superuser, to the database <c>postgres</c>.</summary>
    public string SuperuserConnectionString => Client.Access.GetSuperuserDatabase(Port).ConnectionString;

    internal SuperuserClient Client { get; }

    /// <summary>Whether the reset has given up on its data, so that nothing has to wait for it.</summary>
    internal bool NeedsCopy { get; set; }

    /// <summary>Waits until queries on this replica see everything that was committed on the primary before the call.</summary>
    /// <param name="timeout">The timeout. Default: 30 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">The replica is still behind; the message says how far and why.</exception>
    public Task WaitForCatchUpAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) => ReplayWait.RunAsync(
        _primary.Topology, _primary.SuperuserClient, [Client], static (_, _) => false, timeout ?? ReplayWait.DefaultTimeout,
        cancellationToken);

    /// <summary>
    /// Promotes the replica and waits until it accepts writes. The primary keeps running and the other replicas keep following it: kill or
    /// isolate the primary first for a failover.
    /// </summary>
    /// <exception cref="InvalidOperationException">The replica is not running, or was promoted before.</exception>
    /// <exception cref="TimeoutException">The replica did not finish its recovery within 60 s.</exception>
    public async Task PromoteAsync(CancellationToken cancellationToken = default)
    {
        await ThrowUnlessReplicaAsync(cancellationToken).ConfigureAwait(false);
        _primary.Topology.ThrowIfTestShares($"Promoting {Instance.Name}");
        var query = string.Create(CultureInfo.InvariantCulture, $"SELECT pg_promote(true, {PromotionSeconds})");
        var results = await _primary.Topology
            .CancelOnCrashAsync(token => Client.QueryAsync(query, row => row.GetBoolean(0), token), cancellationToken)
            .ConfigureAwait(false);
        if (!results[0])
        {
            throw new TimeoutException($"{Instance.Name} did not finish its recovery within {PromotionSeconds} s. Its log may say why.");
        }
    }

    /// <summary>Pauses the replay, so that queries on this replica see no later change. It still receives the log.</summary>
    /// <exception cref="InvalidOperationException">The replica is not running, or was promoted.</exception>
    public async Task PauseReplayAsync(CancellationToken cancellationToken = default)
    {
        await ThrowUnlessReplicaAsync(cancellationToken).ConfigureAwait(false);
        _primary.Topology.ThrowIfTestShares($"Pausing the replay on {Instance.Name}");

        // That is only a request, and the record that is being replayed would still take effect.
        await Client.ExecuteAsync(["SELECT pg_wal_replay_pause()"], cancellationToken).ConfigureAwait(false);
        var isPaused = Condition.When("its replay is paused", async (_, token) =>
        {
            var states = await Client.QueryAsync("SELECT pg_get_wal_replay_pause_state()", row => row.GetString(0), token)
                .ConfigureAwait(false);
            return (states[0] == "paused", states[0]);
        });
        await _primary.Topology.WaitAsync(isPaused, Instance, ReplayWait.DefaultTimeout, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Resumes a paused replay.</summary>
    /// <exception cref="InvalidOperationException">The replica is not running, or was promoted.</exception>
    public async Task ResumeReplayAsync(CancellationToken cancellationToken = default)
    {
        await ThrowUnlessReplicaAsync(cancellationToken).ConfigureAwait(false);
        _primary.Topology.ThrowIfTestShares($"Resuming the replay on {Instance.Name}");
        await Client.ExecuteAsync(["SELECT pg_wal_replay_resume()"], cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override string ToString() => Instance.Name;

    /// <summary>Replaces the data of the stopped replica with a copy of the primary.</summary>
    internal async Task CopyPrimaryAsync(CancellationToken cancellationToken)
    {
        if (Instance.State is InstanceState.Running or InstanceState.Suspended)
        {
            throw new InvalidOperationException($"{Instance.Name} needs a new copy of its primary, but is still running");
        }

        await BaseBackup.ReplaceAsync(_primary.Installation, _primary.Instance, Instance, cancellationToken).ConfigureAwait(false);
        NeedsCopy = false;
    }

    private async Task ThrowUnlessReplicaAsync(CancellationToken cancellationToken)
    {
        if (Instance.State != InstanceState.Running)
        {
            throw new InvalidOperationException($"{Instance.Name} is {Instance.State.ToString().ToLowerInvariant()}; it must be running.");
        }

        if ((await ReplicaStatus.ReadAsync(Client, cancellationToken).ConfigureAwait(false)).IsPromoted)
        {
            throw new InvalidOperationException($"{Instance.Name} was promoted and is no longer a replica.");
        }
    }
}
