using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Kits;

/// <summary>A running spec with services of its own, as another test process has them.</summary>
internal sealed class KitTopology(ServiceProvider services, Topology topology) : IAsyncDisposable
{
    public Topology Topology => topology;

    public Instance Instance => topology.Instances[0];

    public static async Task<KitTopology> StartAsync(ITopologySpec spec)
    {
        var accessor = new Accessor();
        var collection = new ServiceCollection().AddSingleton<ITopologyAccessor>(accessor)
            .AddArmadillo(options => options.Retention = Retention.Delete);
        spec.AddServices(collection);
        var services = collection.BuildServiceProvider();
        try
        {
            var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(spec);
            accessor.Topology = topology;
            return new KitTopology(services, topology);
        }
        catch
        {
            await services.DisposeAsync();
            throw;
        }
    }

    public TServer Get<TServer>()
        where TServer : class => services.GetRequiredService<KitServers<TServer>>().Only;

    public async Task<TResource> TakeAsync<TResource>() =>
        (TResource)await GetFactory(typeof(TResource)).CreateAsync(test: null!, CancellationToken.None);

    public Task ReturnAsync(object resource) => GetFactory(resource.GetType()).ReleaseAsync(resource, TestOutcome.Passed);

    /// <summary>Returns what the kit adds to a failure bundle.</summary>
    public async Task<string> DescribeAsync(string title) => await services.GetServices<IBundleSection>()
        .Single(section => section.Title == title).DescribeAsync(new TestIdentity("test", "test"), CancellationToken.None) ?? "";

    public async ValueTask DisposeAsync()
    {
        await using (services)
        {
            await using (topology)
            {
                await topology.StopAsync();
            }
        }
    }

    private ITestResourceFactory GetFactory(Type type) =>
        services.GetServices<ITestResourceFactory>().Single(factory => factory.Type == type);

    private sealed class Accessor : ITopologyAccessor
    {
        public Topology Topology { get; set; } = null!;
    }
}
