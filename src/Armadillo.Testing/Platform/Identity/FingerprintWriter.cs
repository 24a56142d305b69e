using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Armadillo.Testing.Identity;

/// <summary>Takes a value apart: its fields, public or not, its items, its code and what that code has captured.</summary>
internal sealed class FingerprintWriter
{
    private const int MaxParts = 200_000;
    private const int MaxDepth = 100;
    private const BindingFlags DeclaredFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly List<FingerprintPart> _parts = [];

    /// <summary>The objects that contain the current one, the outermost first.</summary>
    private readonly List<object> _ancestors = [];

    /// <summary>Returns the parts of a value.</summary>
    /// <param name="name">Name of the value in messages.</param>
    /// <param name="value">The value.</param>
    /// <param name="isSpec">Whether the types of collections and the order of keys mean nothing, except in what code has captured.</param>
    public static IReadOnlyList<FingerprintPart> Write(string name, object? value, bool isSpec)
    {
        var writer = new FingerprintWriter();
        try
        {
            writer.Add(name, value, isSpec);
            return writer._parts;
        }
        catch (Exception e) when (e is NotSupportedException or InvalidOperationException or TargetInvocationException)
        {
            // It is too large, or another thread has changed a collection. The new object makes it differ from every other fingerprint.
            return [new FingerprintPart(name, $"an object that cannot be read completely ({e.Message})", new object()) { IsOpaque = true }];
        }
    }

    private static IEnumerable<FieldInfo> FindFields(Type type)
    {
        if (type.IsDefined(typeof(IExcludesFields), inherit: false))
        {
            return [];
        }

        // Closures cache their inner lambdas in fields named <>9__N, from the first call on.
        return type.GetFields(DeclaredFields)
            .Where(field => !field.Name.StartsWith("<>9__", StringComparison.Ordinal))
            .Where(field => !field.IsDefined(typeof(IExcludesFields), inherit: false))
            .OrderBy(field => field.MetadataToken);
    }

    /// <summary>Reflection shows only the first element of these buffers.</summary>
    private static bool IsBuffer(Type type) =>
        type.IsDefined(typeof(InlineArrayAttribute), inherit: false) || type.IsDefined(typeof(UnsafeValueTypeAttribute), inherit: false);

    private static bool IsSet(Type type) =>
        Array.Exists(type.GetInterfaces(), candidate => candidate.IsGenericType && candidate.GetGenericTypeDefinition() == typeof(ISet<>));

    /// <summary>The field of a property is named &lt;Property&gt;k__BackingField.</summary>
    private static string GetDisplayName(FieldInfo field) =>
        field.Name.Split('>')[0].TrimStart('<') is { Length: > 0 } name ? name : "this";

    private void Add(string path, object? value, bool isSpec, object? owner = null)
    {
        if (_parts.Count > MaxParts || _ancestors.Count > MaxDepth)
        {
            throw new NotSupportedException("it is too large");
        }

        if (value is null)
        {
            _parts.Add(new FingerprintPart(path, "null", null));
        }
        else if (value is ByReference reference)
        {
            AddOpaque(path, reference.Target);
        }
        else if (FrameworkTypes.FormatSimpleValue(value) is { } text)
        {
            var kind = value is string ? "string" : FrameworkTypes.GetName(value.GetType());
            _parts.Add(new FingerprintPart(path, $"{kind}\0{text}", value) { Owner = owner });
        }
        else if (_ancestors.FindIndex(ancestor => ReferenceEquals(ancestor, value)) is >= 0 and var depth)
        {
            _parts.Add(new FingerprintPart(path, string.Create(CultureInfo.InvariantCulture, $"ancestor {depth}"), null));
        }
        else
        {
            _ancestors.Add(value);
            AddComposite(path, value, isSpec);
            _ancestors.RemoveAt(_ancestors.Count - 1);
        }
    }

    private void AddComposite(string path, object value, bool isSpec)
    {
        if (value is Delegate code)
        {
            AddCode(path, code);
        }
        else if (FrameworkTypes.IsCollection(value.GetType()))
        {
            AddItems(path, (IEnumerable)value, isSpec);
        }
        else
        {
            AddObject(path, value, isSpec);
        }
    }

    private void AddOpaque(string path, object value) =>
        _parts.Add(new FingerprintPart(path, $"a {value.GetType().Name}", value) { IsOpaque = true });

