using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Replication;

/// <summary>What a server says about its replication.</summary>
internal sealed class ReplicationState(ServerInfo info)
{
    public bool IsReplica => info["role"] == "slave";

    public bool IsWritable => !IsReplica || info["slave_read_only"] == "0";

    /// <summary>Whether it is a replica that has its primary's data and receives its changes.</summary>
    public bool IsConnected => info["master_link_status"] == "up";

    /// <summary>Identifies the history in which <see cref="Offset"/> is a position.</summary>
    public string? History => info["master_replid"];

    /// <summary>How many bytes of changes it has sent or, as a replica, applied.</summary>
    public long Offset => long.Parse(info["master_repl_offset"] ?? "0", CultureInfo.InvariantCulture);

    /// <summary>The role in words, which differ whenever it does.</summary>
    public string Role => IsReplica ? $"a replica of {PrimaryAddress}" : "a primary";

    /// <summary>The command that gives a server this role.</summary>
    public Command RoleCommand => IsReplica ? new("REPLICAOF", info["master_host"]!, info["master_port"]!) : new("REPLICAOF", "NO", "ONE");

    /// <summary>Why a replica is not connected.</summary>
    public string Obstacle => !IsReplica ? "it is a primary"
        : info["master_sync_in_progress"] == "1" ? "it is loading a copy of its primary"
        : $"it is not connected to its primary at {PrimaryAddress}";

    private string PrimaryAddress => $"{info["master_host"]}:{info["master_port"]}";

    public static async Task<ReplicationState> ReadAsync(Instance server, CancellationToken cancellationToken)
    {
        using var connection = await RedisConnection.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        var reply = await connection.ExecuteAsync(new Command("INFO", "replication"), cancellationToken).ConfigureAwait(false);
        return new ReplicationState(new ServerInfo(reply));
    }

    /// <summary>Whether an instance is reached at a port, directly or through a link.</summary>
    public static bool HasPort(InstanceAllocation instance, string? port) =>
        instance.Ports.Concat(instance.PeerPorts).Concat(instance.ClientPorts)
            .Any(own => own.Value.ToString(CultureInfo.InvariantCulture) == port);

    /// <summary>Returns the instance that it follows; null for a primary, and when that is no part of the topology.</summary>
    public Instance? FindPrimary(Topology topology) =>
        IsReplica ? topology.Instances.FirstOrDefault(instance => HasPort(instance.Plan.Allocation, info["master_port"])) : null;
}
