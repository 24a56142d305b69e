using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Armadillo.Testing.Chaos.Histories;

/// <summary>How the values of a type are compared.</summary>
internal enum ValueShape
{
    /// <summary>Nothing says what makes two of them equal.</summary>
    Reference,

    /// <summary>Its author has written <see cref="object.Equals(object)"/>.</summary>
    Equatable,

    /// <summary>A record, tuple or struct. Its own equality would compare the collections in it by reference.</summary>
    Fields,

    /// <summary>A collection of .NET with an order.</summary>
    Sequence,

    /// <summary>A set or dictionary of .NET.</summary>
    Set,

    /// <summary>A node or element of System.Text.Json.</summary>
    Json,
}

/// <summary>Finds the shape of types by reflection.</summary>
internal static class ValueShapes
{
    private const BindingFlags OwnMembers =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, ValueShape> _shapes = [];
    private static readonly ConcurrentDictionary<Type, FieldInfo[]> _fields = [];
    private static readonly ConcurrentDictionary<Type, bool> _hasOwnText = [];

    public static ValueShape Get(Type type) => type == typeof(string) ? ValueShape.Equatable : _shapes.GetOrAdd(type, Find);

    /// <summary>Returns whether the default comparer is right for everything that a variable of this type can hold.</summary>
    public static bool IsPlain(Type type) => IsPlain(type, []);

    /// <summary>Returns the items of a collection, or the fields of a record.</summary>
    public static IEnumerable<object?> GetParts(object value) => value switch
    {
        _ when Get(value.GetType()) == ValueShape.Fields => GetFields(value.GetType()).Select(field => field.GetValue(value)),
        IEnumerable items => items.Cast<object?>(),
        _ => GetParts(value.GetType().GetMethod(nameof(Memory<>.ToArray))!.Invoke(value, null)!),
    };

    /// <summary>Returns the fields of an object, each under the name of its property if the compiler has generated it.</summary>
    public static IEnumerable<(string Name, object? Value)> GetMembers(object value) =>
        GetFields(value.GetType()).Select(field => (field.Name.TrimStart('<').Split('>')[0], field.GetValue(value)));

    public static bool IsTuple(Type type) => type.IsAssignableTo(typeof(ITuple)) || Is(type, typeof(KeyValuePair<,>));

    /// <summary>Returns whether the author of a type has written its <see cref="object.ToString"/>.</summary>
    public static bool HasOwnText(Type type) => _hasOwnText.GetOrAdd(type, static type =>
    {
        var method = type.GetMethod(nameof(ToString), Type.EmptyTypes)!;
        var isInherited = method.DeclaringType == typeof(object) || method.DeclaringType == typeof(ValueType);
        return !isInherited && !IsGenerated(method) && !IsGenerated(type) && !IsTuple(type);
    });

    private static bool IsPlain(Type type, HashSet<Type> visited) => !visited.Add(type) || (type.IsSealed && Get(type) switch
    {
        ValueShape.Equatable => true,
        ValueShape.Fields => Array.TrueForAll(GetFields(type), field => IsPlain(field.FieldType, visited)),
        _ => false,
    });

    private static ValueShape Find(Type type)
    {
        if (type == typeof(JsonElement) || type.IsAssignableTo(typeof(JsonNode)))
        {
            return ValueShape.Json;
        }

        // The items of other types may not be all of their content: a JSON value of Newtonsoft has none.
        if (type.IsAssignableTo(typeof(IEnumerable)) && GetAncestry(type).Any(IsCollectionOfDotNet))
        {
            var isSet = type.IsAssignableTo(typeof(IDictionary)) || Array.Exists(type.GetInterfaces(), other => Is(other, typeof(ISet<>)));
            return isSet ? ValueShape.Set : ValueShape.Sequence;
        }

        var declaringType = type.GetMethod(nameof(Equals), [typeof(object)])?.DeclaringType;
        var isGenerated = IsGenerated(type) || (type.GetMethod(nameof(Equals), OwnMembers, [type]) is { } equals && IsGenerated(equals));
        return Is(type, typeof(Memory<>)) || Is(type, typeof(ReadOnlyMemory<>)) ? ValueShape.Sequence
            : isGenerated || declaringType == typeof(ValueType) || type.IsAssignableTo(typeof(ITuple)) || Is(type, typeof(Nullable<>))
                ? ValueShape.Fields
            : declaringType is null || declaringType == typeof(object) ? ValueShape.Reference
            : ValueShape.Equatable;
    }

    private static bool IsCollectionOfDotNet(Type type) => type.IsAssignableTo(typeof(IEnumerable))
        && (IsGenerated(type) || type.Namespace is "System" or "System.Linq"
            || type.Namespace?.StartsWith("System.Collections", StringComparison.Ordinal) == true);

    private static bool IsGenerated(MemberInfo member) => member.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);

    private static bool Is(Type type, Type definition) => type.IsGenericType && type.GetGenericTypeDefinition() == definition;

    private static FieldInfo[] GetFields(Type type) =>
        _fields.GetOrAdd(type, static type => [.. GetAncestry(type).SelectMany(ancestor => ancestor.GetFields(OwnMembers))]);

    private static IEnumerable<Type> GetAncestry(Type type) => type.BaseType is { } parent ? GetAncestry(parent).Prepend(type) : [type];
}
