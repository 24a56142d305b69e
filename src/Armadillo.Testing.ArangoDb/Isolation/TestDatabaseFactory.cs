using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Databases;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.ArangoDb.Migrations;
using Armadillo.Testing.ArangoDb.Topologies;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Isolation;

/// <summary>Gives each test that asks for one a fresh, migrated database.</summary>
internal static class TestDatabaseFactory
{
    /// <summary>The number of current DB servers is lower than the requested replicationFactor or writeConcern.</summary>
    private const int InsufficientDbServers = 1487;

    private static readonly TimeSpan KnownTimeout = TimeSpan.FromSeconds(30);

    public static async Task<TestDatabase> CreateAsync(ArangoTopology topology, CancellationToken cancellationToken)
    {
        if (topology is ArangoAgency)
        {
            throw new InvalidOperationException(
                $"Topology '{topology.Topology.Name}' is an agency, which has no databases. "
                + "Use a fixture of a single server or a cluster.");
        }

        var user = $"test_{Guid.NewGuid():N}";
        var hasRealm = topology.Spec.Database is not (null or DatabaseLogin.SystemDatabase);
        var name = hasRealm ? $"{user}-{topology.Spec.Database}" : user;
        var login = new DatabaseLogin(name, user, RandomNumberGenerator.GetHexString(24, lowercase: true), topology.Spec.Authentication);
        await CreateEmptyAsync(topology, login, cancellationToken).ConfigureAwait(false);

        var reachable = topology.Servers.Where(server => server.Role is ArangoRole.Coordinator or ArangoRole.SingleServer).ToList();
        var database = new TestDatabase(login, topology.Topology, reachable.ConvertAll(server => server.Instance), topology.Spec.Clients)
        {
            Realm = hasRealm ? user : "",
        };
        try
        {
            await AllowListingDatabasesAsync(topology, login, cancellationToken).ConfigureAwait(false);
            await MigrateAsync(topology, login, cancellationToken).ConfigureAwait(false);
            await WaitForCoordinatorsAsync(topology, login, cancellationToken).ConfigureAwait(false);
            topology.DefaultDatabase.OfAllTests[database.Name] = true;
            return database;
        }
        catch
        {
            // The test fails with the reason why it got no database.
            await DeleteAsync(topology, database).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    public static async Task DeleteAsync(ArangoTopology topology, TestDatabase database)
    {
        topology.DefaultDatabase.OfAllTests.TryRemove(database.Name, out _);
        database.Close();
        topology.DatabaseNames.AddTestDatabase(database.Name);
        var path = ApiRoute.Of("/_api/database", database.Name);
        await DataRequests.DeleteAsync(topology, path, CancellationToken.None).ConfigureAwait(false);
        foreach (var user in database.FurtherUsers.Append(database.User))
        {
            await topology.TestUsers.DeleteAsync(user, CancellationToken.None).ConfigureAwait(false);
        }
    }

    private static async Task CreateEmptyAsync(ArangoTopology topology, DatabaseLogin login, CancellationToken cancellationToken)
    {
        var user = new JsonObject { ["username"] = login.User, ["passwd"] = login.Password, ["active"] = true };
        var body = new JsonObject { ["name"] = login.Database, ["users"] = new JsonArray(user) };
        try
        {
            await DataRequests.ChangeAsync(topology, HttpMethod.Post, "/_api/database", body, cancellationToken).ConfigureAwait(false);
        }
        catch (ArangoRequestException e) when (e.Response?.ErrorNumber == InsufficientDbServers)
        {
            var servers = topology.Servers.Where(server => server.Role == ArangoRole.DbServer)
                .Select(server => $"{server.Name} is {server.State}");
            throw new ArangoRequestException(
                "The test's database could not be created: a collection of the system needs more database servers than the cluster has "
                + $"now ({string.Join(", ", servers)}). Restart the one that is missing, or wait until it is GOOD.",
                e)
            { Response = e.Response };
        }
    }

    private static async Task AllowListingDatabasesAsync(ArangoTopology topology, DatabaseLogin login, CancellationToken cancellationToken)
    {
        // What others keep on a deployment is not ours to show.
        if (topology.IsDeployment || !login.IsRequired)
        {
            return;
        }

        await topology.TestUsers.AllowListingAsync(login, cancellationToken).ConfigureAwait(false);
    }

    private static async Task MigrateAsync(ArangoTopology topology, DatabaseLogin login, CancellationToken cancellationToken)
    {
        var spec = topology.Spec;
        if (spec.Migrations.Count == 0)
        {
            return;
        }

        // The user of a deployment's address may have no rights in the new database, whereas the database's own user has.
        var server = DataRequests.FindServer(topology)!;
        var database = new TestDatabase(login, server.Instance, spec.Clients) { Token = topology.IsDeployment ? null : topology.Token };
        var runningCount = topology.Servers.Count(other => other is { Role: ArangoRole.DbServer, State: InstanceState.Running });
        var target = new MigrationTarget(database)
        {
            IsCluster = server.Role == ArangoRole.Coordinator,
            DbServerCount = runningCount > 0 ? runningCount : null,
            IsEmulator = server.Arangod.IsEmulator,
        };
        var timeout = spec.StartTimeout * topology.Topology.TimeoutMultiplier;
        using var limit = Deadline.After(timeout, topology.Time).CreateTokenSource(cancellationToken);
        try
        {
            await target.MigrateAsync(spec.Migrations, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"The migrations of the test's database took more than {timeout.TotalSeconds:0.#} s. "
                + $"If they need more time, raise {nameof(ArangoSpec.StartTimeout)}.",
                e);
        }
        finally
        {
            database.Close();
        }
    }

    private static async Task WaitForCoordinatorsAsync(ArangoTopology topology, DatabaseLogin login, CancellationToken cancellationToken)
    {
        var coordinators = topology.Servers.Where(server => server is { Role: ArangoRole.Coordinator, State: InstanceState.Running })
            .Select(server => server.Instance).ToList();
        if (coordinators.Count < 2)
        {
            return;
        }

        await CoordinatorCatchUp.ReloadUsersAsync(login, topology.Token, coordinators.Skip(1), topology.Spec.Clients, cancellationToken)
            .ConfigureAwait(false);
        var condition = Condition.When($"every coordinator knows the database {login.Database}", async (_, token) =>
        {
            var lag = await CoordinatorCatchUp.FindLagAsync(login, coordinators, topology.Spec.Clients, token).ConfigureAwait(false);
            return (lag is null, lag ?? "yes");
        });
        await topology.Topology.WaitAsync(condition, KnownTimeout, cancellationToken).ConfigureAwait(false);
    }
}
