using System.Collections.Immutable;
using System.Reflection;
using Armadillo.Testing.Adapters;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>The provider that one of the user's services is created with. It asks the container first, and then the test.</summary>
/// <param name="container">The container.</param>
/// <param name="scope">One of its scopes, or its root.</param>
/// <param name="asker">The service; null when a test class asks.</param>
internal sealed class ServiceResolver(ServiceContainer container, IServiceProvider scope, Registration? asker)
    : IKeyedServiceProvider, ISupportRequiredService
{
    /// <summary>The services that this thread is creating, innermost first.</summary>
    [ThreadStatic]
    private static ImmutableStack<Registration>? _creating;

    private static ImmutableStack<Registration> Creating => _creating ?? [];

    private ServiceScopeState State => scope.GetRequiredService<ServiceScopeState>();

    private bool IsRoot => State == container.Services.GetRequiredService<ServiceScopeState>();

    private Registration? Singleton => asker is { IsSingleton: true } ? asker : Creating.FirstOrDefault(other => other.IsSingleton);

    /// <summary>A scope that other code has created belongs to the test that uses it, unless that code creates a singleton.</summary>
    private TestServices? Test => State.Test ?? (IsRoot || Singleton is not null ? null : TestScope.Running?.Services);

    private string AskerName => asker?.Name ?? "A service provider";

    public object? GetService(Type serviceType)
    {
        var dependency = new ServiceRequest(serviceType);
        if (serviceType == typeof(IServiceProvider))
        {
            return this;
        }

        if (!container.Graph.Has(dependency))
        {
            var lasting = State.Test is null ? container.FindLasting(serviceType, Singleton) : null;
            return lasting ?? Test?.FindForService(serviceType, AskerName, State);
        }

        return FindGeneric(dependency) ?? scope.GetService(serviceType);
    }

    public object GetRequiredService(Type serviceType) => GetService(serviceType) ?? throw ExplainMissing(serviceType);

    public object? GetKeyedService(Type serviceType, object? serviceKey) => serviceKey is null
        ? GetService(serviceType)
        : FindGeneric(new(serviceType, serviceKey)) ?? ((IKeyedServiceProvider)scope).GetKeyedService(serviceType, serviceKey);

    public object GetRequiredKeyedService(Type serviceType, object? serviceKey) => serviceKey is null
        ? GetRequiredService(serviceType)
        : FindGeneric(new(serviceType, serviceKey)) ?? scope.GetRequiredKeyedService(serviceType, serviceKey);

    /// <summary>Creates the service with its factory or its constructor.</summary>
    public object Create(object? key)
    {
        var (descriptor, constructor) = asker!;
        var outer = Creating;
        if (constructor is not null && outer.Contains(asker))
        {
            var names = outer.TakeWhile(other => other != asker).Reverse().Prepend(asker).Append(asker).Select(other => other.Name);
            throw new InvalidOperationException($"A circular dependency was detected: {string.Join(" -> ", names)}.");
        }

        _creating = outer.Push(asker);
        try
        {
            if (constructor is null)
            {
                return descriptor.IsKeyedService
                    ? descriptor.KeyedImplementationFactory!(this, key)
                    : descriptor.ImplementationFactory!(this);
            }

            var arguments = Array.ConvertAll(constructor.GetParameters(), parameter => GetArgument(parameter, key));
            return constructor.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null);
        }
        finally
        {
            _creating = outer;
        }
    }

    /// <summary>Reflection returns the default of a nullable enum as a number.</summary>
    private static object? GetDefaultValue(ParameterInfo parameter) =>
        parameter.DefaultValue is { } value && Nullable.GetUnderlyingType(parameter.ParameterType) is { IsEnum: true } type
            ? Enum.ToObject(type, value)
            : parameter.DefaultValue;

    private object? GetArgument(ParameterInfo parameter, object? key)
    {
        if (parameter.IsDefined(typeof(ServiceKeyAttribute)))
        {
            return key;
        }

        // As in the constructor of a test class, a default value wins over what the test could supply.
        var dependency = ServiceRequest.Of(parameter, key);
        return dependency.IsOptional && !container.Graph.Has(dependency)
            ? GetDefaultValue(parameter)
            : GetRequiredKeyedService(dependency.Type, dependency.Key);
    }

    /// <summary>Creates a service of an open generic type that reaches outside, because such a registration can have no factory.</summary>
    private object? FindGeneric(ServiceRequest dependency)
    {
        if (!dependency.Type.IsConstructedGenericType || container.Graph.Find(dependency) is not [var registration]
            || registration.Descriptor.ServiceType != dependency.Type.GetGenericTypeDefinition())
        {
            return null;
        }

        // A typed HttpClient is created by such a transient service. A scoped one would exist twice if the container created it too.
        var isTransient = registration.Descriptor.Lifetime == ServiceLifetime.Transient;
        if (!container.Graph.ReachesOutside(registration) && !(isTransient && registration.AsksForProvider))
        {
            return null;
        }

        var owner = registration.IsSingleton ? container.Services : scope;
        return isTransient
            ? CreateOwned()
            : owner.GetRequiredService<ServiceScopeState>().GetOrCreate(dependency, CreateOwned);

        object CreateOwned()
        {
            var service = new ServiceResolver(container, owner, registration).Create(dependency.Key);
            owner.GetRequiredService<ServiceDisposer>().Service = service;
            return service;
        }
    }

    private Exception ExplainMissing(Type type)
    {
        if (Test is { } test)
        {
            return test.ExplainMissing(type, AskerName);
        }

        var request = $"{AskerName} asks for {Registration.FormatName(type)}";
        var isOfTest = TestServices.BelongsToOneTest(type, container.TestBed is { } testBed ? [testBed] : [])
            || TestScope.Running?.Services.CanSupply(type) is true;
        if (!isOfTest)
        {
            return new InvalidOperationException($"{request}, which is not registered.");
        }

        if (Singleton is { } singleton)
        {
            var outlives = singleton == asker ? "it is a singleton" : $"it is created for the singleton {singleton.Name}";
            return new TestServiceException($"{request}, which belongs to one test or its class, but {outlives}, which outlives them. "
                + $"Register {singleton.Name} with AddScoped.");
        }

        return new TestServiceException($"{request}, which belongs to one test or its class, but it is created for a singleton or "
            + "outside of the scope of a test. Register its users with AddScoped, and ask for it in the constructor of the test class.");
    }
}
