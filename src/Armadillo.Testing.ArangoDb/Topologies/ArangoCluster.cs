using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Agency;
using Armadillo.Testing.ArangoDb.Operations;
using Armadillo.Testing.ArangoDb.Topologies;
using Armadillo.Testing.ArangoDb.Health;

namespace Armadillo.Testing.ArangoDb;

/// <summary>A running cluster.</summary>
public sealed partial class ArangoCluster : ArangoTopology
{
    /// <summary>Long enough for a change of the agency's leader: the new one postpones its checks for 55 s while a server is silent.</summary>
    /// <remarks>Source: <c>leaderFor() > 55 || earlyBird()</c> in Supervision.cpp, read in versions before 3.11.</remarks>
    internal static readonly TimeSpan HealthTimeout = TimeSpan.FromMinutes(2);

    private readonly AgencyClient _agency;
    private readonly ClusterJobs _jobs;

    /// <summary>Takes over a topology that was started from a <see cref="ClusterSpec"/>.</summary>
    public ArangoCluster(Topology topology, TimeProvider time)
        : this(topology, time, spec: null)
    {
    }

    internal ArangoCluster(Topology topology, TimeProvider time, ClusterSpec? spec)
        : base(topology, time, spec)
    {
        Agents = GetServersByRole(ArangoRole.Agent);
        DbServers = GetServersByRole(ArangoRole.DbServer);
        Coordinators = GetServersByRole(ArangoRole.Coordinator);
        _agency = new AgencyClient(Topology, Agents, Changes, Spec.AgencyTimeout, time);
        _jobs = new ClusterJobs(_agency, time);
        Recovery = new ReplicaRecovery(this);
        if (Agents.Count > 0)
        {
            TestMarkWriter.Start(topology, _agency);
            ClusterMonitor.Start(this);
        }
    }

    /// <summary>The agents, in the order of their numbers.</summary>
    public IReadOnlyList<ArangoServer> Agents { get; }

    /// <summary>The database servers.</summary>
    public IReadOnlyList<ArangoServer> DbServers { get; }

    /// <summary>The coordinators, to which clients connect.</summary>
    public IReadOnlyList<ArangoServer> Coordinators { get; }

    /// <summary>Reads, writes and watches the agency.</summary>
    public IAgency Agency => _agency;

    internal ReplicaRecovery Recovery { get; }

    /// <summary>Returns the health of every server as reported by the supervision.</summary>
    /// <exception cref="ArangoRequestException">No running coordinator responded.</exception>
    public async Task<IReadOnlyList<ServerHealthRecord>> GetHealthAsync(CancellationToken cancellationToken = default)
    {
        return ServerHealthRecord.ParseAll(await SendToCoordinatorAsync(HttpMethod.Get, "/_admin/cluster/health", null, null, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Yields the health of every server, then each change of it, as reported by the supervision.</summary>
    /// <remarks>
    /// Health changes and changes of the agency's leader are also recorded in the event log, with the test that was running.
    /// </remarks>
    /// <exception cref="AgencyException">No agent responded for 30 s.</exception>
    public async IAsyncEnumerable<ServerHealthChange> WatchHealthAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var change in Agency.WatchAsync(AgencyPath.Supervision / "Health", cancellationToken).ConfigureAwait(false))
        {
            foreach (var healthChange in ServerHealthChange.FromAgencyChange(change, Servers))
            {
                yield return healthChange;
            }
        }
    }

    /// <summary>Waits until the supervision reports this health of a server.</summary>
    /// <param name="server">A database server or coordinator of this cluster.</param>
    /// <param name="health">The health to wait for.</param>
    /// <param name="timeout">
    /// Default: 2 minutes; multiplied by the option TimeoutMultiplier. With default timing a killed server is FAILED 10 to 12 s after
    /// its last heartbeat, but if the agency changes its leader in the meantime, 55 s later.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">The condition was not met in time.</exception>
    /// <exception cref="InstanceCrashedException">An instance crashed.</exception>
    public Task WaitForHealthAsync(ArangoServer server, ServerHealth health, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ValidateServer(server, ArangoRole.DbServer, ArangoRole.Coordinator);
        var condition = Condition.When(
            $"cluster health shows {server.Name} {health.ToString().ToUpperInvariant()}",
            async (_, token) =>
            {
                var record = await GetHealthAsync(server, token).ConfigureAwait(false);
                var actual = record is null
                    ? "not listed in the agency's Supervision/Health"
                    : $"{record.Health.ToString().ToUpperInvariant()}, {record.SyncStatus}";
                return ((record?.Health ?? ServerHealth.Unknown) == health, actual);
            });
        return Topology.WaitAsync(condition, timeout ?? HealthTimeout, cancellationToken);
    }

    /// <summary>Waits until every database server and coordinator that is not stopped or suspended is GOOD and SERVING.</summary>
    /// <param name="timeout">Default: 2 minutes; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">The condition was not met in time.</exception>
    /// <exception cref="InstanceCrashedException">An instance crashed.</exception>
    public Task WaitUntilHealthyAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        var condition = Condition.When(
            "cluster health shows every running server GOOD and SERVING",
            async (_, token) =>
            {
                var instances = DbServers.Concat(Coordinators).Where(s => s.State is InstanceState.Running or InstanceState.Starting).Select(s => s.Instance);
                return ClusterHealthCondition.Evaluate([.. instances], await GetHealthAsync(token).ConfigureAwait(false));
            });
        return Topology.WaitAsync(condition, timeout ?? HealthTimeout, cancellationToken);
    }

    /// <summary>Asks the agency if the topology has one: the only coordinator does not report its own failure.</summary>
    private async Task<ServerHealthRecord?> GetHealthAsync(ArangoServer server, CancellationToken cancellationToken) => Agents.Count > 0 && server.Id is { } id
        ? await Agency.ReadAsync(AgencyPath.Supervision / "Health" / id, cancellationToken).ConfigureAwait(false) is JsonObject record ? ServerHealthRecord.Parse(id, record) : null
        : (await GetHealthAsync(cancellationToken).ConfigureAwait(false)).FirstOrDefault(record => record.Id == server.Id);

    /// <summary>Sends a request to the first running coordinator.</summary>
    /// <exception cref="ArangoRequestException">No coordinator is running, or it refused the request.</exception>
    private async Task<JsonNode?> SendToCoordinatorAsync(HttpMethod method, string path, JsonNode? body, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var coordinator = Coordinators.FirstOrDefault(c => c.State == InstanceState.Running)
            ?? throw new ArangoRequestException($"{method} {path} was not sent, because no coordinator runs: {string.Join(", ", Coordinators)}.");
        return (await coordinator.SendOrThrowAsync(method, path, body, cancellationToken, timeout).ConfigureAwait(false)).Json;
    }

    private void ValidateServer(ArangoServer server, params IReadOnlyList<ArangoRole> roles)
    {
        ArgumentNullException.ThrowIfNull(server);
        if (!Servers.Contains(server))
        {
            throw new ArgumentException($"{server.Name} belongs to another topology.", nameof(server));
        }

        if (!roles.Contains(server.Role))
        {
            throw new ArgumentException($"{server.Name} is not a {string.Join(" or ", roles.Select(role => role.ToRoleName()))}.", nameof(server));
        }
    }
}
