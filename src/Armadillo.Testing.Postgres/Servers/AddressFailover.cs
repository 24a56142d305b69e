using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Postgres.Replication;

namespace Armadillo.Testing.Postgres;

/// <summary>A failover after which the address of the primary leads to a promoted replica. The slow reset restores the roles.</summary>
internal sealed class AddressFailover(PostgresServer server, bool keepsConnections)
{
    /// <summary>They would stay writable, and commit what the successor never gets. The library works in the current database.</summary>
    private const string EndTransactions = """
        SELECT pg_terminate_backend(pid) FROM pg_stat_activity
        WHERE backend_type = 'client backend' AND xact_start < now() AND datname <> current_database()
        """;

    private Instance Primary => server.Instance;

    private SuperuserClient Client => server.SuperuserClient;

    public async Task<PostgresReplica> RunAsync(CancellationToken cancellationToken)
    {
        var candidates = PostgresFailover.ListCandidates(server);
        PostgresReplica? successor = null;
        await server.Topology.Faults.MoveAddressAsync(Primary, async () =>
        {
            await PostgresFailover.ThrowIfPromotedAsync(candidates, cancellationToken).ConfigureAwait(false);
            await RetirePrimaryAsync(candidates, cancellationToken).ConfigureAwait(false);
            successor = await PostgresFailover.PromoteFurthestAsync(candidates).ConfigureAwait(false);
            return successor.Instance;
        }).ConfigureAwait(false);
        return successor!;
    }

    private async Task RetirePrimaryAsync(List<PostgresReplica> candidates, CancellationToken cancellationToken)
    {
        if (keepsConnections)
        {
            await MakeReadOnlyAsync(cancellationToken).ConfigureAwait(false);
        }

        if (Primary.State == InstanceState.Running)
        {
            var followers = candidates.Where(replica => !server.Topology.Faults.DisturbsLink(replica.Instance, Primary));
            await server.WaitForReplayAsync(followers, static (_, status) => status.IsPaused, ReplayWait.DefaultTimeout, cancellationToken)
                .ConfigureAwait(false);
        }

        if (!keepsConnections && Primary.State is InstanceState.Running or InstanceState.Suspended)
        {
            await server.Topology.Faults.KillSilentlyAsync(Primary).ConfigureAwait(false);
        }
    }

    /// <summary>PostgreSQL becomes a standby only through a restart, which no connection survives.</summary>
    private async Task MakeReadOnlyAsync(CancellationToken cancellationToken)
    {
        if (Primary.State != InstanceState.Running)
        {
            throw new InvalidOperationException($"{Primary.Name} must be running to keep its connections.");
        }

        var before = await ReadLoadTimeAsync(cancellationToken).ConfigureAwait(false);
        await Client.ExecuteAsync(["ALTER SYSTEM SET default_transaction_read_only = on", "SELECT pg_reload_conf()"], cancellationToken)
            .ConfigureAwait(false);
        var hasReloaded = Condition.When("it has reloaded its settings", async (_, token) =>
        {
            var loadTime = await ReadLoadTimeAsync(token).ConfigureAwait(false);
            return (loadTime != before, $"they were loaded at {loadTime}");
        });
        await server.Topology.WaitAsync(hasReloaded, Primary, ReplayWait.DefaultTimeout, cancellationToken).ConfigureAwait(false);

        // The server accepts another connection only when it has passed the signal on to all sessions.
        Client.CloseIdleConnections();
        await Client.ExecuteAsync([EndTransactions], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Each session has its own time, and a new one inherits that of the server.</summary>
    private async Task<string> ReadLoadTimeAsync(CancellationToken cancellationToken)
    {
        Client.CloseIdleConnections();
        var times = await Client.QueryAsync("SELECT pg_conf_load_time()::text", row => row.GetString(0), cancellationToken)
            .ConfigureAwait(false);
        return times[0];
    }
}
