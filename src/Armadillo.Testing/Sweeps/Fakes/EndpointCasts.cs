using System.Reflection;
using Armadillo.Testing.RunOnce;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// Finds the types to which the minimal API endpoints of a suite cast. ASP.NET Core injects services into such an endpoint as it does into
/// the application's own, so neither a registration nor the stack shows that code of the tests gets them.
/// </summary>
internal static class EndpointCasts
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>The assembly of <c>MapGet</c>, <c>MapPost</c> and the like.</summary>
    private const string Routing = "Microsoft.AspNetCore.Routing";

    /// <summary>Returns whether an assembly can map endpoints. Most test assemblies cannot, and their code is never read.</summary>
    public static bool MayHaveEndpoints(Assembly assembly) => assembly.GetReferencedAssemblies().Any(other => other.Name == Routing);

    /// <summary>Returns the types that a parameter of an endpoint may be cast to, each with the type of that parameter.</summary>
    /// <param name="types">The types whose methods may map endpoints.</param>
    public static IEnumerable<(Type Service, Type Target)> Find(IEnumerable<Type> types)
    {
        var calls = new CallGraph();
        var handlers = types.SelectMany(type => type.GetMethods(Declared).Concat<MethodBase>(type.GetConstructors(Declared)))
            .Select(IlReader.Read).Where(body => body.Any(MapsEndpoint))
            .SelectMany(body => body.Select(instruction => instruction.DelegateTarget)).OfType<MethodBase>().Distinct();
        return from handler in handlers
               from service in IlReader.TryLoad(handler.GetParameters)?.Select(parameter => parameter.ParameterType) ?? []
               where service.IsInterface
               from target in calls.ReadWithCallees(handler).SelectMany(instruction => ListTargets(instruction, calls))
               select (service, target);
    }

    private static bool MapsEndpoint(IlInstruction instruction) => instruction.Callee is { } callee
        && callee.Module.Assembly.GetName().Name == Routing && callee.Name.StartsWith("Map", StringComparison.Ordinal);

    /// <summary>A generic method of a library may cast too, as <c>Mock.Get</c>, <c>Received</c> and <c>Assert.IsType</c> do.</summary>
    private static Type[] ListTargets(IlInstruction instruction, CallGraph calls)
    {
        if (instruction.CastType is { } type)
        {
            return [type];
        }

        return instruction.Callee is { IsGenericMethod: true } callee && !calls.IsUserCode(callee) ? callee.GetGenericArguments() : [];
    }
}
