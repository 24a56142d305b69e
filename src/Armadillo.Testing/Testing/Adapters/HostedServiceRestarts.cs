using Armadillo.Testing.Adapters;
using Armadillo.Testing.ForeignServers;
using Armadillo.Testing.Hosts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing;

/// <summary>Stops the hosted services of an application in the test process before each reset, and starts them again after it.</summary>
public static class HostedServiceRestarts
{
    /// <summary>The hosted service that is the web server.</summary>
    private const string WebServer = "Microsoft.AspNetCore.Hosting.GenericWebHostService";

    /// <summary>
    /// Restarts one hosted service at each reset of a fixture. A service that was registered by its type is recreated, which clears state
    /// such as the position of a poller. For one that was registered with a factory, the factory is called again.
    /// </summary>
    /// <typeparam name="TService">The hosted service.</typeparam>
    /// <param name="services">The application's services, after it has registered the hosted service.</param>
    /// <param name="fixture">The fixture of a server that the hosted service uses.</param>
    /// <exception cref="InvalidOperationException">No such hosted service is registered.</exception>
    public static IServiceCollection RestartHostedService<TService>(this IServiceCollection services, ITopologyFixture fixture)
        where TService : IHostedService =>
        Replace(services, fixture, typeof(TService).Name, static type => type.IsAssignableTo(typeof(TService)));

    /// <summary>Restarts all hosted services except the web server with each reset of a fixture.</summary>
    /// <param name="services">The application's services, after it has registered its hosted services.</param>
    /// <param name="fixture">The fixture of a server that the application uses.</param>
    /// <exception cref="InvalidOperationException">No hosted service is registered.</exception>
    public static IServiceCollection RestartHostedServices(this IServiceCollection services, ITopologyFixture fixture) =>
        Replace(services, fixture, "of the application", static type => type.FullName != WebServer && type != typeof(HostStartup));

    private static IServiceCollection Replace(
        IServiceCollection services, ITopologyFixture fixture, string description, Func<Type, bool> isSelected)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(fixture);
        var hasReplaced = false;
        for (var index = 0; index < services.Count; index++)
        {
            var original = services[index];
            if (original.ServiceType == typeof(IHostedService) && !original.IsKeyedService && isSelected(GetServiceType(original)))
            {
                services[index] = ServiceDescriptor.Singleton<IHostedService>(provider =>
                    new RestartableService(original, provider, service => Register(fixture, service))
                    {
                        OnFailed = static (name, error) => ApplicationWatch.Current?.NoteHiddenFailure(name, error),
                    });
                hasReplaced = true;
            }
        }

        if (!hasReplaced)
        {
            throw new InvalidOperationException($"No hosted service {description} is registered yet. "
                + "Call this method after the application's own registrations, for example in ConfigureTestServices.");
        }

        return services;
    }

    private static IDisposable Register(ITopologyFixture fixture, RestartableService service)
    {
        if (fixture.TestBed is not { } testBed)
        {
            throw new InvalidOperationException($"{fixture.GetType().Name} is not running. Start it before the application.");
        }

        return testBed.Topology.Activity.HostedServices.Add(service);
    }

    private static Type GetServiceType(ServiceDescriptor descriptor) =>
        descriptor.ImplementationType ?? descriptor.ImplementationInstance?.GetType()
            ?? descriptor.ImplementationFactory!.Method.ReturnType;
}
