using System.Globalization;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Agency;
using Armadillo.Testing.ArangoDb.Operations;

namespace Armadillo.Testing.ArangoDb;

/// <summary>
/// A replicated log of a cluster. Each change waits until the log is ready again: it has an established leader, and all participants are active.
/// </summary>
public sealed class ReplicatedLog
{
    private const string JobType = "reconfigureReplicatedLog";

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(1);
    private readonly AgencyClient _agency;
    private readonly ClusterJobs _jobs;
    private readonly IReadOnlyList<ArangoServer> _servers;

    internal ReplicatedLog(string database, string id, AgencyClient agency, ClusterJobs jobs, IReadOnlyList<ArangoServer> servers)
    {
        Database = database;
        Id = id;
        _agency = agency;
        _jobs = jobs;
        _servers = servers;
    }

    /// <summary>The name of the database to which the log belongs.</summary>
    public string Database { get; }

    /// <summary>The ID of the log within its database.</summary>
    public string Id { get; }

    private AgencyPath PlanPath => AgencyPath.Plan / "ReplicatedLogs" / Database / Id;

    private AgencyPath CurrentPath => AgencyPath.Current / "ReplicatedLogs" / Database / Id;

    private AgencyPath TargetPath => AgencyPath.Target / "ReplicatedLogs" / Database / Id;

    /// <summary>Returns its state.</summary>
    public async Task<ReplicatedLogState> GetStateAsync(CancellationToken cancellationToken = default)
    {
        var values = await _agency.ReadAsync([PlanPath, CurrentPath], cancellationToken).ConfigureAwait(false);
        return ReplicatedLogState.Parse(values[0], values[1], _servers);
    }

