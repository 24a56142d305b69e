using Armadillo.Testing.AspNetCore.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.AspNetCore.Hosting;

/// <summary>The builder that <c>CreateHost</c> gets. It lets the fixture have the last word, and cleans up after a failed start.</summary>
internal sealed class GuardedHostBuilder(IHostBuilder builder, ApplicationConfiguration configuration, StartCheck check) : IHostBuilder
{
    private readonly List<IHost> _hosts = [];

    public IDictionary<object, object> Properties => builder.Properties;

    public IHost Start(Func<IHostBuilder, IHost> createHost)
    {
        try
        {
            return createHost(this);
        }
        catch
        {
            Task.WhenAll(_hosts.Select(host => Task.Run(() => StopAsync(host))))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();

            // Many applications catch every exception in Main.
            configuration.ThrowIfRefused();
            throw;
        }
    }

    public IHost Build()
    {
        var host = check.Build(() => configuration.Build(builder));
        _hosts.Add(host);
        return host;
    }

    public IHostBuilder ConfigureHostConfiguration(Action<IConfigurationBuilder> configureDelegate)
    {
        builder.ConfigureHostConfiguration(hostConfiguration =>
        {
            var earlier = hostConfiguration.Sources.ToList();
            configureDelegate(hostConfiguration);
            configuration.AddTestSources(hostConfiguration.Sources.Except(earlier));
        });
        return this;
    }

    public IHostBuilder ConfigureAppConfiguration(Action<HostBuilderContext, IConfigurationBuilder> configureDelegate)
    {
        builder.ConfigureAppConfiguration(configureDelegate);
        return this;
    }

    public IHostBuilder ConfigureServices(Action<HostBuilderContext, IServiceCollection> configureDelegate)
    {
        builder.ConfigureServices(configureDelegate);
        return this;
    }

    public IHostBuilder ConfigureContainer<TContainer>(Action<HostBuilderContext, TContainer> configureDelegate)
    {
        builder.ConfigureContainer(configureDelegate);
        return this;
    }

    public IHostBuilder UseServiceProviderFactory<TContainer>(IServiceProviderFactory<TContainer> factory)
        where TContainer : notnull
    {
        builder.UseServiceProviderFactory(factory);
        return this;
    }

    public IHostBuilder UseServiceProviderFactory<TContainer>(Func<HostBuilderContext, IServiceProviderFactory<TContainer>> factory)
        where TContainer : notnull
    {
        builder.UseServiceProviderFactory(factory);
        return this;
    }

    private static async Task StopAsync(IHost host)
    {
        using (host)
        {
            await host.StopAsync().ConfigureAwait(false);
        }
    }
}
