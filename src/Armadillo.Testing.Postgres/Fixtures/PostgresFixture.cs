using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Postgres;

/// <summary>
/// A running PostgreSQL server. Test classes that ask for a <see cref="TestDatabase"/> get one for each test, and run on the server in parallel.
/// Fixtures with the same migrations and settings share a pool of servers. Derive from it to specify migrations.
/// </summary>
/// <example>
/// <code>
/// public sealed class Shop() : PostgresFixture(SqlMigration.FromFile("schema.sql"));
///
/// public sealed class OrderTests(TestDatabase database) : IClassFixture&lt;Shop&gt;
/// </code>
/// </example>
public class PostgresFixture : TopologyFixture<PostgresSpec>
{
    private readonly IReadOnlyList<SqlMigration> _migrations;

    /// <summary>Creates the fixture of a server with empty databases. Called by the test framework.</summary>
    public PostgresFixture()
        : this([])
    {
    }

    /// <summary>Creates the fixture.</summary>
    /// <param name="migrations">The migrations that prepare the test databases.</param>
    protected PostgresFixture(params IReadOnlyList<SqlMigration> migrations) => _migrations = migrations;

    /// <summary>The running server.</summary>
    public PostgresServer Server => GetServer<PostgresServer>();

    /// <inheritdoc cref="PostgresServer.ConnectionString"/>
    public string ConnectionString => Server.ConnectionString;

    /// <inheritdoc cref="PostgresServer.CreateDatabaseAsync"/>
    public Task<TestDatabase> CreateDatabaseAsync(CancellationToken cancellationToken = default) =>
        // Not through Server, which would make the tests of a fixture in a static field take turns.
        Services.GetRequiredService<KitServers<PostgresServer>>().Only.CreateDatabaseAsync(cancellationToken);

    /// <inheritdoc/>
    protected sealed override PostgresSpec CreateSpec(IServiceProvider services)
    {
        var spec = base.CreateSpec(services);
        return spec with { Migrations = [.. _migrations, .. spec.Migrations] };
    }

    /// <inheritdoc/>
    protected sealed override IReadOnlyList<string> FindDroppedMigrations(PostgresSpec created, PostgresSpec configured) =>
        SpecEquality.FindMissing(created.Migrations, configured.Migrations, migration => migration.Name);

    /// <inheritdoc/>
    protected override object? FindConstructorArgument(Type type) => type == typeof(PostgresServer) ? Server : base.FindConstructorArgument(type);

    /// <inheritdoc/>
    protected sealed override void ConfigureKitServices(IServiceCollection services) => services.AddPostgres();
}
