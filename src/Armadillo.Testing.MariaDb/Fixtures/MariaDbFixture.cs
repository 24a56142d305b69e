using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.MariaDb;

/// <summary>
/// A running MariaDB or MySQL server. Test classes that ask for a <see cref="TestMariaDb"/> get one for each test, and run on the server in
/// parallel. Fixtures with the same migrations and settings share a pool of servers. Derive from it to specify migrations.
/// </summary>
/// <example>
/// <code>
/// public sealed class Shop() : MariaDbFixture(SqlMigration.FromFile("schema.sql"));
///
/// public sealed class OrderTests(TestMariaDb database) : IClassFixture&lt;Shop&gt;
/// </code>
/// </example>
public class MariaDbFixture : TopologyFixture<MariaDbSpec>
{
    private readonly IReadOnlyList<SqlMigration> _migrations;

    /// <summary>Creates the fixture of a server with empty databases. Called by the test framework.</summary>
    public MariaDbFixture() => _migrations = [];

    /// <summary>Creates the fixture.</summary>
    /// <param name="migrations">The migrations that prepare the test databases.</param>
    protected MariaDbFixture(params IReadOnlyList<SqlMigration> migrations) => _migrations = migrations;

    /// <summary>The running server.</summary>
    public MariaDbServer Server => GetServer<MariaDbServer>();

    /// <inheritdoc cref="MariaDbServer.ConnectionString"/>
    public string ConnectionString => Server.ConnectionString;

    /// <inheritdoc cref="MariaDbServer.CreateDatabaseAsync"/>
    public Task<TestMariaDb> CreateDatabaseAsync(CancellationToken cancellationToken = default) =>
        // Not through Server, which would make the tests of a fixture in a static field take turns.
        Services.GetRequiredService<KitServers<MariaDbServer>>().Only.CreateDatabaseAsync(cancellationToken);

    /// <inheritdoc/>
    protected sealed override MariaDbSpec CreateSpec(IServiceProvider services)
    {
        var spec = base.CreateSpec(services);
        return spec with { Migrations = [.. spec.Migrations, .. _migrations] };
    }

    /// <inheritdoc/>
    protected sealed override IReadOnlyList<string> FindDroppedMigrations(MariaDbSpec created, MariaDbSpec configured) =>
        SpecEquality.FindMissing(created.Migrations, configured.Migrations, migration => migration.Name);
}
