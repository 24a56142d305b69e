using System.Collections;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Identity;

namespace Armadillo.Testing.Inference;

/// <summary>
/// Repeats in the objects of an equal fixture what <c>OnStartedAsync</c> has changed in plain objects, such as the key of an entity. Each
/// fixture keeps its own objects, because an entity looks just like a fake that counts its calls.
/// </summary>
internal sealed class SeededObjects
{
    private readonly ObjectGraph _before;
    private readonly ObjectGraph _after;
    private readonly HashSet<object> _changed = new(ReferenceEqualityComparer.Instance);

    /// <summary>The changed objects, and those that lead to them. No two fixtures may have the same.</summary>
    private readonly HashSet<object> _affected;

    public SeededObjects(ObjectGraph before, ObjectGraph after)
    {
        _before = before;
        _after = after;
        _changed.UnionWith(after.Objects.Where(item => before.Find(item) is { } old && !HaveSameContent(old, after.Find(item)!)));
        _affected = after.FindHolders(_changed);
    }

    /// <summary>Whether every changed object can be written, and every new object that leads to one can be created again.</summary>
    public bool CanBeRepeated => _affected.All(item => _before.Find(item) is null ? CanCreate(item) : CanRepeatChange(item));

    /// <summary>Returns whether each value has changed, or leads to a changed field. In a fake, usually only an inner list grows.</summary>
    public bool AreSeeded(IEnumerable<object?> values)
    {
        var holders = _after.FindHolders(_changed.Where(item => item is not IEnumerable));
        return values.All(value => value is not null && (_changed.Contains(value) || holders.Contains(value)));
    }

    /// <summary>Repeats the changes.</summary>
    /// <param name="fields">What each field of the first fixture held before the preparation, and what it holds in the other.</param>
    /// <returns>Returns the other fixture's counterpart of a value. Null if its objects differ, so that nothing was changed.</returns>
    public Func<object?, object?>? TryRepeat(IEnumerable<(object? First, object? Own)> fields)
    {
        var repetition = new Repetition(this);
        foreach (var (first, own) in fields.Where(field => _after.Find(field.First) is not null))
        {
            repetition.Pair(first, own);
        }

        return repetition.TryWrite() ? repetition.FindCounterpart : null;
    }

    private static bool HaveSameContent(object?[] one, object?[] other) =>
        one.Length == other.Length && one.Zip(other).All(pair => ObjectGraph.AreSame(pair.First, pair.Second));

    private static bool CanCreate(object item) => CanWrite(item) && item is not (IDisposable or IAsyncDisposable)
        && (item is not IEnumerable || item is Array || (HasDefaultConstructor(item) && FrameworkTypes.FindComparer(item) is null));

    private static bool HasDefaultConstructor(object item) => item.GetType().GetConstructor(Type.EmptyTypes) is not null;

    private static bool CanWrite(object item) => item switch
    {
        Array array => array.GetType().IsSZArray,
        IEnumerable when !FrameworkTypes.IsCollection(item.GetType()) => false,
        IDictionary dictionary => !dictionary.IsReadOnly,
        IList list => !list.IsReadOnly,
        IEnumerable => IsHashSet(item),
        _ => item is not Delegate,
    };

    private static bool IsHashSet(object item) => item.GetType() is { IsGenericType: true } type
        && type.GetGenericTypeDefinition() == typeof(HashSet<>);

    private static object Create(object item) => item switch
    {
        Array array => array.Clone(),
        IEnumerable => Activator.CreateInstance(item.GetType())!,
        _ => RuntimeHelpers.GetUninitializedObject(item.GetType()),
    };

    private static void Write(object target, object?[] content)
    {
        switch (target)
        {
            case Array array:
                content.Index().ToList().ForEach(entry => array.SetValue(entry.Item, entry.Index));
                break;
            case IDictionary dictionary:
                dictionary.Clear();
                content.Chunk(2).ToList().ForEach(entry => dictionary.Add(entry[0]!, entry[1]));
                break;
            case IEnumerable:
                var collection = Array.Find(target.GetType().GetInterfaces(), type => type.Name == typeof(ICollection<>).Name)!;
                collection.GetMethod(nameof(IList.Clear))!.Invoke(target, []);
                Array.ForEach(content, item => collection.GetMethod(nameof(IList.Add))!.Invoke(target, [item]));
                break;
            default:
                ObjectGraph.ListFields(target.GetType()).Zip(content).ToList().ForEach(entry => entry.First.SetValue(target, entry.Second));
                break;
        }
    }

    private bool CanRepeatChange(object item) => !_changed.Contains(item) || CanWrite(item);

    /// <summary>Brings the objects of one fixture to the state of the first.</summary>
    private sealed class Repetition(SeededObjects seed)
    {
        private readonly Dictionary<object, object> _counterparts = new(ReferenceEqualityComparer.Instance);
        private readonly Dictionary<object, bool> _areAlike = new(ReferenceEqualityComparer.Instance);

        /// <summary>Finds the counterparts of an object and of its parts.</summary>
        /// <returns>False if they differ, as when tests have changed them before a crash.</returns>
        public bool Pair(object? first, object? own)
        {
            if (seed._before.Find(first) is not { } content)
            {
                return Equals(first, own);
            }

            if (own?.GetType() != first!.GetType() || (own is Array array && array.Length != content.Length))
            {
                return false;
            }

            if (!_areAlike.TryAdd(first, true))
            {
                return _areAlike[first];
            }

            var ownContent = first == own ? content : ObjectGraph.ReadContent(own)!;
            var differenceCount = content.Zip(ownContent).Count(pair => !Pair(pair.First, pair.Second));
            _areAlike[first] = differenceCount == 0 && content.Length == ownContent.Length;
            if (_areAlike[first] || seed._affected.Contains(first))
            {
                _counterparts[first] = own;
            }

            return _areAlike[first];
        }

        public bool TryWrite()
        {
            var missing = seed._affected.Where(item => item is not ValueType && !_counterparts.ContainsKey(item)).ToList();
            if (!missing.TrueForAll(CanCreate))
            {
                return false;
            }

            missing.ForEach(item => _counterparts[item] = Create(item));

            // A set needs the final hash codes of its items. Both fixtures may have got an object from a static field.
            foreach (var item in seed._affected.Where(item => item is not ValueType && CanWrite(item)).OrderBy(item => item is IEnumerable))
            {
                if (_counterparts[item] != item)
                {
                    Fill(_counterparts[item], item);
                }
            }

            return true;
        }

        public object? FindCounterpart(object? value)
        {
            if (value is ValueType && seed._affected.Contains(value))
            {
                return Fill(Create(value), value);
            }

            return value is null or ValueType ? value : _counterparts.GetValueOrDefault(value, value);
        }

        private object Fill(object target, object source)
        {
            Write(target, Array.ConvertAll(seed._after.Find(source)!, FindCounterpart));
            return target;
        }
    }
}
