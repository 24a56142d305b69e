using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Kits;

/// <summary>Registers kits. Call it from the spec's <see cref="ITopologySpec.AddServices"/>.</summary>
public static class KitServiceCollectionExtensions
{
    /// <summary>
    /// Registers a kit: <see cref="KitServers{TServer}"/> for its services, <typeparamref name="TServer"/> for test classes that ask for it in their constructors. A second call
    /// changes nothing.
    /// </summary>
    /// <typeparam name="TSpec">The kit's spec.</typeparam>
    /// <typeparam name="TServer">The kit's type for a running server.</typeparam>
    /// <param name="services">The collection.</param>
    /// <param name="create">Creates the object for a running server.</param>
    /// <param name="closeAsync">Closes its connections at the end. Default: disposes it if it can be disposed.</param>
    /// <returns>Registers what else the kit offers.</returns>
    public static KitBuilder<TServer> AddKit<TSpec, TServer>(this IServiceCollection services, Func<Topology, TSpec, TServer> create, Func<TServer, ValueTask>? closeAsync = null)
        where TSpec : ITopologySpec
        where TServer : class
    {
        ArgumentNullException.ThrowIfNull(create);
        return services.AddKit<TSpec, TServer>((_, topology, spec) => create(topology, spec), closeAsync);
    }

    /// <inheritdoc cref="AddKit{TSpec, TServer}(IServiceCollection, Func{Topology, TSpec, TServer}, Func{TServer, ValueTask})"
    ///     path="/*[not(self::param)]"/>
    /// <param name="services">The collection.</param>
    /// <param name="create">Creates the object for a running server; also gets the service container.</param>
    /// <param name="closeAsync">Closes its connections at the end. Default: disposes it if it can be disposed.</param>
    public static KitBuilder<TServer> AddKit<TSpec, TServer>(
        this IServiceCollection services, Func<IServiceProvider, Topology, TSpec, TServer> create, Func<TServer, ValueTask>? closeAsync = null)
        where TSpec : ITopologySpec
        where TServer : class
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(create);
        if (services.Any(service => service.ServiceType == typeof(KitServers<TServer>)))
        {
            return new KitBuilder<TServer>(new ServiceCollection());
        }

        services.AddSingleton(provider => new KitServers<TServer>(
            provider.GetRequiredService<ITopologyAccessor>(),
            topology => topology.Plan.Spec.Parts.Where(part => part.Source is TSpec)
                .Select(part => KeyValuePair.Create(part.Name, create(provider, topology, (TSpec)part.Source!))),
            closeAsync ?? DisposeAsync));
        services.AddSingleton<IKitServers>(static provider => provider.GetRequiredService<KitServers<TServer>>());
        return new KitBuilder<TServer>(services);
    }

    private static ValueTask DisposeAsync<TServer>(TServer server)
    {
        switch (server)
        {
            case IAsyncDisposable disposable:
                return disposable.DisposeAsync();
            case IDisposable disposable:
                disposable.Dispose();
                break;
        }

        return ValueTask.CompletedTask;
    }
}
