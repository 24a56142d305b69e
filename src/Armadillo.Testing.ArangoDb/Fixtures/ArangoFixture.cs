using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.ArangoDb;

/// <summary>Base class of the ArangoDB fixtures. Use <see cref="SingleServerFixture"/>, <see cref="AgencyFixture"/> or <see cref="ClusterFixture"/>.</summary>
/// <typeparam name="TSpec">The type of the spec that describes the servers.</typeparam>
/// <typeparam name="TTopology">The running topology.</typeparam>
/// <remarks>
/// <para>
/// Before the next test, every running coordinator knows the users, grants and databases of the baseline. After a test that has created a
/// database, that can take one heartbeat, which is a second. The reset does not wait for a test's own <c>TestDatabase</c>, which other
/// coordinators may list for that long. A coordinator that is down delays neither the reset nor the wait for an idle system.
/// </para>
/// <para>
/// After a write to a collection with 1,000 seeded documents or more, the reset reads all its keys. Under a <c>WebFixture</c>, it removes
/// the indexes and schemas that a test has declared with the kit's own <c>HttpClient</c>. They stay with TLS or compression, on a cluster,
/// beside a second application in the test process, and once the application has used a client of the tests.
/// </para>
/// </remarks>
public abstract class ArangoFixture<TSpec, TTopology> : TopologyFixture<TSpec>
    where TSpec : ArangoSpec, new()
    where TTopology : ArangoTopology
{
    private readonly IReadOnlyList<ArangoMigration> _migrations;

    private protected ArangoFixture(params IReadOnlyList<ArangoMigration> migrations) => _migrations = migrations;

    /// <summary>All servers of the topology, whatever their role and state.</summary>
    public IReadOnlyList<ArangoServer> Servers => Arango.Servers;

    /// <summary>A token (JWT) with superuser rights on every server; <see langword="null"/> without authentication.</summary>
    public string? Token => Arango.Token;

    /// <summary>Sets failure points at requests, and named switches inside the servers.</summary>
    public IFailurePoints FailurePoints => Arango.FailurePoints;

    /// <summary>Kills, suspends and disconnects servers.</summary>
    public IFaults Faults => Arango.Faults;

    private protected TTopology Arango => GetServer<TTopology>();

    /// <inheritdoc cref="ArangoTopology.CreateUserAsync"/>
    public Task<TestDatabase> CreateUserAsync(
        ArangoAccess access,
        IReadOnlyDictionary<string, ArangoAccess>? collections = null,
        string? name = null,
        string? database = null,
        CancellationToken cancellationToken = default) => Arango.CreateUserAsync(access, collections, name, database, cancellationToken);

    /// <inheritdoc cref="ArangoTopology.CreateToken"/>
    public string CreateToken(string user, TimeSpan lifetime) => Arango.CreateToken(user, lifetime);

    /// <inheritdoc/>
    protected override TSpec CreateSpec(IServiceProvider services)
    {
        var spec = base.CreateSpec(services);
        return _migrations.Count == 0 ? spec : spec with { Migrations = [.. _migrations, .. spec.Migrations] };
    }

    /// <inheritdoc/>
    protected sealed override IReadOnlyList<string> FindDroppedMigrations(TSpec created, TSpec configured) =>
        // An override of CreateSpec may have left out those of the constructor already.
        SpecEquality.FindMissing(_migrations.Union(created.Migrations ?? []), configured.Migrations, migration => migration.Name);

    /// <inheritdoc/>
    protected sealed override void ConfigureKitServices(IServiceCollection services) => services.AddArangoDb();
}

/// <summary>A running single server. Use it as <c>IClassFixture&lt;SingleServerFixture&gt;</c>, or ask for it in a constructor; derive from it to change the spec.</summary>
public class SingleServerFixture : ArangoFixture<SingleServerSpec, ArangoSingleServer>
{
    /// <summary>Creates the fixture of a server without data. Called by the test framework.</summary>
    public SingleServerFixture()
    {
    }

    /// <summary>Creates the fixture of a server with data.</summary>
    /// <param name="migrations">The migrations that prepare its database and each <see cref="TestDatabase"/>.</param>
    protected SingleServerFixture(params IReadOnlyList<ArangoMigration> migrations)
        : base(migrations)
    {
    }

