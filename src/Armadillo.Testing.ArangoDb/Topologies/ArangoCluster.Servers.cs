using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Specs;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb;

public sealed partial class ArangoCluster
{
    /// <summary>A coordinator tries for a minute to remove a server before it responds.</summary>
    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromSeconds(90);

    /// <summary>As long as the other way takes: until the supervision calls a server FAILED.</summary>
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<ArangoRole, int> _lastServerNumbers = new();

    /// <summary>Returns the agency's records of all database servers and coordinators, including those that were removed or never joined.</summary>
    public async Task<IReadOnlyList<ServerRegistration>> GetRegistrationsAsync(CancellationToken cancellationToken = default) =>
        ServerRegistration.ParseAll(await Agency.ReadAsync("arango", cancellationToken).ConfigureAwait(false));

    /// <summary>Increments a server's reboot id, as the supervision does when it reports the server FAILED. The cluster then cleans up everything that belongs to the server's last run.</summary>
    /// <remarks>A coordinator must be restarted before it can create collections again: until then, the supervision may remove them as leftovers.</remarks>
    /// <returns>The new reboot id.</returns>
    public async Task<long> IncrementRebootIdAsync(ArangoServer server, CancellationToken cancellationToken = default)
    {
        ValidateServer(server, ArangoRole.DbServer, ArangoRole.Coordinator);
        var id = await Agency.UpdateAsync(ServerRegistration.GetRebootIdPath(server.Id!), last => (last?.GetValue<long>() ?? 0) + 1, cancellationToken).ConfigureAwait(false);

        // Coordinators look at reboot ids when the plan has a new version.
        await Agency.WriteAsync([(AgencyPath.Plan / "Version").Increment()], null, cancellationToken).ConfigureAwait(false);
        return id!.GetValue<long>();
    }

    /// <summary>Starts one more database server and waits until it is GOOD. It is removed after the test.</summary>
    /// <param name="arangod">The arangod that the server runs. Default: that of the spec.</param>
    /// <param name="cancellationToken">Cancels the start; what remains of it is removed after the test.</param>
    public Task<ArangoServer> AddDbServerAsync(Arangod? arangod = null, CancellationToken cancellationToken = default) => AddServerAsync(ArangoRole.DbServer, arangod, cancellationToken);

    /// <summary>Starts one more coordinator and waits until it is GOOD. It is removed after the test.</summary>
    /// <inheritdoc cref="AddDbServerAsync"/>
    public Task<ArangoServer> AddCoordinatorAsync(Arangod? arangod = null, CancellationToken cancellationToken = default) => AddServerAsync(ArangoRole.Coordinator, arangod, cancellationToken);

