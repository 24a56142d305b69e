using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// Knows when the container is creating a singleton that may get a fake. A test can cause that, and the singleton must still get the proxy.
/// The stack does not show it reliably, because the runtime inlines the methods of the container once they are hot.
/// </summary>
/// <param name="IsByTests">Whether a factory of the tests creates it, which may cast what it passes on.</param>
internal sealed record SingletonCreation(bool IsByTests)
{
    [ThreadStatic]
    private static SingletonCreation? _current;

    /// <summary>The innermost creation on this thread; null for none.</summary>
    public static SingletonCreation? Current => _current;

    /// <param name="services">The services of an application.</param>
    /// <param name="faked">The interfaces that have proxies.</param>
    /// <param name="code">Tells the tests from the application.</param>
    public static void Watch(IServiceCollection services, IReadOnlySet<Type> faked, TestCode code)
    {
        // Hosted services are created by the application's own start.
        var singletons = services.Index().Where(entry => entry.Item is { Lifetime: ServiceLifetime.Singleton, IsKeyedService: false }
            && !entry.Item.ServiceType.ContainsGenericParameters && entry.Item.ServiceType != typeof(IHostedService));
        foreach (var (index, descriptor) in singletons.ToList())
        {
            if (descriptor.ImplementationFactory is { } factory && code.IsOfUser(factory.Method.Module.Assembly))
            {
                services[index] = Describe(descriptor.ServiceType, factory, code.Contains(factory.Method.Module.Assembly));
            }
            else if (descriptor.ImplementationType is { } type && type.GetConstructors() is [var only]
                && only.GetParameters().Any(parameter => faked.Contains(parameter.ParameterType)))
            {
                services[index] = Describe(
                    descriptor.ServiceType, provider => ActivatorUtilities.CreateInstance(provider, type), isByTests: false);
            }
        }
    }

    private static ServiceDescriptor Describe(Type service, Func<IServiceProvider, object> create, bool isByTests) =>
        ServiceDescriptor.Singleton(service, provider =>
        {
            var outer = _current;
            _current = new SingletonCreation(isByTests);
            try
            {
                return create(provider);
            }
            finally
            {
                _current = outer;
            }
        });
}
