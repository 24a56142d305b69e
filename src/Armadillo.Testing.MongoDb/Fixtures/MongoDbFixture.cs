using Armadillo.Testing.Kits;

namespace Armadillo.Testing.MongoDb;

/// <summary>
/// A running MongoDB server or replica set. A test that asks for a <see cref="TestMongoDb"/> has the server to itself, and is followed by
/// a reset. Classes run in parallel on a pool of servers. Derive from it to specify migrations.
/// </summary>
public class MongoDbFixture : TopologyFixture<MongoDbSpec>
{
    private readonly IReadOnlyList<MongoMigration> _migrations;

    /// <summary>Creates the fixture of an empty server. Called by the test framework.</summary>
    public MongoDbFixture()
        : this([])
    {
    }

    /// <summary>Creates the fixture.</summary>
    /// <param name="migrations">The migrations that prepare the server.</param>
    protected MongoDbFixture(params IReadOnlyList<MongoMigration> migrations) => _migrations = migrations;

    /// <summary>The running server.</summary>
    public MongoDbServer Server => GetServer<MongoDbServer>();

    /// <inheritdoc cref="MongoDbServer.ConnectionString"/>
    public string ConnectionString => Server.ConnectionString;

    /// <inheritdoc/>
    protected override MongoDbSpec CreateSpec(IServiceProvider services)
    {
        var spec = base.CreateSpec(services);
        return _migrations.Count == 0 ? spec : spec with { Migrations = [.. _migrations, .. spec.Migrations] };
    }

    /// <inheritdoc/>
    protected sealed override IReadOnlyList<string> FindDroppedMigrations(MongoDbSpec created, MongoDbSpec configured) =>
        SpecEquality.FindMissing(_migrations.Union(created.Migrations), configured.Migrations, migration => migration.Name);
}