    /// <summary>
    /// Removes a database server or coordinator from the cluster: stops it gracefully if it runs, waits until it is FAILED and others have
    /// taken over its shards, and removes it. <see cref="ArangoServer.RestartAsync(CancellationToken)"/> lets it join again; otherwise that happens after the test.
    /// </summary>
    /// <param name="server">A database server or coordinator.</param>
    /// <param name="cancellationToken">Cancels the removal.</param>
    /// <exception cref="ArangoRequestException">The coordinator refused, for example because too few servers would remain for the copies of a shard.</exception>
    /// <exception cref="WaitTimeoutException">The server was not reported as FAILED in time.</exception>
    public async Task RemoveServerAsync(ArangoServer server, CancellationToken cancellationToken = default)
    {
        ValidateServer(server, ArangoRole.DbServer, ArangoRole.Coordinator);
        if (IsDeployment)
        {
            throw new TestSkippedException($"{Spec.Arangod} is run by others; this library does not remove a server from it");
        }

        var id = server.Id ?? throw new InvalidOperationException($"{server.Name} has no id yet; it has never been part of the cluster.");
        await server.StopAsync(cancellationToken).ConfigureAwait(false);
        await RemoveFromClusterAsync(server.Name, server.Role, id, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Asks a server without shards to shut down and leave the cluster. Any other, or when this fails, can only be removed when the
    /// supervision calls it FAILED, ten seconds later.
    /// </summary>
    /// <remarks><c>remove_from_cluster</c> is undocumented. Source: RestShutdownHandler.cpp, read in versions before 3.11.</remarks>
    internal async Task ShutDownAndLeaveAsync(ArangoServer server, CancellationToken cancellationToken)
    {
        using var limit = Topology.GetDeadline(LeaveTimeout).CreateTokenSource(cancellationToken);
        try
        {
            var collections = await Agency.ReadAsync(AgencyPath.Plan / "Collections", limit.Token).ConfigureAwait(false);
            if (server.Id is { } id && collections?.ToJsonString().Contains(id, StringComparison.Ordinal) != true)
            {
                await server.SendAsync(HttpMethod.Delete, "/_admin/shutdown?remove_from_cluster=1", null, limit.Token)
                    .ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is ArangoRequestException or WaitTimeoutException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // It is removed later.
        }
    }

    /// <summary>Removes a stopped server from the cluster.</summary>
    private async Task RemoveFromClusterAsync(string name, ArangoRole role, string id, CancellationToken cancellationToken)
    {
        await _agency.WaitForAsync(
            [AgencyPath.Supervision / "Health" / id / "Status"],
            $"{name} is FAILED, so that it can be removed",
            status => ServerHealthRecord.ParseHealth(status) is ServerHealth.Failed or ServerHealth.Unknown ? null : $"it is {status}",
            HealthTimeout,
            cancellationToken).ConfigureAwait(false);
        try
        {
            await SendToCoordinatorAsync(HttpMethod.Post, "/_admin/cluster/removeServer", new JsonObject { ["server"] = id }, RemovalTimeout, cancellationToken).ConfigureAwait(false);
        }
        catch (ArangoRequestException e) when (e.Response?.Status == 404)
        {
            // Another client or the supervision has removed it.
        }

        var plannedServersPath = AgencyPath.Plan / (role == ArangoRole.DbServer ? "DBServers" : "Coordinators");
        await _agency.WaitForAsync([plannedServersPath], $"{name} is removed", servers => servers?[id] is null ? null : "it is still planned", HealthTimeout, cancellationToken).ConfigureAwait(false);
    }

    private async Task<ArangoServer> AddServerAsync(ArangoRole role, Arangod? arangod, CancellationToken cancellationToken)
    {
        if (Spec.Arangod!.Address is not null)
        {
            throw new TestSkippedException($"{Spec.Arangod} is run by others; this library cannot add a server to it");
        }

        // Remembered, because servers may be added at the same time.
        var number = _lastServerNumbers.AddOrUpdate(role, _ => GetNextNumber(), (_, last) => Math.Max(last + 1, GetNextNumber()));
        var servers = Servers.ToList();
        var name = Spec.GetServerName(role, number);
        Topology.ThrowIfShared($"Adding {name}");
        ArangoServer? addedServer = null;
        await Changes.ApplyAsync(
            $"{name} added",
            async token =>
            {
                var spec = ArangoTopologyBuilder.BuildAddedInstance(Spec, role, number, servers, arangod ?? Spec.Arangod!);
                addedServer = GetServer(await Topology.AddInstanceAsync(spec, token).ConfigureAwait(false));
                addedServer.Arangod = arangod ?? Spec.Arangod!;
                await WaitForHealthAsync(addedServer, ServerHealth.Good, null, token).ConfigureAwait(false);
            },
            token => DiscardAsync(name, role, addedServer, token),
            cancellationToken).ConfigureAwait(false);
        return addedServer!;

        // The first coordinator may have a name without a number.
        int GetNextNumber() => 1 + GetServersByRole(role).Max(server =>
            int.TryParse(server.Name.AsSpan(server.Name.LastIndexOf('-') + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 1);
    }

    /// <summary>Removes a server from the cluster and from the topology, unless it is already gone.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="role">Its role.</param>
    /// <param name="server">The server; null when its start failed. It may have joined the cluster even so.</param>
    /// <param name="cancellationToken">Cancels the removal.</param>
    private async Task DiscardAsync(string name, ArangoRole role, ArangoServer? server, CancellationToken cancellationToken)
    {
        var id = server?.Id ?? ArangoServer.ReadId(Path.Combine(Topology.Workspace.Directory, name, "data"));
        if (id is not null && (await GetRegistrationsAsync(cancellationToken).ConfigureAwait(false)).Any(r => r.Id == id && r.IsPlanned))
        {
            await (server?.StopAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
            await RemoveFromClusterAsync(name, role, id, cancellationToken).ConfigureAwait(false);
        }

        if (server is not null && Servers.Contains(server))
        {
            await Topology.RemoveInstanceAsync(server, cancellationToken).ConfigureAwait(false);
        }
    }
}
