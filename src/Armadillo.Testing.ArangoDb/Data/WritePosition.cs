using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb.Data;

/// <summary>Finds out with one request for each server with data whether anything was written.</summary>
/// <remarks>
/// The tick is documented from 3.11 to 4.0. It is RocksDB's sequence number, and so covers all databases:
/// <c>RocksDBWalAccess::lastTick</c>.
/// </remarks>
/// <param name="Ticks">The positions in the write-ahead logs.</param>
/// <param name="PlanVersion">The version of a cluster's plan, which has all definitions; null for a single server.</param>
internal sealed record WritePosition(string Ticks, string? PlanVersion)
{
    /// <summary>
    /// Returns the current position. Equal results prove that nothing was stored in between. Different ones prove nothing, because a real
    /// server also stores its statistics.
    /// </summary>
    /// <returns>Null when a server does not report its position.</returns>
    public static async Task<WritePosition?> ReadAsync(
        ArangoTopology topology, ArangoServer entryPoint, CancellationToken cancellationToken)
    {
        // Others move it at any time, and a user cannot reach the agency.
        if (topology.IsDeployment)
        {
            return null;
        }

        if (topology is not ArangoCluster cluster)
        {
            return await ReadTickAsync(entryPoint, cancellationToken).ConfigureAwait(false) is { } tick ? new(tick, null) : null;
        }

        var version = await cluster.Agency.ReadAsync(AgencyPath.Plan / "Version", cancellationToken).ConfigureAwait(false);
        var servers = cluster.DbServers.Where(server => server.State == InstanceState.Running);
        var ticks = await Task.WhenAll(servers.Select(server => ReadTickAsync(server, cancellationToken))).ConfigureAwait(false);
        return ticks.Contains(null) ? null : new(string.Join(", ", ticks), version?.ToString());
    }

    private static async Task<string?> ReadTickAsync(ArangoServer server, CancellationToken cancellationToken)
    {
        var response = await server.SendAsync(HttpMethod.Get, "/_api/wal/lastTick", null, cancellationToken).ConfigureAwait(false);
        return response is { IsSuccess: true, Json: JsonObject body } && body["tick"] is { } tick ? $"{server.Name} {tick}" : null;
    }
}
