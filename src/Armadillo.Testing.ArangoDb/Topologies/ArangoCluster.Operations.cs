using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Topologies;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb;

public sealed partial class ArangoCluster
{
    /// <summary>A coordinator waits up to two minutes for the supervision.</summary>
    private static readonly TimeSpan MaintenanceTimeout = TimeSpan.FromSeconds(130);

    /// <summary>Turns the supervision off, as for planned work on several servers: it neither checks their health nor replaces them.</summary>
    /// <returns>Turns it on again when disposed, at the latest after the test. The cluster itself does so after an hour.</returns>
    public Task<TemporaryChange> StartMaintenanceAsync(CancellationToken cancellationToken = default) => StartMaintenanceAsync(
        "maintenance mode of the cluster",
        AgencyPath.Supervision / "Maintenance",
        token => SendToCoordinatorAsync(HttpMethod.Put, "/_admin/cluster/maintenance", "on", MaintenanceTimeout, token),
        token => _agency.WaitForAsync(
            [AgencyPath.Supervision / "State" / "Mode"],
            "the supervision works again",
            mode => mode?.ToString() == "Normal" ? null : $"its mode is {mode}",
            MaintenanceTimeout,
            token),
        cancellationToken);

    /// <summary>Tells the supervision that a database server will be down for a while, so that it is not replaced.</summary>
    /// <param name="server">A database server that is GOOD.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>Ends the maintenance when disposed, at the latest after the test. It ends by itself after an hour.</returns>
    /// <exception cref="ArangoRequestException">The server is not GOOD.</exception>
    public Task<TemporaryChange> StartMaintenanceAsync(ArangoServer server, CancellationToken cancellationToken = default)
    {
        ValidateServer(server, ArangoRole.DbServer);
        return StartMaintenanceAsync(
            $"maintenance mode of {server.Name}",
            AgencyPath.Target / "MaintenanceDBServers" / server.Id!,
            token => SendToCoordinatorAsync(HttpMethod.Put, $"/_admin/cluster/maintenance/{server.Id}", new JsonObject { ["mode"] = "maintenance" }, MaintenanceTimeout, token),
            token => _agency.WaitForAsync(
                [AgencyPath.Current / "MaintenanceDBServers" / server.Id!],
                $"the maintenance of {server.Name} has ended",
                entry => entry is null ? null : "it continues",
                MaintenanceTimeout,
                token),
            cancellationToken);
    }

    /// <summary>Restarts a server with changed startup options.</summary>
    /// <param name="server">The server to restart.</param>
    /// <param name="options">Each replaces all previous values of the option.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>Restarts it with its previous options when disposed, at the latest after the test.</returns>
    /// <exception cref="SpecException">This version does not know one of the options; the server continues to run.</exception>
    public Task<TemporaryChange> RestartWithAsync(ArangoServer server, StartupOptions options, CancellationToken cancellationToken = default)
    {
        ValidateServer(server, ArangoRole.Agent, ArangoRole.DbServer, ArangoRole.Coordinator);
        ArgumentNullException.ThrowIfNull(options);
        Topology.ThrowIfShared($"Stopping {server.Name}");
        var previousArguments = server.Instance.Plan.Arguments;
        return Changes.ApplyAsync(
            $"{server.Name} restarted with {string.Join(' ', options.Names)}",
            token => server.RestartAsync(options, token),
            token => server.Instance.RestartAsync(plan => plan with { Arguments = previousArguments }, token),
            cancellationToken);
    }

    /// <summary>
    /// Restarts servers one after the other while the cluster serves clients: agents, database servers, coordinators. A database server first passes
    /// the leadership of its shards to others and later gets it back; each step waits until the cluster has recovered.
    /// </summary>
    /// <remarks>The leader of the agency restarts after the other agents.</remarks>
    /// <param name="servers">Default: all running servers.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public Task RestartOneByOneAsync(ServerSelection? servers = null, CancellationToken cancellationToken = default) =>
        new RollingRestart(this, static (server, token) => server.RestartAsync(token))
            .RunAsync((servers ?? ServerSelection.Running).SelectFrom(Servers), cancellationToken);

    /// <summary>
    /// Upgrades servers to another arangod, in the order and with the waits of <see cref="RestartOneByOneAsync"/>. Each first upgrades its data.
    /// Upgrade only some to test a cluster with mixed versions; servers that already run this version are skipped.
    /// </summary>
    /// <param name="arangod">The later version.</param>
    /// <param name="servers">For example <c>ArangoRole.Agent</c> or one server. Default: all running servers.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="InstanceCrashedException">A server could not upgrade its data, or did not start.</exception>
    public Task UpgradeAsync(Arangod arangod, ServerSelection? servers = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(arangod);
        var outdatedServers = (servers ?? ServerSelection.Running).SelectFrom(Servers).Where(server => server.Arangod != arangod).ToList();
        return new RollingRestart(this, (server, token) => server.UpgradeAsync(arangod, Spec.Options.With(Spec.GetRoleOptions(server.Role)), token))
            .RunAsync(outdatedServers, cancellationToken);
    }

    /// <summary>Starts a maintenance, and ends it through its key in the agency, because no coordinator might be running by then.</summary>
    private async Task<TemporaryChange> StartMaintenanceAsync(
        string description,
        AgencyPath key,
        Func<CancellationToken, Task> startAsync,
        Func<CancellationToken, Task> waitForEndAsync,
        CancellationToken cancellationToken)
    {
        // On a running deployment, the key is ours only if it was absent, and only while it has the deadline that our request gave it.
        var isOfOthers = IsDeployment && await Agency.ReadAsync(key, cancellationToken).ConfigureAwait(false) is not null;
        JsonNode? ownValue = null;
        return await Changes.ApplyAsync(description, ApplyAsync, UndoAsync, cancellationToken).ConfigureAwait(false);

        async Task ApplyAsync(CancellationToken token)
        {
            if (isOfOthers)
            {
                return;
            }

            await startAsync(token).ConfigureAwait(false);
            if (IsDeployment)
            {
                ownValue = await Agency.ReadAsync(key, CancellationToken.None).ConfigureAwait(false);
            }
        }

        async Task UndoAsync(CancellationToken token)
        {
            if (!IsDeployment)
            {
                await Agency.DeleteAsync(key, token).ConfigureAwait(false);
            }
            else if (ownValue is null || !await Agency.WriteAsync([key.Delete()], [key.Is(ownValue)], token).ConfigureAwait(false))
            {
                Changes.NoteLeftAlone($"the {description}");
                return;
            }

            await waitForEndAsync(token).ConfigureAwait(false);
        }
    }
}
