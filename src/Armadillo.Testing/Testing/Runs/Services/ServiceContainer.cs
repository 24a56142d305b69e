using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Armadillo.Testing.Runs;

/// <summary>The container of a fixture or of the assembly, whose services can ask for whatever a test can.</summary>
/// <remarks>
/// Servers, fixtures and isolated resources are not registered, because a container disposes what its factories return. Instead, the
/// user's services are created through a <see cref="ServiceResolver"/>, which asks the test for what the container lacks.
/// </remarks>
internal sealed class ServiceContainer
{
    /// <summary>Unlike the services of a test bed, this can still be asked when another class has disposed its fixture.</summary>
    private static readonly ConditionalWeakTable<TestBed, ServiceContainer> _ofTestBeds = [];

    /// <summary>The topology whose servers each singleton has got.</summary>
    private readonly ConcurrentDictionary<ServiceDescriptor, (Type Type, Topology Topology)> _heldServers = [];

    /// <param name="services">All registrations.</param>
    /// <param name="ofLibrary">Those that the library has added, which stay as they are.</param>
    public ServiceContainer(IServiceCollection services, IEnumerable<ServiceDescriptor> ofLibrary)
    {
        Graph = new ServiceGraph(services, ofLibrary);
        var connected = Graph.Registrations.Where(NeedsResolver).DistinctBy(registration => registration.Descriptor)
            .ToDictionary(registration => registration.Descriptor, Connect);
        Services = new ServiceCollection().Add(services.Select(descriptor => connected.GetValueOrDefault(descriptor, descriptor)))
            .AddScoped<ServiceScopeState>().AddTransient<ServiceDisposer>().BuildServiceProvider();
    }

    public ServiceProvider Services { get; }

    public ServiceGraph Graph { get; }

    /// <summary>The container of the assembly; null for that container itself, and without an adapter.</summary>
    public ServiceContainer? Assembly { get; init; }

    /// <summary>Null for the container of the assembly.</summary>
    public TestBed? TestBed { get; private set; }

    public static ServiceContainer Of(TestBed testBed) => _ofTestBeds.GetValue(testBed, static _ => throw new UnreachableException());

    public void Attach(TestBed testBed)
    {
        TestBed = testBed;
        _ofTestBeds.Add(testBed, this);
    }

    /// <summary>Returns what the container lacks and outlives every test: its servers, or a singleton of the assembly.</summary>
    /// <param name="type">What is asked for.</param>
    /// <param name="singleton">The singleton that will keep the result; null for none.</param>
    /// <returns>Null when there is nothing of this type.</returns>
    public object? FindLasting(Type type, Registration? singleton)
    {
        if (TestBed is { Topology: { } topology } && FindServer(type, topology) is { } server)
        {
            if (singleton is not null)
            {
                _heldServers[singleton.Descriptor] = (type, topology);
            }

            return server;
        }

        return Assembly?.Graph.Find(new(type)) is [{ IsSingleton: true }] ? Assembly.Resolve(Assembly.Services, type) : null;
    }

    /// <summary>Returns whether the constructor of one of the user's services, here or in the assembly, has a parameter.</summary>
    public bool HasServiceThatAsksFor(Type type) => Assembly?.HasServiceThatAsksFor(type) is true
        || Graph.Registrations.SelectMany(registration => registration.Dependencies).Any(dependency => dependency.Type == type);

    /// <summary>Returns a service of this container.</summary>
    public object Resolve(IServiceProvider scope, Type type) => new ServiceResolver(this, scope, asker: null).GetRequiredService(type);

    /// <summary>Returns the type through which a singleton holds servers that have been replaced; null when it holds none.</summary>
    public Type? FindReplacedServers(Registration singleton) =>
        _heldServers.TryGetValue(singleton.Descriptor, out var held) && held.Topology != TestBed!.Topology ? held.Type : null;

    private object? FindServer(Type type, Topology topology)
    {
        if (TestScope.Running?.Services.FindFixtureArgument(TestBed!, type) is { } argument)
        {
            return argument;
        }

        return type == typeof(Topology)
            ? topology
            : Services.GetServices<IKitServers>().FirstOrDefault(kit => kit.ServerType == type)?.OnlyServer;
    }

    private bool NeedsResolver(Registration registration) =>
        registration is { HasFactory: true } or { IsSingleton: false, AsksForProvider: true } || Graph.ReachesOutside(registration);

    private ServiceDescriptor Connect(Registration registration)
    {
        var descriptor = registration.Descriptor;
        return descriptor.IsKeyedService
            ? new ServiceDescriptor(descriptor.ServiceType, descriptor.ServiceKey, Create, descriptor.Lifetime)
            : new ServiceDescriptor(descriptor.ServiceType, scope => Create(scope, key: null), descriptor.Lifetime);

        object Create(IServiceProvider scope, object? key) => new ServiceResolver(this, scope, registration).Create(key);
    }
}
