using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Inference;

/// <summary>
/// Finds the fixtures that a test can reach through fields: instance and static ones of the user's objects, and the collections in them.
/// Such a test may use nothing but a connection string that was read earlier, so its first use would not show.
/// </summary>
internal sealed class FixtureSearch
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Limits the work for each test. A fixture beyond it is tied to the test by its first use.</summary>
    private const int MaxObjects = 2000;

    private static readonly string? _libraryName = typeof(FixtureSearch).Assembly.GetName().Name;

    private readonly ConcurrentDictionary<Assembly, bool> _userAssemblies = [];
    private readonly ConcurrentDictionary<Type, bool> _holderTypes = [];
    private readonly ConcurrentDictionary<(Type Type, BindingFlags Kind), FieldInfo[]> _fields = [];

    /// <summary>Returns the arguments that are objects of the user, and not fixtures or services of a framework.</summary>
    public List<object> FindHolders(IEnumerable<object?> arguments) =>
        [.. arguments.OfType<object>().Where(argument => argument is not ITopologyFixture && IsUserType(argument.GetType()))];

    /// <summary>Returns everything that the objects and the static fields of a class lead to, and that is or may hold a fixture.</summary>
    /// <param name="objects">The objects. The fields of fixtures among them are searched too.</param>
    /// <param name="testClass">The class; null for none.</param>
    public List<object> FindReachable(IEnumerable<object?> objects, Type? testClass)
    {
        var seen = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var found = new List<object>();
        Add(objects);
        if (testClass is not null)
        {
            Add(ReadFields(testClass, BindingFlags.Static, holder: null));
        }

        for (var index = 0; index < found.Count; index++)
        {
            Add(ReadContent(found[index]));
        }

        return found;

        void Add(IEnumerable<object?> values)
        {
            foreach (var value in values.Take(MaxObjects))
            {
                if (value is not null && found.Count < MaxObjects && MayHoldFixture(value.GetType()) && seen.Add(value))
                {
                    found.Add(value);
                }
            }
        }
    }

    public bool MayHoldFixture(Type type) => _holderTypes.GetOrAdd(type, key => MayHoldFixture(key, []));

    private static bool IsContainer(Type type) => type.IsArray || (type.IsGenericType && type.Namespace is { } name
        && (name == "System" || name.StartsWith("System.", StringComparison.Ordinal)) && !type.IsAssignableTo(typeof(Delegate)));

    private static List<object?> ReadContainer(object container)
    {
        try
        {
            return container switch
            {
                IDictionary dictionary => [.. dictionary.Values.Cast<object?>().Take(MaxObjects)],
                ICollection or IStructuralEquatable when container is IEnumerable items => [.. items.Cast<object?>().Take(MaxObjects)],
                ITuple tuple => [.. Enumerable.Range(0, tuple.Length).Select(index => tuple[index])],
                Task { IsCompletedSuccessfully: true } => [ReadProperty(container, nameof(Task<>.Result))],
                IEnumerable items when container.GetType().GetProperty(nameof(ICollection.Count)) is not null =>
                    [.. items.Cast<object?>().Take(MaxObjects)],
                _ when ReadProperty(container, nameof(Lazy<>.IsValueCreated)) is true => [ReadProperty(container, nameof(Lazy<>.Value))],
                _ => [],
            };
        }
        catch (InvalidOperationException)
        {
            // Another test has changed the collection meanwhile.
            return [];
        }
    }

    private static object? ReadProperty(object holder, string name) => holder.GetType().GetProperty(name)?.GetValue(holder);

    private List<object?> ReadContent(object holder)
    {
        var type = holder.GetType();
        if (IsContainer(type))
        {
            return ReadContainer(holder);
        }

        return [.. ReadFields(type, BindingFlags.Instance, holder), .. ReadFields(type, BindingFlags.Static, holder: null)];
    }

    private IEnumerable<object?> ReadFields(Type type, BindingFlags kind, object? holder) => _fields
        .GetOrAdd((type, kind), key => [.. ListFields(key.Type, key.Kind).Where(MayLeadToFixture)])
        .Select(field => field.GetValue(holder));

    /// <summary>Reading a static field runs the initializer of its class, so only one whose type promises a fixture is read.</summary>
    private bool MayLeadToFixture(FieldInfo field) =>
        MayHoldFixture(field.FieldType) || (!field.IsStatic && (field.FieldType.IsInterface || field.FieldType == typeof(object)));

    private IEnumerable<FieldInfo> ListFields(Type type, BindingFlags kind)
    {
        for (var current = type; current is not null; current = current.BaseType)
        {
            if (IsUserType(current))
            {
                foreach (var field in current.GetFields(Declared | kind))
                {
                    yield return field;
                }
            }
        }
    }

    private bool MayHoldFixture(Type type, HashSet<Type> visited)
    {
        if (type.IsAssignableTo(typeof(ITopologyFixture)))
        {
            return true;
        }

        if (!visited.Add(type))
        {
            return false;
        }

        if (IsContainer(type))
        {
            var elementTypes = type.IsArray ? [type.GetElementType()!] : type.GenericTypeArguments;
            return Array.Exists(elementTypes, element => IsDisposableOrObject(element) || MayHoldFixture(element, visited));
        }

        return ListFields(type, BindingFlags.Instance | BindingFlags.Static)
            .Any(field => (!field.IsStatic && IsDisposableOrObject(field.FieldType)) || MayHoldFixture(field.FieldType, visited));

        static bool IsDisposableOrObject(Type type) =>
            type == typeof(object) || type == typeof(IAsyncDisposable) || type == typeof(IDisposable);
    }

    /// <summary>Only code that refers to this library can name a fixture.</summary>
    private bool IsUserType(Type type) => _userAssemblies.GetOrAdd(type.Assembly, static assembly =>
        Array.Exists(assembly.GetReferencedAssemblies(), reference => reference.Name == _libraryName));
}
