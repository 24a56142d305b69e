using System.Reflection;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// Knows which injected services the minimal API endpoints of a suite may cast. ASP.NET Core injects services into such an endpoint as it
/// does into the application's own, so neither a registration nor the stack shows that code of the tests gets them.
/// </summary>
internal sealed class EndpointCasts
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private readonly HashSet<Cast> _casts = [];

    /// <param name="types">The types of the assemblies that <see cref="MayHaveEndpoints"/>.</param>
    public EndpointCasts(IEnumerable<Type> types)
    {
        // A handler may reach MapGet through a field or a helper, so every method that becomes a delegate may be one.
        var calls = new CallGraph();
        var handlers = types.SelectMany(type => type.GetMethods(Declared).Concat<MethodBase>(type.GetConstructors(Declared)))
            .SelectMany(IlReader.Read).Select(instruction => instruction.DelegateTarget).OfType<MethodInfo>().Distinct();
        foreach (var handler in handlers)
        {
            var services = IlReader.TryLoad(() => handler.GetParameters().SelectMany(ListServices).ToList()) ?? [];
            if (services.Count > 0)
            {
                // A service that is returned gets serialized, which a proxy does not survive either.
                var targets = calls.ReadWithCallees(handler).SelectMany(instruction => ListTargets(instruction, calls))
                    .Concat(handler.ReturnType.GenericTypeArguments).Append(handler.ReturnType);
                if (calls.Read(handler).Any(AsksForType))
                {
                    targets = targets.Concat(services);
                }

                _casts.UnionWith(targets.SelectMany(target => services.Select(service => new Cast(service, target))));
            }
        }
    }

    /// <summary>Returns whether an assembly can map endpoints. Most test assemblies cannot, and their code is never read.</summary>
    public static bool MayHaveEndpoints(Assembly assembly) =>
        assembly.GetReferencedAssemblies().Any(other => other.Name == "Microsoft.AspNetCore.Routing");

    /// <summary>Returns whether an endpoint gets a service, and may cast it in a way that works for the fake but not for a proxy.</summary>
    public bool NeedsFakeItself(Type service, object fake) => _casts.Any(cast => cast.NeedsFakeItself(service, fake));

    /// <summary>Lists the services that a parameter gets: itself, in a list, or as a member under <c>[AsParameters]</c>.</summary>
    private static IEnumerable<Type> ListServices(ParameterInfo parameter)
    {
        List<Type> types = [parameter.ParameterType];
        if (parameter.CustomAttributes.Any(attribute => attribute.AttributeType.Name == "AsParametersAttribute"))
        {
            types.AddRange(parameter.ParameterType.GetProperties().Select(property => property.PropertyType));
        }

        var elements = types.Where(type => type.Name == typeof(IEnumerable<>).Name).SelectMany(type => type.GenericTypeArguments);
        return types.Concat(elements).Where(type => type.IsInterface || type.IsGenericParameter);
    }

    /// <summary><c>GetType</c> would return the type of the proxy.</summary>
    private static bool AsksForType(IlInstruction instruction) =>
        instruction.Callee is { Name: nameof(GetType) } callee && callee.DeclaringType == typeof(object);

    /// <summary>A generic method of a library may cast too, as <c>Mock.Get</c>, <c>Received</c> and <c>Assert.IsType</c> do.</summary>
    private static Type[] ListTargets(IlInstruction instruction, CallGraph calls)
    {
        if (instruction.CastType is { } type)
        {
            return [type];
        }

        if (instruction.Callee is not { IsGenericMethod: true } callee || calls.IsUserCode(callee))
        {
            return [];
        }

        var resolvesService = callee.DeclaringType?.Namespace == "Microsoft.Extensions.DependencyInjection";
        return resolvesService ? [] : callee.GetGenericArguments();
    }

    /// <param name="Service">The type that the endpoint gets.</param>
    /// <param name="Target">A type to which the endpoint casts something.</param>
    private sealed record Cast(Type Service, Type Target)
    {
        public bool NeedsFakeItself(Type service, object fake)
        {
            // A generic helper with "where TFake : TService" does not show its actual types, so it may cast any fake.
            if (Service.IsGenericParameter)
            {
                return Target.IsGenericParameter && Target.GetGenericParameterConstraints().Contains(Service);
            }

            return Service == service && Target.IsInstanceOfType(fake) && (Target == service || !Target.IsAssignableFrom(service));
        }
    }
}
