using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Topologies;

namespace Armadillo.Testing.ArangoDb.Databases;

/// <summary>Gives each test that asks for one a fresh database.</summary>
internal static class TestDatabaseFactory
{
    /// <summary>The number of current DB servers is lower than the requested replicationFactor or writeConcern.</summary>
    private const int InsufficientDbServers = 1487;

    private static readonly TimeSpan KnownTimeout = TimeSpan.FromSeconds(30);

    public static async Task<TestDatabase> CreateAsync(ArangoTopology topology, CancellationToken cancellationToken)
    {
        if (topology is ArangoAgency)
        {
            throw new InvalidOperationException($"Topology '{topology.Topology.Name}' is an agency, which has no databases. Use a fixture of a single server or a cluster.");
        }

        var name = $"test_{Guid.NewGuid():N}";
        var password = RandomNumberGenerator.GetHexString(24, lowercase: true);
        var user = new JsonObject { ["username"] = name, ["passwd"] = password, ["active"] = true };
        try
        {
            await DataRequests.ChangeAsync(topology, HttpMethod.Post, "/_api/database", new JsonObject { ["name"] = name, ["users"] = new JsonArray(user) }, cancellationToken).ConfigureAwait(false);
        }
        catch (ArangoRequestException e) when (e.Response?.ErrorNumber == InsufficientDbServers)
        {
            var servers = topology.Servers.Where(server => server.Role == ArangoRole.DbServer).Select(server => $"{server.Name} is {server.State}");
            throw new ArangoRequestException(
                $"The test's database could not be created: a collection of the system needs more database servers than the cluster has now ({string.Join(", ", servers)}). "
                + "Restart the one that is missing, or wait until it is GOOD.",
                e)
            { Response = e.Response };
        }

        var reachable = topology.Servers.Where(server => server.Role is ArangoRole.Coordinator or ArangoRole.SingleServer);
        var database = new TestDatabase(name, name, password, [.. reachable.Select(server => server.ClientEndpoint)]);
        await WaitForCoordinatorsAsync(topology, database, cancellationToken).ConfigureAwait(false);
        return database;
    }

    /// <summary>The other coordinators learn of a new database and its user with their next heartbeat, and answer 404 and 401 until then.</summary>
    private static Task WaitForCoordinatorsAsync(ArangoTopology topology, TestDatabase database, CancellationToken cancellationToken)
    {
        var coordinators = topology.Servers.Where(server => server is { Role: ArangoRole.Coordinator, State: InstanceState.Running }).ToList();
        return coordinators.Count < 2 ? Task.CompletedTask : topology.Topology.WaitAsync(
            Condition.When($"every coordinator knows the database {database.Name}", (_, token) => IsKnownAsync(coordinators, database, token)), KnownTimeout, cancellationToken);
    }

    private static async ValueTask<(bool IsMet, string Detail)> IsKnownAsync(List<ArangoServer> coordinators, TestDatabase database, CancellationToken cancellationToken)
    {
        foreach (var coordinator in coordinators)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(coordinator.Endpoint, $"/_db/{database.Name}/_api/database/current"));
            using var response = await database.HttpClient.SendAsync(request, cancellationToken).ConfigureAwait(false);
            if (!response.IsSuccessStatusCode)
            {
                return (false, $"{coordinator.Name} answers {(int)response.StatusCode}");
            }
        }

        return (true, "yes");
    }

    public static async Task DeleteAsync(ArangoTopology topology, TestDatabase database)
    {
        database.HttpClient.Dispose();
        await DataRequests.DeleteAsync(topology, $"/_api/database/{database.Name}", CancellationToken.None).ConfigureAwait(false);
        await DataRequests.DeleteAsync(topology, $"/_api/user/{database.User}", CancellationToken.None).ConfigureAwait(false);
    }
}
