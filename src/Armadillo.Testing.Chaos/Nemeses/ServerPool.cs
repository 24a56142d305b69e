using Armadillo.Testing.Chaos.Calls;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Chaos.Nemeses;

/// <summary>The servers that a run may disturb: those that run when it begins.</summary>
/// <param name="topology">Their topology.</param>
/// <param name="recoveryTimeout">The longest wait for a leader.</param>
internal sealed class ServerPool(Topology topology, TimeSpan recoveryTimeout)
{
    /// <summary>The role of the instance that <see cref="Topology.CaptureTrafficAsync"/> adds.</summary>
    private const string TrafficRole = "traffic";

    public Topology Topology => topology;

    public TimeSpan RecoveryTimeout => recoveryTimeout;

    public IReadOnlyList<Instance> Servers { get; } =
        [.. topology.Instances.Where(instance => instance is { State: InstanceState.Running, Role: not TrafficRole })];

    /// <summary>The groups of servers that have a leader each.</summary>
    public IEnumerable<Instance[]> LeaderGroups => GroupByLeader(Servers);

    public static List<Instance[]> GroupByLeader(IEnumerable<Instance> servers) =>
    [
        .. servers.Where(server => server.Plan.Spec.Leader is not null)
            .GroupBy(server => server.Plan.Spec.LeaderGroup ?? server.Role, StringComparer.Ordinal).Select(group => group.ToArray()),
    ];

    public static List<Instance[]> GroupByRole(IEnumerable<Instance> servers) =>
        [.. servers.GroupBy(server => server.Role, StringComparer.Ordinal).Select(role => role.ToArray())];

    public static string JoinNames(IEnumerable<Instance> servers) => string.Join(", ", servers.Select(server => server.Name));

    /// <exception cref="WaitTimeoutException">None or several claim to lead.</exception>
    public Task<Instance> WaitForLeaderAsync(IEnumerable<Instance> among, CancellationToken cancellationToken) =>
        topology.WaitForLeaderAsync(among, recoveryTimeout, cancellationToken);

    /// <summary>
    /// Calls code of the test, which may hang. It is still awaited after a cancellation, because it may be changing servers.
    /// </summary>
    /// <exception cref="TimeoutException">It has not returned within the time for a recovery.</exception>
    public async Task<T> CallAsync<T>(string name, Func<CancellationToken, Task<T>> codeAsync, CancellationToken cancellationToken)
    {
        var deadline = Deadline.After(recoveryTimeout * topology.TimeoutMultiplier, TimeProvider.System);
        using var timeout = deadline.CreateTokenSource(CancellationToken.None);
        using var call = new CallCancellation();
        using var cancelsCall = cancellationToken.Register(call.Cancel);
        try
        {
            return await Task.Run(() => codeAsync(call.Token), CancellationToken.None).WaitAsync(timeout.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (timeout.IsCancellationRequested)
        {
            call.Cancel();
            throw new TimeoutException($"{name} did not return in time (ChaosOptions.RecoveryTimeout).", e);
        }
    }

    /// <summary>Lists the servers by role, for a message about a target that does not exist.</summary>
    public string Describe() => $"Topology '{topology.Name}' runs "
        + string.Join("; ", GroupByRole(Servers).Select(role => $"{JoinNames(role)} (role '{role[0].Role}')").DefaultIfEmpty("no server"));
}
