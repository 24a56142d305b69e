using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Health;

/// <summary>The condition that the health of a cluster must meet.</summary>
internal static class ClusterHealthCondition
{
    /// <summary>Every database server and coordinator of the topology is listed, GOOD and SERVING. A server that is missing from the list does not count as good.</summary>
    public static Condition AllGood(ServerProbes probes) => probes.When(
        "cluster health shows every server GOOD and SERVING",
        async (context, http, cancellationToken) =>
        {
            var problems = new List<string>();
            foreach (var coordinator in context.Instances.Where(instance => instance.Role == ArangoRole.Coordinator.ToRoleName()))
            {
                var (response, problem) = await http.TryGetAsync(coordinator.Endpoint!, "/_admin/cluster/health", cancellationToken).ConfigureAwait(false);
                if (response is { IsSuccess: true, Json: { } health })
                {
                    return Evaluate([.. context.Instances.Where(IsReported)], ServerHealthRecord.ParseAll(health));
                }

                problems.Add($"{coordinator.Name}: {response?.ToString() ?? problem}");
            }

            return (false, string.Join(", ", problems));
        });

    /// <summary>Agents have no health of this kind, and instances of other kinds may belong to the topology too.</summary>
    private static bool IsReported(IInstanceInfo instance) => instance.Role == ArangoRole.DbServer.ToRoleName() || instance.Role == ArangoRole.Coordinator.ToRoleName();

    /// <summary>Returns whether all instances are listed, GOOD and SERVING, and which are not.</summary>
    public static (bool IsMet, string Detail) Evaluate(IReadOnlyList<IInstanceInfo> instances, IReadOnlyList<ServerHealthRecord> records)
    {
        var problems = instances.Select(instance => Evaluate(instance, records)).OfType<string>().ToList();
        return (problems.Count == 0, problems.Count == 0 ? $"{instances.Count} servers GOOD" : string.Join(", ", problems));
    }

    private static string? Evaluate(IInstanceInfo instance, IReadOnlyList<ServerHealthRecord> records)
    {
        // The servers of a running deployment may know each other by other addresses.
        var id = ArangoServer.ReadId(instance.Directories.Data);
        var record = records.FirstOrDefault(r => r.Id == id || r.Endpoint.EndsWith($"://{instance.PeerEndpoint!.Authority}", StringComparison.Ordinal));
        return record switch
        {
            null => $"{instance.Name} not listed",
            { Health: ServerHealth.Good, SyncStatus: "SERVING" } => null,
            { Health: ServerHealth.Good } => $"{instance.Name} {record.SyncStatus}",
            _ => $"{instance.Name} {record.Health.ToString().ToUpperInvariant()}",
        };
    }
}
