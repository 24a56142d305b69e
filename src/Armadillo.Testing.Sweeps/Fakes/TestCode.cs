using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using Armadillo.Testing.CallSites;
using Armadillo.Testing.Hosts;

namespace Armadillo.Testing.Sweeps;

/// <summary>Who is asking the container for a service.</summary>
internal enum ServiceUser
{
    Test,
    Application,

    /// <summary>A part of the application that outlives its requests, even if a test has caused its creation.</summary>
    Singleton,
}

/// <summary>Tells the code of a suite from that of its application.</summary>
internal sealed class TestCode
{
    /// <summary>The beginnings of the names of assemblies that only tests and their helpers reference.</summary>
    private static readonly string[] _testLibraries =
        ["Armadillo.Testing", "xunit", "nunit", "Microsoft.AspNetCore.Mvc.Testing", "Microsoft.AspNetCore.TestHost"];

    private readonly AssemblyOwners _owners = new();
    private readonly ConcurrentDictionary<Assembly, bool> _areOfTests = [];
    private List<Type>? _parametersOfPipeline;
    private EndpointCasts? _endpointCasts;

    public bool IsOfUser(Assembly assembly) => _owners.Get(assembly) == AssemblyOwner.Application;

    public bool Contains(Assembly assembly) => _areOfTests.GetOrAdd(assembly, _ => IsOfUser(assembly) && assembly.GetReferencedAssemblies()
        .Any(reference => _testLibraries.Any(library => reference.FullName.StartsWith(library, StringComparison.Ordinal))));

    /// <summary>Returns whether the tests declare a type, or a mocking library has generated it.</summary>
    public bool IsFake(Type type) => type.Assembly.IsDynamic || Contains(type.Assembly);

    /// <summary>Returns the classes that a factory for an interface is likely to create.</summary>
    public IEnumerable<Type> ListImplementations(Type service) => AppDomain.CurrentDomain.GetAssemblies().Where(IsOfUser)
        .Append(service.Assembly).SelectMany(ListTypes).Where(type => type.IsClass && type.IsAssignableTo(service));

    /// <summary>Only the stack tells a test that will cast a service from a constructor that gets it during the same call.</summary>
    /// <returns>Who will keep the service, and whether a factory of the tests is passing it on, which may cast it.</returns>
    public (ServiceUser User, bool IsThroughTests) FindUser()
    {
        if (SingletonCreation.Current is { } singleton)
        {
            return (ServiceUser.Singleton, singleton.IsByTests);
        }

        var (isInTests, isThroughTests) = (false, false);
        foreach (var method in new StackTrace().GetFrames().Select(frame => frame.GetMethod()).OfType<MethodBase>())
        {
            var space = method.DeclaringType?.Namespace ?? "";
            if (isInTests && space.StartsWith("Microsoft.Extensions.DependencyInjection", StringComparison.Ordinal))
            {
                (isInTests, isThroughTests) = (false, true);
            }

            // The container creates the other singletons in that method, such as open generic ones.
            if (method.Name == "VisitRootCache")
            {
                return (ServiceUser.Singleton, isThroughTests);
            }

            if (space.StartsWith("Microsoft.AspNetCore.", StringComparison.Ordinal))
            {
                return (isInTests ? ServiceUser.Test : ServiceUser.Application, isThroughTests);
            }

            isInTests |= method.DeclaringType is { } type && Contains(type.Assembly);
        }

        return (isInTests || ApplicationThreads.Current is null ? ServiceUser.Test : ServiceUser.Application, isThroughTests);
    }

    /// <inheritdoc cref="EndpointCasts.NeedsFakeItself"/>
    public bool IsCastByEndpoint(Type service, object fake)
    {
        _endpointCasts ??= new EndpointCasts(
            AppDomain.CurrentDomain.GetAssemblies().Where(Contains).Where(EndpointCasts.MayHaveEndpoints).SelectMany(ListTypes));
        return _endpointCasts.NeedsFakeItself(service, fake);
    }

    /// <summary>Returns the types that the middleware, controllers, hubs, pages and filters of the tests get.</summary>
    public IEnumerable<Type> ListParametersOfPipeline() => _parametersOfPipeline ??=
    [
        .. from type in AppDomain.CurrentDomain.GetAssemblies().Where(Contains).SelectMany(ListTypes)
           where IsInPipeline(type)
           from parameter in type.GetConstructors().Concat<MethodBase>(type.GetMethods()).SelectMany(member => member.GetParameters())
           select parameter.ParameterType,
    ];

    private static bool IsInPipeline(Type type)
    {
        for (var parent = type.BaseType; parent is not null; parent = parent.BaseType)
        {
            if (parent.FullName is "Microsoft.AspNetCore.Mvc.ControllerBase" or "Microsoft.AspNetCore.Mvc.RazorPages.PageModel"
                or "Microsoft.AspNetCore.SignalR.Hub")
            {
                return true;
            }
        }

        var isMiddleware = !type.IsAssignableTo(typeof(Delegate)) && type.GetMethods().Any(method =>
            method.Name is "Invoke" or "InvokeAsync" && method.GetParameters() is [{ ParameterType.Name: "HttpContext" }, ..]);
        return isMiddleware || type.GetInterfaces().Any(filter => filter.FullName
            is "Microsoft.AspNetCore.Mvc.Filters.IFilterMetadata" or "Microsoft.AspNetCore.Http.IEndpointFilter");
    }

    private static IEnumerable<Type> ListTypes(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException e)
        {
            return e.Types.OfType<Type>();
        }
    }
}
