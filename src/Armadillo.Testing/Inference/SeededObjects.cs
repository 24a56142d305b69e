using System.Collections;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Identity;

namespace Armadillo.Testing.Inference;

/// <summary>
/// Repeats in the objects of an equal fixture what <c>OnStartedAsync</c> has changed in plain objects, such as the key of an entity. Each
/// fixture keeps its own objects, because an entity looks just like a fake that counts its calls. For the same reason, it gets a
/// clone of each new object that refers to them.
/// </summary>
internal sealed class SeededObjects
{
    private readonly ObjectGraph _before;
    private readonly ObjectGraph _after;
    private readonly HashSet<object> _changed = new(ReferenceEqualityComparer.Instance);

    /// <summary>The changed objects, and those that lead to them. No two fixtures may have the same.</summary>
    private readonly HashSet<object> _affected;

    /// <summary>The objects that can change or have a part of unknown content, and those that lead to them.</summary>
    private readonly HashSet<object> _mutable;

    public SeededObjects(ObjectGraph before, ObjectGraph after)
    {
        _before = before;
        _after = after;
        _changed.UnionWith(after.Objects.Where(item => before.Find(item) is { } old && !HaveSameContent(old, after.Find(item)!)));
        _affected = after.FindHolders(_changed);
        _mutable = after.FindHolders(after.Objects.Where(item => CanChange(item) || HasUnknownPart(item)).Concat(_changed));
    }

    /// <summary>Whether every changed object can be written, and every new object that leads to one can be created again.</summary>
    public bool CanBeRepeated =>
        _affected.All(item => _before.Find(item) is null ? CanCreate(item) : CanRepeatChange(item)) && !MayHaveStaticObject();

    /// <summary>Returns whether each value has changed, or leads to a changed field. In a fake, usually only an inner list grows.</summary>
    public bool AreSeeded(IEnumerable<object?> values)
    {
        var holders = _after.FindHolders(_changed.Where(item => item is not IEnumerable));
        return values.All(value => value is not null && (_changed.Contains(value) || holders.Contains(value)));
    }

    /// <summary>Returns whether a value is known to be immutable with all of its parts.</summary>
    public bool CanShare(object? value) => _after.Find(value) is null ? ObjectGraph.IsConstant(value) : !_mutable.Contains(value!);

    /// <summary>Repeats the changes.</summary>
    /// <param name="fields">What each field of the first fixture held before the preparation, and what it holds in the other.</param>
    /// <param name="values">The values whose counterparts the caller needs.</param>
    /// <returns>Returns the other fixture's counterpart of a value. Null if an object has none, so that nothing was changed.</returns>
    public Func<object?, object?>? TryRepeat(IEnumerable<(object? First, object? Own)> fields, IEnumerable<object?> values)
    {
        var repetition = new Repetition(this);
        foreach (var (first, own) in fields)
        {
            repetition.Pair(first, own, hasSamePlace: true);
        }

        return repetition.TryWrite(values) ? repetition.FindCounterpart : null;
    }

    /// <summary>
    /// A clone of an object from a static field would lose its connection to the original. Only a way back to the fixture's own objects
    /// shows that the preparation has created an object. Bytes, as of a row version, count as a value.
    /// </summary>
    private bool MayHaveStaticObject()
    {
        var own = _after.FindHolders(_mutable.Where(item => _before.Find(item) is not null));
        return _after.Objects.Any(item => item is not byte[] && !own.Contains(item) && CanChange(item));
    }

    private static bool HaveSameContent(object?[] one, object?[] other) =>
        one.Length == other.Length && one.Zip(other).All(pair => ObjectGraph.AreSame(pair.First, pair.Second));

    /// <summary>Returns whether an object has state of its own. That of a bare <see cref="object"/> is its lock.</summary>
    private static bool CanChange(object item) => item switch
    {
        IDisposable or IAsyncDisposable or Delegate => true,
        ValueType => false,
        Array array => array.Length > 0,
        IEnumerable => !IsImmutableCollection(item.GetType()),
        _ => item.GetType() == typeof(object) || FrameworkTypes.FormatSimpleValue(item) is not null
            || ObjectGraph.ListFields(item.GetType()).Any(field => !field.IsInitOnly),
    };

    /// <summary>A builder is a nested type, and the types that the compiler emits for <c>[a, b]</c> have no namespace.</summary>
    private static bool IsImmutableCollection(Type type) => FrameworkTypes.IsCollection(type)
        && type is { IsNested: false, Namespace: null or "System.Collections.Immutable" or "System.Collections.Frozen" };

    private static bool CanCreate(object item) => CanWrite(item) && item is not (IDisposable or IAsyncDisposable)
        && (item is not IEnumerable or Array or ValueType || CanCreateCollection(item));

    /// <summary>A <c>Collection&lt;T&gt;</c> may wrap another list or have event handlers, which its items do not show.</summary>
    private static bool CanCreateCollection(object item) => item.GetType().GetConstructor(Type.EmptyTypes) is not null
        && item.GetType().Namespace != "System.Collections.ObjectModel" && FrameworkTypes.FindComparer(item) is null;

    private static bool CanWrite(object item) => item switch
    {
        ValueType => true,
        Array array => array.GetType().IsSZArray,
        IEnumerable when !FrameworkTypes.IsCollection(item.GetType()) => false,
        IDictionary dictionary => !dictionary.IsReadOnly,
        IList list => !list.IsReadOnly,
        IEnumerable => IsHashSet(item),
        _ => item is not Delegate && FrameworkTypes.FormatSimpleValue(item) is null,
    };

