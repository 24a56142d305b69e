using System.Collections.Concurrent;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>Reads from the registrations of one container what the user's services ask for. It creates no service.</summary>
/// <param name="all">All registrations.</param>
/// <param name="ofLibrary">Those that the library has added.</param>
internal sealed class ServiceGraph(IEnumerable<ServiceDescriptor> all, IEnumerable<ServiceDescriptor> ofLibrary)
{
    private static readonly Type[] _builtIn =
        [typeof(IServiceProvider), typeof(IServiceScopeFactory), typeof(IServiceProviderIsService), typeof(IServiceProviderIsKeyedService)];

    private readonly ILookup<Type, ServiceDescriptor> _byType = all.ToLookup(descriptor => descriptor.ServiceType);
    private readonly HashSet<ServiceDescriptor> _ofLibrary = [.. ofLibrary];
    private readonly ConcurrentDictionary<ServiceRequest, List<Registration>> _found = [];

    /// <summary>The user's registrations, except for open generic types.</summary>
    public IEnumerable<Registration> Registrations =>
        from descriptor in _byType.SelectMany(descriptors => descriptors)
        where !_ofLibrary.Contains(descriptor) && !descriptor.ServiceType.IsGenericTypeDefinition
        select Close(descriptor, descriptor.ServiceType);

    /// <summary>Returns whether the container has a registration for a parameter.</summary>
    public bool Has(ServiceRequest dependency) =>
        _builtIn.Contains(dependency.Type) || IsList(dependency.Type) || List(dependency.Type, dependency.Key).Any();

    /// <summary>Returns the user's registrations that the container would use for a parameter.</summary>
    public IReadOnlyList<Registration> Find(ServiceRequest dependency) => _found.GetOrAdd(dependency, Search);

    /// <summary>Returns whether a constructor on the way to a service asks for something that the container lacks.</summary>
    public bool ReachesOutside(Registration registration) => ReachesOutside(registration, visited: []);

    private static bool IsList(Type type) => type.IsConstructedGenericType && type.GetGenericTypeDefinition() == typeof(IEnumerable<>);

    private static Type? GetImplementation(ServiceDescriptor descriptor) =>
        descriptor.IsKeyedService ? descriptor.KeyedImplementationType : descriptor.ImplementationType;

    private bool ReachesOutside(Registration registration, HashSet<ServiceDescriptor> visited) =>
        visited.Add(registration.Descriptor) && registration.Dependencies.Any(dependency => Has(dependency)
            ? Find(dependency).Any(other => ReachesOutside(other, visited))
            : !dependency.IsOptional);

    private List<Registration> Search(ServiceRequest dependency)
    {
        var isList = IsList(dependency.Type) && !_byType.Contains(dependency.Type);
        var type = isList ? dependency.Type.GenericTypeArguments[0] : dependency.Type;
        var candidates = List(type, dependency.Key);
        var used = isList ? candidates : candidates.TakeLast(1);
        return [.. used.Where(descriptor => !_ofLibrary.Contains(descriptor)).Select(descriptor => Close(descriptor, type))];
    }

    /// <summary>Returns the registrations of a type. The container prefers the last.</summary>
    private IEnumerable<ServiceDescriptor> List(Type type, object? key)
    {
        var open = type.IsConstructedGenericType ? _byType[type.GetGenericTypeDefinition()] : [];
        return open.Concat(_byType[type])
            .Where(descriptor => Equals(descriptor.ServiceKey, key) || (key is not null && descriptor.ServiceKey == KeyedService.AnyKey));
    }

    private Registration Close(ServiceDescriptor descriptor, Type type)
    {
        var implementation = GetImplementation(descriptor);
        try
        {
            var closed = implementation is { IsGenericTypeDefinition: true }
                ? implementation.MakeGenericType(type.GenericTypeArguments)
                : implementation;
            return new Registration(descriptor, ChooseConstructor(closed, descriptor.ServiceKey));
        }
        catch (Exception e) when (e is ArgumentException or TypeLoadException or IOException)
        {
            // Its constraints are not met, or an assembly is missing. The container reports that if the service is ever needed.
            return new Registration(descriptor, Constructor: null);
        }
    }

    /// <summary>Returns the constructor that the container would call, or the longest if the container could call none.</summary>
    private ConstructorInfo? ChooseConstructor(Type? type, object? serviceKey)
    {
        var constructors = (type?.GetConstructors() ?? []).OrderByDescending(constructor => constructor.GetParameters().Length).ToList();
        return constructors.Find(CanBeCalled) ?? constructors.FirstOrDefault();

        bool CanBeCalled(ConstructorInfo constructor) =>
            Registration.ListDependencies(constructor, serviceKey).All(dependency => dependency.IsOptional || Has(dependency));
    }
}
