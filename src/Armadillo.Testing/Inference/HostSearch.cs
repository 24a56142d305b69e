using System.Collections;
using System.Reflection;
using Armadillo.Testing.Hosts;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.Inference;

/// <summary>
/// Finds out whether an application is stored where later tests reach it, and so is shared instead of just not disposed. It follows
/// fields but no collections, in which factories and fixtures list what they must dispose.
/// </summary>
/// <param name="testClass">The class of the test, whose static fields are searched.</param>
/// <param name="arguments">What the test framework passes to the class, such as its class and collection fixtures.</param>
internal sealed class HostSearch(Type testClass, IReadOnlyList<object?> arguments) : ISharedApplications
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
    private const int MaxObjects = 10_000;

    public bool FindsFromClass(ApplicationHost host)
    {
        var types = arguments.OfType<object>().Select(argument => argument.GetType()).Prepend(testClass);
        return Finds(host, arguments) || Finds(host, types.SelectMany(ListOwnTypes).SelectMany(ReadStaticFields));
    }

    /// <summary>Reads only the classes whose fields promise a fixture or an application.</summary>
    public bool FindsInAssembly(ApplicationHost host) =>
        FindsFromClass(host) || Finds(host, ListAssemblyTypes().Where(HasPromisingField).SelectMany(ReadStaticFields));

    /// <summary>Returns whether a static field leads to a host, so that any class can use it.</summary>
    public bool FindsInStaticFields(ApplicationHost host) => new HostSearch(testClass, []).FindsInAssembly(host);

    /// <summary>Returns whether other classes can reach a host. The arguments must be those that other classes get, too.</summary>
    public bool FindsOutsideOfClass(ApplicationHost host)
    {
        var ofArguments = arguments.OfType<object>().SelectMany(argument => ListOwnTypes(argument.GetType()));
        var types = ofArguments.Concat(ListOwnTypes(testClass)).Concat(ListAssemblyTypes().Where(HasPromisingField));
        return Finds(host, arguments) || Finds(host, types.Where(type => type != testClass).SelectMany(ReadStaticFields));
    }

    private static bool Finds(ApplicationHost host, IEnumerable<object?> roots)
    {
        var seen = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var pending = new Queue<object?>(roots);
        while (seen.Count < MaxObjects && pending.TryDequeue(out var value))
        {
            if (value is null or IEnumerable or Delegate or MemberInfo or Pointer or ExecutionContext || !seen.Add(value))
            {
                continue;
            }

            if (((value as IHost)?.Services ?? value as IServiceProvider) is { } services && host.Owns(services))
            {
                return true;
            }

            if (value is not IServiceProvider && !value.GetType().IsPrimitive)
            {
                foreach (var field in ListOwnTypes(value.GetType()).SelectMany(type => type.GetFields(Declared | BindingFlags.Instance)))
                {
                    pending.Enqueue(field.GetValue(value));
                }
            }
        }

        return false;
    }

    /// <summary>Returns a type and its base types, without those of this library, which knows every host.</summary>
    private static IEnumerable<Type> ListOwnTypes(Type type)
    {
        for (var current = type; current is not null && current.Assembly != typeof(HostSearch).Assembly; current = current.BaseType)
        {
            yield return current;
        }
    }

    private static IEnumerable<object?> ReadStaticFields(Type type) =>
        type.GetFields(Declared | BindingFlags.Static).Select(StaticFields.Peek);

    private static bool HasPromisingField(Type type) =>
        !type.ContainsGenericParameters && type.GetFields(Declared | BindingFlags.Static).Any(field => IsPromising(field.FieldType));

    private static bool IsPromising(Type? type)
    {
        if (type is null || type.IsAssignableTo(typeof(Delegate)))
        {
            return false;
        }

        return type == typeof(IHost) || type.Name is "WebApplicationFactory`1" or "TopologyFixture`1"
            || (type.Namespace?.StartsWith("System", StringComparison.Ordinal) is true && type.GenericTypeArguments.Any(IsPromising))
            || IsPromising(type.BaseType);
    }

    private IEnumerable<Type> ListAssemblyTypes()
    {
        try
        {
            return testClass.Assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException e)
        {
            return e.Types.OfType<Type>();
        }
    }
}