    /// <summary>The single server, or the first one if the spec asks for several.</summary>
    public ArangoServer Server => Arango.Server;

    /// <summary>The fixture's database, which its migrations have prepared.</summary>
    public TestDatabase MainDatabase => Server.Database;

    /// <summary>The connection string of the fixture's database, for the driver Core.Arango.</summary>
    public string ConnectionString => Server.ConnectionString;
}

/// <summary>A running agency of three agents. Use it as <c>IClassFixture&lt;AgencyFixture&gt;</c>, or ask for it in a constructor; derive from it to change the spec.</summary>
public class AgencyFixture : ArangoFixture<AgencySpec, ArangoAgency>
{
    /// <summary>The agents, in the order of their numbers.</summary>
    public IReadOnlyList<ArangoServer> Agents => Arango.Agents;

    /// <summary>Reads and writes the agency's store.</summary>
    public IAgency Agency => Arango.Agency;
}

/// <summary>
/// A running cluster of three agents, two database servers and one coordinator. Use it as <c>IClassFixture&lt;ClusterFixture&gt;</c>,
/// or ask for it in a constructor; derive from it to change the spec.
/// </summary>
public class ClusterFixture : ArangoFixture<ClusterSpec, ArangoCluster>
{
    /// <summary>Creates the fixture of a cluster without data. Called by the test framework.</summary>
    public ClusterFixture()
    {
    }

    /// <summary>Creates the fixture of a cluster with data.</summary>
    /// <param name="migrations">The migrations that prepare its database and each <see cref="TestDatabase"/>.</param>
    protected ClusterFixture(params IReadOnlyList<ArangoMigration> migrations)
        : base(migrations)
    {
    }

    /// <summary>The running cluster.</summary>
    public ArangoCluster Cluster => Arango;

    /// <summary>The agents, in the order of their numbers.</summary>
    public IReadOnlyList<ArangoServer> Agents => Arango.Agents;

    /// <summary>The database servers.</summary>
    public IReadOnlyList<ArangoServer> DbServers => Arango.DbServers;

    /// <summary>The coordinators, to which clients connect.</summary>
    public IReadOnlyList<ArangoServer> Coordinators => Arango.Coordinators;

    /// <summary>The fixture's database, which its migrations have prepared, with the endpoints of all coordinators.</summary>
    public TestDatabase MainDatabase => Arango.MainDatabase;

    /// <summary>The connection string of the fixture's database on the first coordinator, for the driver Core.Arango.</summary>
    public string ConnectionString => Coordinators[0].ConnectionString;

    /// <summary>Reads and writes the agency's store.</summary>
    public IAgency Agency => Arango.Agency;

    /// <inheritdoc cref="ArangoCluster.WaitForHealthAsync"/>
    public Task WaitForHealthAsync(ArangoServer server, ServerHealth health, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Arango.WaitForHealthAsync(server, health, timeout, cancellationToken);

    /// <inheritdoc cref="ArangoCluster.GetShardsAsync"/>
    public Task<IReadOnlyList<Shard>> GetShardsAsync(
        string? collection = null, string? database = null, CancellationToken cancellationToken = default) =>
        Arango.GetShardsAsync(collection, database, cancellationToken);

    /// <inheritdoc cref="ArangoCluster.WaitUntilInSyncAsync"/>
    public Task WaitUntilInSyncAsync(
        string? collection = null, string? database = null, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Arango.WaitUntilInSyncAsync(collection, database, timeout, cancellationToken);

    /// <inheritdoc cref="ArangoCluster.FailOverAsync"/>
    public Task<ArangoServer> FailOverAsync(
        string collection, string? database = null, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Arango.FailOverAsync(collection, database, timeout, cancellationToken);

    /// <inheritdoc cref="ArangoCluster.WaitUntilHealthyAsync"/>
    public Task WaitUntilHealthyAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Arango.WaitUntilHealthyAsync(timeout, cancellationToken);

    /// <inheritdoc cref="ArangoCluster.WaitUntilQuietAsync"/>
    public Task WaitUntilQuietAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Arango.WaitUntilQuietAsync(timeout, cancellationToken);
}
