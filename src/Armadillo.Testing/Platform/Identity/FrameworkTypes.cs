using System.Collections;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Identity;

/// <summary>
/// What is known about the classes of .NET. Their fields are no description: they hold caches and handles of the operating system.
/// </summary>
internal static class FrameworkTypes
{
    /// <summary>A longer string or byte array is represented by its hash.</summary>
    private const int MaxCopiedLength = 64 * 1024;

    /// <summary>Enumerating one of these shows all of its content and runs no other code.</summary>
    private static readonly string[] _collectionNamespaces =
    [
        "System.Collections.Generic", "System.Collections.Immutable", "System.Collections.ObjectModel", "System.Collections.Concurrent",
        "System.Collections.Frozen",
    ];

    /// <summary>Returns whether a type belongs to the base class library.</summary>
    public static bool Contains(Type type) =>
        type.Assembly == typeof(object).Assembly || type.Assembly.FullName!.StartsWith("System.", StringComparison.Ordinal);

    /// <summary>Returns whether the items of a type are all that it contains, besides its comparer.</summary>
    public static bool IsCollection(Type type) => type.IsArray
        || (type.IsAssignableTo(typeof(IEnumerable)) && Contains(type) && _collectionNamespaces.Contains(type.Namespace)
            && !type.IsAssignableTo(typeof(IEnumerator)))
        || IsCollectionExpression(type);

    /// <summary>Returns whether the fields of a class of .NET are all that it contains.</summary>
    public static bool IsTransparent(Type type) => type.IsAssignableTo(typeof(ITuple)) || type.IsAssignableTo(typeof(IStrongBox));

    /// <summary>Returns the content of a value without loss and in no culture's format; null when it is not such a simple value.</summary>
    public static string? FormatSimpleValue(object value) => value switch
    {
        string { Length: > MaxCopiedLength } text => Hash(MemoryMarshal.AsBytes(text.AsSpan())),
        string text => text,
        nint or nuint => null,
        Enum number => number.ToString("D"),
        _ when value.GetType().IsPrimitive => Convert.ToString(value, CultureInfo.InvariantCulture),
        byte[] { Length: > MaxCopiedLength } bytes => Hash(bytes),
        byte[] bytes => Convert.ToBase64String(bytes),
        Type type => GetName(type),
        _ => FormatKnownClass(value),
    };

    /// <summary>Returns a name that includes the assembly and all type arguments.</summary>
    public static string GetName(Type type) => type.AssemblyQualifiedName ?? $"{type}, {type.Assembly.FullName}";

    /// <summary>Returns what decides which keys of a collection are equal; null when that is the default.</summary>
    public static object? FindComparer(object collection)
    {
        var properties = collection.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance);
        var comparer = Array.Find(properties, property => property.Name is "Comparer" or "KeyComparer")?.GetValue(collection);
        if (comparer is IEqualityComparer<string?> strings && StringComparer.IsWellKnownOrdinalComparer(strings, out var ignoresCase))
        {
            return ignoresCase ? StringComparison.OrdinalIgnoreCase : null;
        }

        return comparer?.GetType() is { Namespace: "System.Collections.Generic" } type && !HasFields(type) ? null : comparer;
    }

    /// <summary>Returns whether a type or one of its base classes has instance fields.</summary>
    public static bool HasFields(Type? type) => type is not null
        && (type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic).Length > 0 || HasFields(type.BaseType));

    private static string Hash(ReadOnlySpan<byte> content) => $"\0SHA-256\0{Convert.ToHexString(SHA256.HashData(content))}";

    /// <summary>The compiler emits such a type into each assembly that writes <c>[a, b]</c> for an interface.</summary>
    private static bool IsCollectionExpression(Type type) => type.Name.StartsWith("<>z__ReadOnly", StringComparison.Ordinal);

    /// <summary>A method of its own, so that the assemblies of these types are loaded only for a value that needs them.</summary>
    private static string? FormatKnownClass(object value) => value switch
    {
        Regex regex => string.Create(CultureInfo.InvariantCulture, $"{(int)regex.Options} {regex.MatchTimeout.Ticks} {regex}"),
        _ when !Contains(value.GetType()) => null,
        Uri address => address.OriginalString,
        Assembly assembly => assembly.FullName,
        FileSystemInfo file => file.FullName,
        CultureInfo { IsReadOnly: true } culture => culture.Name,
        Version or StringBuilder or IPAddress or IPEndPoint or DnsEndPoint or AuthenticationHeaderValue => value.ToString(),
        _ => null,
    };
}
