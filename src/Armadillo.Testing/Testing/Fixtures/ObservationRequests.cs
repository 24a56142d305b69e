using System.Reflection;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Runs;

namespace Armadillo.Testing.Fixtures;

/// <summary>
/// Reads from attributes and constructors whether the connections of a fixture need links. Its servers start before their first
/// test, so every class that declares the type of the fixture counts, and so does one that declares no fixture.
/// </summary>
internal sealed class ObservationRequests(Type fixtureType, AssemblyRun? run)
{
    private static readonly ConditionalWeakTable<Assembly, Type[]> _classes = [];

    private readonly List<Assembly> _assemblies =
        run is null ? [.. AssemblyAttributeCheck.FindTestAssemblies()] : [run.TestAssembly ?? fixtureType.Assembly];

    /// <summary>Whether the fixture, one of its test classes or their assembly has the attribute.</summary>
    public bool HasAttribute => IsMarked(fixtureType) || _assemblies.Exists(IsMarked) || Any(type => IsMarked(type) && MayUseFixture(type));

    /// <summary>Returns whether a constructor has a parameter.</summary>
    /// <param name="parameterType">The type of the parameter.</param>
    /// <param name="mayShareWith">Returns whether the classes of another fixture count too.</param>
    /// <param name="findOnlyClass">Returns the one class that counts, if the fixture can have servers of its own; otherwise null.</param>
    public bool AsksFor(Type parameterType, Predicate<Type> mayShareWith, Func<Type?> findOnlyClass)
    {
        // The comparison with other fixtures costs more, so it comes last.
        if (!Any(Asks))
        {
            return false;
        }

        if (findOnlyClass() is { } onlyClass)
        {
            return Asks(onlyClass);
        }

        return Any(type => Asks(type) && MayUseFixture(type)) || Any(type => Asks(type) && ListAll(type).Exists(mayShareWith));

        bool Asks(Type testClass) => ListParameterTypes(testClass).Contains(parameterType);

        static List<Type> ListAll(Type testClass) => [.. ListFixtures(testClass), .. AssemblyWideFixtures.ListTypes(testClass.Assembly)];
    }

    private static bool IsMarked(ICustomAttributeProvider place) => place.IsDefined(typeof(ObserveConnectionsAttribute), inherit: true);

    private static IEnumerable<Type> ListParameterTypes(Type type) =>
        TestClasses.GetConstructorParameters(type).Select(parameter => parameter.ParameterType);

    private static List<Type> ListFixtures(Type testClass) =>
    [
        .. ListParameterTypes(testClass).Concat(TestClasses.GetDeclaredFixtures(testClass))
            .Where(type => type.IsAssignableTo(typeof(ITopologyFixture)) && !type.ContainsGenericParameters),
    ];

    private static Type[] ListClasses(Assembly assembly) =>
    [
        .. AssemblyAttributeCheck.GetLoadableTypes(assembly)
            .Where(type => type is { IsClass: true, IsAbstract: false, IsNestedPrivate: false } && !TestClasses.IsFixture(type)),
    ];

    private bool Any(Func<Type, bool> matches) => _assemblies.SelectMany(assembly => _classes.GetValue(assembly, ListClasses)).Any(type =>
    {
        try
        {
            return matches(type);
        }
        catch (Exception e) when (e is TypeLoadException or IOException or BadImageFormatException)
        {
            // A class with a missing reference has no tests that could run.
            return false;
        }
    });

    private bool MayUseFixture(Type testClass)
    {
        var declared = ListFixtures(testClass);
        return declared.Count == 0
            || declared.Exists(type => type.IsAbstract ? type.IsAssignableFrom(fixtureType) : type == fixtureType)
            || AssemblyWideFixtures.ListTypes(testClass.Assembly).Contains(fixtureType);
    }
}