    private void AddCode(string path, Delegate code)
    {
        var calls = code.GetInvocationList();
        _parts.Add(new FingerprintPart(path, string.Create(CultureInfo.InvariantCulture, $"{calls.Length} calls"), null));
        foreach (var call in calls)
        {
            var method = call.Method;
            if (method is DynamicMethod || method.DeclaringType is null || method.Module.Assembly.IsDynamic)
            {
                // Code that was generated at run time has no name that says what it does.
                AddOpaque(path, call);
                continue;
            }

            var typeArguments = string.Join("; ", method.GetGenericArguments().Select(FrameworkTypes.GetName));
            var text = string.Create(
                CultureInfo.InvariantCulture, $"{FrameworkTypes.GetName(method.DeclaringType)}\0{method.MetadataToken}<{typeArguments}>");
            _parts.Add(new FingerprintPart(path, text, method));
            Add($"{path}()", call.Target, isSpec: false);
        }
    }

    private void AddObject(string path, object value, bool isSpec)
    {
        var type = value.GetType();
        var fields = new List<FieldInfo>();
        var baseType = type;
        for (; baseType is not null; baseType = baseType.BaseType)
        {
            if (!baseType.IsValueType && FrameworkTypes.Contains(baseType) && !FrameworkTypes.IsTransparent(baseType))
            {
                break;
            }

            fields.AddRange(FindFields(baseType));
        }

        var isCollection = baseType is not null && FrameworkTypes.IsCollection(baseType);
        if (value is nint or nuint || (type.IsValueType && IsBuffer(type)) || (!isCollection && FrameworkTypes.HasFields(baseType)))
        {
            AddOpaque(path, value);
            return;
        }

        _parts.Add(new FingerprintPart(path, FrameworkTypes.GetName(type), value));
        foreach (var field in fields)
        {
            Add($"{path}.{GetDisplayName(field)}", field.GetValue(value), isSpec, owner: value);
        }

        if (isCollection)
        {
            AddItems(path, (IEnumerable)value, isSpec);
        }
    }

    private void AddItems(string path, IEnumerable collection, bool isSpec)
    {
        var type = collection.GetType();
        var entries = ReadEntries(collection);
        var kind = collection is IDictionary ? "dictionary" : !type.IsArray && IsSet(type) ? "set" : "list";
        if (isSpec && kind != "list" && entries.TrueForAll(entry => entry.Key is string))
        {
            entries.Sort(static (one, other) => string.CompareOrdinal((string?)one.Key, (string?)other.Key));
        }

        var shape = collection is Array { Rank: > 1 } array
            ? string.Join('x', Enumerable.Range(0, array.Rank).Select(array.GetLength))
            : entries.Count.ToString(CultureInfo.InvariantCulture);
        _parts.Add(new FingerprintPart($"{path}.Count", $"{(isSpec ? kind : FrameworkTypes.GetName(type))} of {shape}", null));
        if (kind != "list")
        {
            Add($"{path}.Comparer", FrameworkTypes.FindComparer(collection), isSpec);
        }

        foreach (var (index, (key, value)) in entries.Index())
        {
            var itemPath = string.Create(CultureInfo.InvariantCulture, $"{path}[{(kind == "dictionary" && key is string ? key : index)}]");
            if (kind == "dictionary")
            {
                AddKey(itemPath, key, isSpec);
            }

            Add(itemPath, kind == "dictionary" ? value : key, isSpec);
        }
    }

    /// <summary>A key of a spec is only a name: a file of the same name on this machine does not belong to the spec.</summary>
    private void AddKey(string path, object? key, bool isSpec)
    {
        if (isSpec && key is string name)
        {
            _parts.Add(new FingerprintPart(path, $"key\0{name}", null));
        }
        else
        {
            Add(path, key, isSpec);
        }
    }

    /// <summary>Returns the entries of a dictionary, or the items of another collection as keys.</summary>
    private static List<(object? Key, object? Value)> ReadEntries(IEnumerable collection)
    {
        var entries = new List<(object? Key, object? Value)>();
        var enumerator = collection is IDictionary dictionary ? dictionary.GetEnumerator() : collection.GetEnumerator();
        while (entries.Count <= MaxParts && enumerator.MoveNext())
        {
            entries.Add(collection is IDictionary && enumerator is IDictionaryEnumerator entry
                ? (entry.Key, entry.Value)
                : (enumerator.Current, null));
        }

        return entries.Count <= MaxParts ? entries : throw new NotSupportedException("it is too large");
    }
}

/// <summary>An attribute that excludes a field, or the fields of a class, from fingerprints.</summary>
internal interface IExcludesFields;
