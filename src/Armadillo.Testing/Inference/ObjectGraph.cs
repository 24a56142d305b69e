using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Armadillo.Testing.Identity;

namespace Armadillo.Testing.Inference;

/// <summary>The objects that some values lead to, and what each of them held when the graph was read.</summary>
internal sealed class ObjectGraph
{
    private const int MaxObjects = 200_000;

    private readonly Dictionary<object, object?[]> _contents = new(ReferenceEqualityComparer.Instance);

    public IEnumerable<object> Objects => _contents.Keys;

    /// <summary>Returns null if the graph is too large, or if another thread changes it meanwhile.</summary>
    /// <param name="values">The values.</param>
    /// <param name="owner">An object that is left out.</param>
    public static ObjectGraph? TryRead(IEnumerable<object?> values, object owner)
    {
        var graph = new ObjectGraph();
        var pending = new Stack<object?>(values);
        try
        {
            while (pending.TryPop(out var value) && graph._contents.Count < MaxObjects)
            {
                if (value is not null && value != owner && !graph._contents.ContainsKey(value) && ReadContent(value) is { } content)
                {
                    graph._contents[value] = content;
                    Array.ForEach(content, pending.Push);
                }
            }
        }
        catch (Exception e) when (e is NotSupportedException or InvalidOperationException)
        {
            return null;
        }

        return graph._contents.Count < MaxObjects ? graph : null;
    }

    /// <summary>Returns whether a value is one that no code can change, and that has no parts.</summary>
    public static bool IsConstant(object? value) => value is not (nint or nuint)
        && (value is null or string or Enum or Type or Assembly or Uri or Version or Regex or TimeZoneInfo
            or CultureInfo { IsReadOnly: true } || value.GetType().IsPrimitive);

    /// <summary>Returns the fields of an object, followed by its items; null for a constant or an object of unknown content.</summary>
    /// <remarks>The content of a byte array, or of a simple value that can change, such as a <c>StringBuilder</c>, is one text.</remarks>
    public static object?[]? ReadContent(object value)
    {
        if (value is Delegate code)
        {
            return Array.ConvertAll(code.GetInvocationList(), call => call.Target);
        }

        // Reflection shows only the first element of an inline array.
        if (IsConstant(value) || value is nint or nuint || (value is ValueType && IsBuffer(value.GetType())))
        {
            return null;
        }

        if ((value is byte[] bytes ? Convert.ToBase64String(bytes) : FrameworkTypes.FormatSimpleValue(value)) is { } text)
        {
            return [text];
        }

        var baseType = FindFrameworkBase(value.GetType());
        if (baseType is null)
        {
            return null;
        }

        var fields = ListFields(value.GetType()).Select(field => field.GetValue(value));
        if (FrameworkTypes.IsCollection(baseType))
        {
            return [.. fields, .. ReadItems((IEnumerable)value)];
        }

        return FrameworkTypes.HasFields(baseType) ? null : [.. fields];
    }

    /// <summary>Returns the fields that a fingerprint reads too.</summary>
    public static IEnumerable<FieldInfo> ListFields(Type type) =>
        FieldCopier.FindFields(type).Where(field => !IsFrameworkClass(field.DeclaringType!));

    /// <summary>Returns whether two entries of a content are the same object, or equal values.</summary>
    public static bool AreSame(object? one, object? other) => one == other || (one is ValueType or string && one.Equals(other));

    /// <summary>Returns null for a value that is no part of the graph.</summary>
    public object?[]? Find(object? value) => value is null ? null : _contents.GetValueOrDefault(value);

    /// <summary>Returns some objects, and all that lead to them.</summary>
    public HashSet<object> FindHolders(IEnumerable<object> objects)
    {
        var holders = _contents.SelectMany(entry => entry.Value.OfType<object>(), (entry, part) => (Holder: entry.Key, Part: part))
            .ToLookup(link => link.Part, link => link.Holder, (IEqualityComparer<object>)ReferenceEqualityComparer.Instance);
        var found = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var pending = new Stack<object>(objects);
        while (pending.TryPop(out var next))
        {
            if (found.Add(next))
            {
                holders[next].ToList().ForEach(pending.Push);
            }
        }

        return found;
    }

    private static bool IsBuffer(Type type) =>
        type.IsDefined(typeof(InlineArrayAttribute), inherit: false) || type.IsDefined(typeof(UnsafeValueTypeAttribute), inherit: false);

    private static bool IsFrameworkClass(Type type) =>
        type.IsArray || (!type.IsValueType && FrameworkTypes.Contains(type) && !FrameworkTypes.IsTransparent(type));

    /// <summary>Returns null for an object of this library, which leads to the whole run.</summary>
    private static Type? FindFrameworkBase(Type type)
    {
        if (IsFrameworkClass(type))
        {
            return type;
        }

        return type.Assembly == typeof(ObjectGraph).Assembly ? null : FindFrameworkBase(type.BaseType!);
    }

    /// <summary>The keys of a dictionary alternate with their values.</summary>
    private static IEnumerable<object?> ReadItems(IEnumerable collection) => collection is IDictionary entries
        ? entries.Keys.Cast<object>().SelectMany(key => new[] { key, entries[key] })
        : collection.Cast<object?>();
}
