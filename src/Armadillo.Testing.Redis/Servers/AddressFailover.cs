using System.Globalization;
using Armadillo.Testing.Redis.Replication;

namespace Armadillo.Testing.Redis;

/// <summary>A failover after which the address of the primary leads to a promoted replica. The reset restores the roles.</summary>
internal sealed class AddressFailover(RedisServer server, bool keepsConnections)
{
    private Instance Primary => server.Instance;

    private IFaults Faults => server.Topology.Faults;

    public async Task<RedisServer> RunAsync(CancellationToken cancellationToken)
    {
        RedisServer? successor = null;
        await Faults.MoveAddressAsync(Primary, async () =>
        {
            await CheckPrimaryAsync(cancellationToken).ConfigureAwait(false);
            successor = await ChooseSuccessorAsync(cancellationToken).ConfigureAwait(false);
            await SwitchRolesAsync(successor).ConfigureAwait(false);
            return successor.Instance;
        }).ConfigureAwait(false);
        return successor!;
    }

    private async Task CheckPrimaryAsync(CancellationToken cancellationToken)
    {
        if (Primary.State == InstanceState.Running)
        {
            if ((await ReplicationState.ReadAsync(Primary, cancellationToken).ConfigureAwait(false)).IsReplica)
            {
                throw new InvalidOperationException($"{Primary.Name} is a replica. Call this method on its primary.");
            }
        }
        else if (keepsConnections)
        {
            throw new InvalidOperationException($"{Primary.Name} must be running to keep its connections.");
        }
    }

    /// <summary>Returns a replica that has caught up, or else the one that has received the most.</summary>
    private async Task<RedisServer> ChooseSuccessorAsync(CancellationToken cancellationToken)
    {
        var offsets = await ReadOffsetsAsync(cancellationToken).ConfigureAwait(false);
        if (offsets.Count == 0)
        {
            throw new InvalidOperationException($"A failover of {Primary.Name} needs a running replica. Add a RedisSpec with ReplicaOf.");
        }

        var password = Primary.Access.GetValueOrDefault("password");
        var candidates = offsets.Keys.Where(replica => replica.Instance.Access.GetValueOrDefault("password") == password).ToList();
        if (candidates.Count == 0)
        {
            throw new InvalidOperationException(
                $"The connection string of {Primary.Name} fits none of its replicas. Give all servers the same Password.");
        }

        if (Primary.State == InstanceState.Running
            && candidates.Find(replica => !Faults.DisturbsLink(replica.Instance, Primary)) is { } follower)
        {
            await follower.WaitForCatchUpAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
            return follower;
        }

        return candidates.MaxBy(replica => offsets[replica])!;
    }

    private async Task<OrderedDictionary<RedisServer, long>> ReadOffsetsAsync(CancellationToken cancellationToken)
    {
        var offsets = new OrderedDictionary<RedisServer, long>();
        foreach (var other in server.Servers.Where(other => other is { Lease: null, Instance.State: InstanceState.Running }))
        {
            var state = await ReplicationState.ReadAsync(other.Instance, cancellationToken).ConfigureAwait(false);
            if (state.FindPrimary(server.Topology) == Primary)
            {
                offsets[other] = state.Offset;
            }
        }

        return offsets;
    }

    /// <summary>Cannot be cancelled, because that would leave no primary or two.</summary>
    private async Task SwitchRolesAsync(RedisServer successor)
    {
        if (!keepsConnections && Primary.State is InstanceState.Running or InstanceState.Suspended)
        {
            await Primary.KillAsync().ConfigureAwait(false);
        }

        await successor.PromoteAsync().ConfigureAwait(false);
        if (!keepsConnections)
        {
            return;
        }

        var address = successor.Instance.Plan.PeerEndpoint!;
        await server.ExecuteAsync("REPLICAOF", address.Host, address.Port.ToString(CultureInfo.InvariantCulture)).ConfigureAwait(false);
        if (!Faults.DisturbsLink(Primary, successor.Instance))
        {
            // Until then, a read on an old connection might get LOADING.
            await server.WaitForCatchUpAsync().ConfigureAwait(false);
        }
    }
}
