using Armadillo.Testing.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing;

/// <summary>
/// A fixture that runs several servers as one system, such as databases, queues and your applications. The servers find each other through
/// placeholders such as <c>{db:connectionString}</c>.
/// </summary>
/// <example>
/// <code>
/// public sealed class Shop() : SystemFixture(
///     new PostgresSpec { Name = "db", Migrations = [.. SqlMigration.FromDirectory("migrations")] },
///     new ApplicationSpec&lt;Program&gt;("web") { Environment = { ["ConnectionStrings__Shop"] = "{db:connectionString}" } });
///
/// public sealed class OrderTests(Shop shop) : IClassFixture&lt;Shop&gt;
/// </code>
/// </example>
/// <param name="servers">The servers, each with a unique name.</param>
[ExclusiveAccess]
public abstract class SystemFixture(params IReadOnlyList<ITopologySpec> servers) : TopologyFixture<SystemSpec>
{
    /// <summary>Gets the server with the given name.</summary>
    /// <exception cref="KeyNotFoundException">There is no such server; the message lists the names.</exception>
    public Instance this[string name] => Topology[name];

    /// <inheritdoc cref="Topology.WaitForLeaderAsync"/>
    public Task<Instance> WaitForLeaderAsync(
        IEnumerable<Instance>? among = null, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Topology.WaitForLeaderAsync(among, timeout, cancellationToken);

    /// <inheritdoc cref="Topology.WaitForNewLeaderAsync"/>
    public Task<Instance> WaitForNewLeaderAsync(
        Instance previous, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Topology.WaitForNewLeaderAsync(previous, timeout, cancellationToken);

    /// <inheritdoc/>
    protected sealed override SystemSpec CreateSpec(IServiceProvider services) => SystemSettings.Apply(services, new SystemSpec(servers));

    /// <inheritdoc/>
    protected sealed override void ConfigureKitServices(IServiceCollection services)
    {
        var system = new SystemSpec(servers);
        SystemSettings.AddSections(services, system);
        ((ITopologySpec)system).AddServices(services);
    }

    private protected sealed override IEnumerable<ITopologySpec> ListKnownSpecs() => servers;
}
