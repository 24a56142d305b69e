using System.Collections.Concurrent;
using System.Reflection;

namespace Armadillo.Testing.Adapters;

/// <summary>
/// Finds the fixtures that a test reaches through fields: those of a fixture of the user's own, and static ones of its class. It may use
/// nothing but a connection string that was read from them earlier.
/// </summary>
internal sealed class HeldFixtures
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly ConcurrentDictionary<(Type Type, BindingFlags Kind), FieldInfo[]> _fields = [];

    /// <summary>Returns those that are running and need a reset.</summary>
    public IEnumerable<ITopologyFixture> Find(Type testClass, IEnumerable<object?> arguments) => arguments.OfType<object>()
        .SelectMany(holder => GetFields(holder.GetType(), BindingFlags.Instance).Select(field => field.GetValue(holder)))
        .Concat(GetFields(testClass, BindingFlags.Static).Select(field => field.GetValue(null)))
        .OfType<ITopologyFixture>()
        .Where(fixture => fixture.NeedsTurn);

    private static IEnumerable<FieldInfo> ListFields(Type? type, BindingFlags kind) => type is null ? []
        : type.GetFields(Declared | kind).Where(field => field.FieldType.IsAssignableTo(typeof(ITopologyFixture)))
            .Concat(ListFields(type.BaseType, kind));

    private FieldInfo[] GetFields(Type type, BindingFlags kind) =>
        _fields.GetOrAdd((type, kind), static key => [.. ListFields(key.Type, key.Kind)]);
}
