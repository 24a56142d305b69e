using System.Collections.Concurrent;
using System.Reflection;

namespace Armadillo.Testing.MSTest;

/// <summary>Asks MSTest which class the calling code belongs to.</summary>
internal static class RunningClass
{
    /// <summary>The oldest supported versions of MSTest lack this public property.</summary>
    private static readonly PropertyInfo? _currentContext = typeof(TestContext).GetProperty("Current");
    private static readonly ConcurrentDictionary<string, Type?> _classes = [];

    /// <returns>Null outside of the classes with <see cref="TopologyTestsAttribute"/>, and when MSTest does not say.</returns>
    public static Type? Find()
    {
        // The property of that name throws in [AssemblyInitialize].
        if (_currentContext?.GetValue(null) is not TestContext context
            || !context.Properties.TryGetValue(nameof(TestContext.FullyQualifiedTestClassName), out var value) || value is not string name
            || _classes.GetOrAdd(name, FindByName) is not { } type)
        {
            return null;
        }

        if (type.IsDefined(typeof(TopologyTestsAttribute), inherit: false))
        {
            return type;
        }

        if (context.Properties.ContainsKey(nameof(TestContext.TestName)) && type.Assembly.IsDefined(typeof(AssemblyWideFixtureAttribute)))
        {
            throw new InvalidOperationException(
                $"The assembly-wide fixtures are not reset after the tests of {type.Name}. Replace its [TestClass] with [TopologyTests].");
        }

        return null;
    }

    private static Type? FindByName(string name) =>
        AppDomain.CurrentDomain.GetAssemblies().Select(assembly => assembly.GetType(name)).FirstOrDefault(type => type is not null);
}