    /// <summary>Waits until it has a leader and all participants are active.</summary>
    /// <param name="timeout">Default: 1 minute; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">It was not ready in time; the message says what is missing.</exception>
    public Task<ReplicatedLogState> WaitUntilReadyAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) => WaitAsync(0, 0, timeout, cancellationToken);

    /// <summary>Starts a new term, in which the participants elect a leader, possibly the previous one.</summary>
    /// <returns>The state after the election.</returns>
    public async Task<ReplicatedLogState> ForceElectionAsync(CancellationToken cancellationToken = default)
    {
        // A leader set in Target would be reinstated without an election.
        await _agency.WriteAsync([(TargetPath / "leader").Delete()], [TargetPath.Exists()], cancellationToken).ConfigureAwait(false);
        var term = (await GetStateAsync(cancellationToken).ConfigureAwait(false)).Term;
        await _agency.WriteAsync([(PlanPath / "currentTerm/term").Increment(), (PlanPath / "currentTerm/leader").Delete()], [PlanPath.Exists()], cancellationToken).ConfigureAwait(false);
        return await WaitAsync(term + 1, 0, null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Makes a participant the leader.</summary>
    /// <exception cref="ClusterJobException">The server is not a participant.</exception>
    public Task<ReplicatedLogState> SetLeaderAsync(ArangoServer leader, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(leader);
        return SetParticipantAsLeaderAsync(leader, cancellationToken);
    }

    /// <summary>Adds a participant.</summary>
    public Task<ReplicatedLogState> AddParticipantAsync(ArangoServer server, CancellationToken cancellationToken = default) =>
        ReconfigureAsync([CreateOperation("add-participant", server)], cancellationToken);

    /// <summary>Removes a participant.</summary>
    public Task<ReplicatedLogState> RemoveParticipantAsync(ArangoServer server, CancellationToken cancellationToken = default) =>
        ReconfigureAsync([CreateOperation("remove-participant", server)], cancellationToken);

    /// <summary>Replaces a participant with another server.</summary>
    public Task<ReplicatedLogState> ReplaceParticipantAsync(ArangoServer old, ArangoServer replacement, CancellationToken cancellationToken = default) =>
        ReconfigureAsync([CreateOperation("add-participant", replacement), CreateOperation("remove-participant", old)], cancellationToken);

    /// <summary>Changes what a participant may do.</summary>
    public Task<ReplicatedLogState> ConfigureParticipantAsync(ArangoServer server, LogParticipantSettings settings, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(server);
        ArgumentNullException.ThrowIfNull(settings);
        return ChangeTargetAsync(target => target["participants"]![server.Id!] = settings.ToJson(), cancellationToken);
    }

    /// <summary>Changes how many participants must have an entry before it is committed.</summary>
    public Task<ReplicatedLogState> SetWriteConcernAsync(int writeConcern, CancellationToken cancellationToken = default) => ChangeTargetAsync(
        target => (target["config"]!["writeConcern"], target["config"]!["softWriteConcern"]) = (writeConcern, writeConcern), cancellationToken);

    /// <summary>Deletes it and waits until no server has it any more.</summary>
    public async Task DeleteAsync(CancellationToken cancellationToken = default)
    {
        await _agency.WriteAsync([TargetPath.Delete()], null, cancellationToken).ConfigureAwait(false);
        await _agency.WaitForAsync(
            [PlanPath, CurrentPath],
            $"{this} is gone",
            values => values!.AsArray().All(part => part is null or JsonObject { Count: 0 }) ? null : $"there are still {AgencyValue.Describe(values)}",
            DefaultTimeout,
            cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override string ToString() => $"replicated log {Database}/{Id}";

    internal async Task CreateAsync(IReadOnlyList<ArangoServer> participants, int writeConcern, CancellationToken cancellationToken)
    {
        var target = new JsonObject
        {
            ["id"] = long.Parse(Id, CultureInfo.InvariantCulture),
            ["participants"] = new JsonObject(participants.Select(s => KeyValuePair.Create(s.Id!, (JsonNode?)new LogParticipantSettings().ToJson()))),
            ["config"] = new JsonObject { ["writeConcern"] = writeConcern, ["softWriteConcern"] = writeConcern, ["waitForSync"] = false },
            ["properties"] = new JsonObject { ["implementation"] = new JsonObject { ["type"] = "black-hole", ["parameters"] = new JsonObject() } },
            ["supervision"] = new JsonObject { ["maxActionsTraceLength"] = 20 },
            ["version"] = 1,
        };
        await _agency.WriteAsync([TargetPath.Set(target)], null, cancellationToken).ConfigureAwait(false);
        await WaitAsync(0, 1, null, cancellationToken).ConfigureAwait(false);
    }

    private static JsonObject CreateOperation(string name, ArangoServer server)
    {
        ArgumentNullException.ThrowIfNull(server);
        return new JsonObject { ["operation"] = name, ["participant"] = server.Id };
    }

    /// <summary>The job accepts any server and then waits forever for it to lead: ReconfigureReplicatedLog.cpp.</summary>
    private async Task<ReplicatedLogState> SetParticipantAsLeaderAsync(ArangoServer leader, CancellationToken cancellationToken)
    {
        var participants = await _agency.ReadAsync(TargetPath / "participants", cancellationToken).ConfigureAwait(false);
        if (participants is JsonObject members && !members.ContainsKey(leader.Id ?? ""))
        {
            var reason = $"server {leader.Id} is no participant of the replicated log";
            throw new ClusterJobException(
                new ClusterJob("", JobType, ClusterJobState.Failed, reason, []),
                $"{leader.Name} cannot lead {this}: {reason}. Call {nameof(AddParticipantAsync)} first.");
        }

        return await ReconfigureAsync([CreateOperation("set-leader", leader)], cancellationToken).ConfigureAwait(false);
    }

    private async Task<ReplicatedLogState> ReconfigureAsync(JsonArray operations, CancellationToken cancellationToken)
    {
        var job = new JsonObject
        {
            ["type"] = JobType,
            ["database"] = Database,
            ["logId"] = long.Parse(Id, CultureInfo.InvariantCulture),
            ["operations"] = operations,
        };
        await _jobs.RunAsync(job, cancellationToken).ConfigureAwait(false);
        return await WaitUntilReadyAsync(null, cancellationToken).ConfigureAwait(false);
    }

    private async Task<ReplicatedLogState> ChangeTargetAsync(Action<JsonNode> change, CancellationToken cancellationToken)
    {
        var version = 0L;
        await _agency.UpdateAsync(
            TargetPath,
            target =>
            {
                _ = target ?? throw new InvalidOperationException($"There is no {this}.");
                change(target);
                target["version"] = version = (target["version"]?.GetValue<long>() ?? 0) + 1;
                return target;
            },
            cancellationToken).ConfigureAwait(false);
        return await WaitAsync(0, version, null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits until it is ready in term <paramref name="minTerm"/> or later, and the supervision has applied this version of Target.</summary>
    private async Task<ReplicatedLogState> WaitAsync(long minTerm, long minVersion, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        ReplicatedLogState? state = null;
        await _agency.WaitForAsync(
            [PlanPath, CurrentPath],
            $"{this} is ready",
            values =>
            {
                state = ReplicatedLogState.Parse(values![0], values[1], _servers);
                var appliedVersion = values[1]?["supervision"]?["targetVersion"]?.GetValue<long>() ?? 0;
                return state.Term < minTerm ? $"it is in term {state.Term}, not yet in {minTerm}"
                    : appliedVersion < minVersion ? $"the supervision has reached version {appliedVersion} of {minVersion}: {AgencyValue.Describe(values[1]?["supervision"])}"
                    : state.NotReadyReason;
            },
            timeout ?? DefaultTimeout,
            cancellationToken).ConfigureAwait(false);
        return state!;
    }
}
