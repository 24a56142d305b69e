using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>A service that the user has registered.</summary>
/// <param name="Descriptor">The registration as the user has written it.</param>
/// <param name="Constructor">The constructor that creates the service; null for a factory or an instance.</param>
internal sealed record Registration(ServiceDescriptor Descriptor, ConstructorInfo? Constructor)
{
    public string Name => FormatName(Constructor?.DeclaringType ?? Descriptor.ServiceType);

    public bool IsSingleton => Descriptor.Lifetime == ServiceLifetime.Singleton;

    public bool HasFactory => Descriptor.IsKeyedService
        ? Descriptor.KeyedImplementationFactory is not null
        : Descriptor.ImplementationFactory is not null;

    /// <summary>Whether its only constructor has an <see cref="IServiceProvider"/>.</summary>
    public bool AsksForProvider =>
        Dependencies.Any(dependency => dependency.Type == typeof(IServiceProvider)) && Constructor!.DeclaringType!.GetConstructors() is [_];

    /// <summary>The parameters of the constructor, except the one that receives the key of the service.</summary>
    public IEnumerable<ServiceRequest> Dependencies => ListDependencies(Constructor, Descriptor.ServiceKey);

    public static IEnumerable<ServiceRequest> ListDependencies(ConstructorInfo? constructor, object? serviceKey) =>
        from parameter in constructor?.GetParameters() ?? []
        where !parameter.IsDefined(typeof(ServiceKeyAttribute))
        select ServiceRequest.Of(parameter, serviceKey);

    public static string FormatName(Type type) => type.IsGenericType
        ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GenericTypeArguments.Select(FormatName))}>"
        : type.Name;
}

/// <summary>What one parameter of a constructor asks for.</summary>
/// <param name="Type">The type of the parameter.</param>
/// <param name="Key">The key of a keyed service; otherwise null.</param>
/// <param name="IsOptional">Whether the parameter has a default value.</param>
internal sealed record ServiceRequest(Type Type, object? Key = null, bool IsOptional = false)
{
    public static ServiceRequest Of(ParameterInfo parameter, object? serviceKey)
    {
        // Since .NET 10, the attribute without an argument stands for the key of the service itself.
        var inheritsKey = parameter.CustomAttributes
            .Any(attribute => attribute.AttributeType == typeof(FromKeyedServicesAttribute) && attribute.ConstructorArguments.Count == 0);
        var key = inheritsKey ? serviceKey : parameter.GetCustomAttribute<FromKeyedServicesAttribute>()?.Key;
        return new ServiceRequest(parameter.ParameterType, key, parameter.HasDefaultValue);
    }
}
