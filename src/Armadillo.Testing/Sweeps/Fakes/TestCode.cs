using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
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

    public bool IsOfUser(Assembly assembly) => _owners.Get(assembly) == AssemblyOwner.Application;

    public bool Contains(Assembly assembly) => _areOfTests.GetOrAdd(assembly, _ => IsOfUser(assembly) && assembly.GetReferencedAssemblies()
        .Any(reference => _testLibraries.Any(library => reference.FullName.StartsWith(library, StringComparison.Ordinal))));

    /// <summary>Returns whether the tests declare a type, or a mocking library has generated it.</summary>
    public bool IsFake(Type type) => type.Assembly.IsDynamic || Contains(type.Assembly);

    /// <summary>Returns the classes that a factory for an interface is likely to create.</summary>
    public IEnumerable<Type> ListImplementations(Type service) => AppDomain.CurrentDomain.GetAssemblies().Where(IsOfUser)
        .Append(service.Assembly).SelectMany(ListTypes).Where(type => type.IsClass && type.IsAssignableTo(service));

    /// <summary>Only the stack tells a test that will cast a service from a constructor that gets it during the same call.</summary>
    public ServiceUser FindUser()
    {
        foreach (var method in new StackTrace().GetFrames().Select(frame => frame.GetMethod()).OfType<MethodBase>())
        {
            // The container creates each singleton in that method, also when it has compiled the rest of a resolution.
            if (method.Name == "VisitRootCache")
            {
                return ServiceUser.Singleton;
            }

            if (method.DeclaringType is { } type && Contains(type.Assembly))
            {
                return ServiceUser.Test;
            }

            if (method.DeclaringType?.Namespace?.StartsWith("Microsoft.AspNetCore.", StringComparison.Ordinal) == true)
            {
                return ServiceUser.Application;
            }
        }

        return ApplicationThreads.Current is null ? ServiceUser.Test : ServiceUser.Application;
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