    private static bool IsHashSet(object item) => item.GetType() is { IsGenericType: true } type
        && type.GetGenericTypeDefinition() == typeof(HashSet<>);

    private static object Create(object item) => item switch
    {
        Array array => array.Clone(),
        IEnumerable and not ValueType => Activator.CreateInstance(item.GetType())!,
        _ => RuntimeHelpers.GetUninitializedObject(item.GetType()),
    };

    private static void Write(object target, object?[] content)
    {
        switch (target)
        {
            case byte[] bytes:
                Convert.FromBase64String((string)content[0]!).AsSpan().CopyTo(bytes);
                break;
            case Array array:
                content.Index().ToList().ForEach(entry => array.SetValue(entry.Item, entry.Index));
                break;
            case IDictionary dictionary and not ValueType:
                dictionary.Clear();
                content.Chunk(2).ToList().ForEach(entry => dictionary.Add(entry[0]!, entry[1]));
                break;
            case IEnumerable and not ValueType:
                var collection = Array.Find(target.GetType().GetInterfaces(), type => type.Name == typeof(ICollection<>).Name)!;
                collection.GetMethod(nameof(IList.Clear))!.Invoke(target, []);
                Array.ForEach(content, item => collection.GetMethod(nameof(IList.Add))!.Invoke(target, [item]));
                break;
            default:
                ObjectGraph.ListFields(target.GetType()).Zip(content).ToList().ForEach(entry => entry.First.SetValue(target, entry.Second));
                break;
        }
    }

    private bool HasUnknownPart(object item) =>
        Array.Exists(_after.Find(item)!, part => _after.Find(part) is null && !ObjectGraph.IsConstant(part));

    private bool CanRepeatChange(object item) => !_changed.Contains(item) || CanWrite(item);

    /// <summary>Brings the objects of one fixture to the state of the first.</summary>
    private sealed class Repetition(SeededObjects seed)
    {
        private readonly Dictionary<object, object> _counterparts = new(ReferenceEqualityComparer.Instance);
        private readonly Dictionary<object, bool> _areAlike = new(ReferenceEqualityComparer.Instance);

        /// <summary>Finds the counterparts of an object and of its parts.</summary>
        /// <param name="first">A value of the first fixture.</param>
        /// <param name="own">What the other fixture has in its place.</param>
        /// <param name="hasSamePlace">Whether only fields lead to both. The position in a collection proves nothing.</param>
        /// <returns>False if they differ, as when tests have changed them before a crash.</returns>
        public bool Pair(object? first, object? own, bool hasSamePlace)
        {
            if (seed._before.Find(first) is not { } content)
            {
                if (first is not null && first == own)
                {
                    _counterparts[first] = first;
                }

                return Equals(first, own);
            }

            if (own?.GetType() != first!.GetType() || (own is Array array && array.Length != ((Array)first).Length))
            {
                return false;
            }

            if (hasSamePlace && !seed.CanShare(first))
            {
                _counterparts.TryAdd(first, own);
            }

            if (!_areAlike.TryAdd(first, true))
            {
                return _areAlike[first];
            }

            var ownContent = first == own ? content : ObjectGraph.ReadContent(own) ?? [];
            var hasFields = hasSamePlace && first is not IEnumerable;
            var differenceCount = content.Zip(ownContent).Count(pair => !Pair(pair.First, pair.Second, hasFields));
            _areAlike[first] = differenceCount == 0 && content.Length == ownContent.Length;
            if (_areAlike[first] || seed._affected.Contains(first))
            {
                _counterparts[first] = own;
            }

            return _areAlike[first];
        }

        public bool TryWrite(IEnumerable<object?> values)
        {
            if (FindObjectsToWrite(values) is not { } items)
            {
                return false;
            }

            items.FindAll(item => !_counterparts.ContainsKey(item)).ForEach(item => _counterparts[item] = Create(item));

            // A set needs the final hash codes of its items.
            foreach (var item in items.OrderBy(item => item is IEnumerable).ThenBy(item => item is not IList))
            {
                Fill(_counterparts[item], item);
            }

            return true;
        }

        public object? FindCounterpart(object? value)
        {
            if (value is ValueType)
            {
                return seed._mutable.Contains(value) ? Fill(Create(value), value) : RuntimeHelpers.GetObjectValue(value);
            }

            return value is null ? null : _counterparts.GetValueOrDefault(value, value);
        }

        /// <summary>Returns the objects whose counterparts must be written or created; null if one would have to be shared.</summary>
        private List<object>? FindObjectsToWrite(IEnumerable<object?> values)
        {
            var items = new List<object>();
            var seen = new HashSet<object>(ReferenceEqualityComparer.Instance);
            var pending = new Stack<object?>(values.Concat(seed._affected));
            while (pending.TryPop(out var item))
            {
                if (item is null || seed.CanShare(item) || !seen.Add(item))
                {
                    continue;
                }

                if (item is not ValueType && _counterparts.TryGetValue(item, out var own))
                {
                    // Both fixtures may have got an object from a static field.
                    if (own == item || !seed._affected.Contains(item) || !CanWrite(item))
                    {
                        continue;
                    }
                }
                else if (seed._after.Find(item) is null || !CanCreate(item))
                {
                    return null;
                }

                items.Add(item);
                Array.ForEach(seed._after.Find(item)!, pending.Push);
            }

            return items.FindAll(item => item is not ValueType);
        }

        private object Fill(object target, object source)
        {
            Write(target, Array.ConvertAll(seed._after.Find(source)!, FindCounterpart));
            return target;
        }
    }
}
