using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using Armadillo.Testing.Identity;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Inference;

/// <summary>
/// Gives equal fixtures what <c>OnStartedAsync</c> has put into the fields of one of them: assigned values, and the new items of
/// lists and dictionaries. Released suites rely on such fixtures having the same servers. Any other changed object may hold the calls of
/// its class, or be disposed with its fixture, so the other fixtures then run their own preparation.
/// </summary>
internal sealed class FieldCopier : PreparationRecorder
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The fields that the preparations with a key have assigned. For a fresh topology, one may store the same value.</summary>
    private readonly ConcurrentDictionary<object, HashSet<FieldInfo>> _assignedFields = [];

    public override async Task<Func<object, bool>> RecordAsync(Preparation preparation, CancellationToken cancellationToken)
    {
        var fixture = preparation.Fixture;
        var before = FindFields(fixture.GetType()).Select(field => new FieldState(fixture, field)).ToList();
        await preparation.PrepareAsync(cancellationToken).ConfigureAwait(false);
        var assigned = _assignedFields.GetOrAdd(preparation.Key, static _ => []);
        assigned.UnionWith(before.Where(state => state.WasAssigned).Select(state => state.Field));
        var values = assigned.ToDictionary(field => field, field => field.GetValue(fixture));
        var mutated = before.FindAll(state => !assigned.Contains(state.Field) && state.WasMutated);
        var mustShare = !preparation.CanHaveOwnServers();
        var mayDispose = CustomDisposal.IsImplementedBy(fixture.GetType());
        var copies = mutated.ConvertAll(state => state.PrepareCopy(mustShare, mayDispose));
        var ownCollections = before.Where(state => !assigned.Contains(state.Field)).Select(state => state.Field.GetValue(fixture))
            .Where(value => IsEmptyCollection(value) && value is not Array).OfType<object>().ToList();
        var canAssign = mustShare || !mayDispose || !values.Values.Any(HoldsDisposable);
        var tied = values.Values.FirstOrDefault(IsTiedToFixture);
        return other =>
        {
            if (!canAssign || !copies.TrueForAll(copy => copy.CanApply(other)))
            {
                var causes = canAssign ? mutated.Select(state => state.Field) : values.Keys.Where(key => HoldsDisposable(values[key]));
                preparation.Warn?.Invoke(DescribeOwnServers(fixture, causes));
                return false;
            }

            if (tied is not null)
            {
                preparation.Warn?.Invoke($"[{fixture.GetType().Name}] warning: all classes get the {tied.GetType().Name} that "
                    + "OnStartedAsync has assigned, which refers to the fixture of the first class. Create it in the constructor.");
            }

            copies.ForEach(copy => copy.Apply(other));
            foreach (var (field, value) in values)
            {
                field.SetValue(other, value);
            }

            return true;
        };

        // A fake that writes to the first fixture would leave the other fixture's list of calls empty.
        bool IsTiedToFixture(object? value) => ownCollections.Prepend(fixture).Any(owner => Fingerprint.OfPart(owner, value).RefersToOwner);

        bool HoldsDisposable(object? value) =>
            Fingerprint.OfPart(fixture, value).Parts.Any(part => part.Value is IDisposable or IAsyncDisposable && part.Value != fixture);
    }

    /// <summary>Returns all fields except those of this library's base class, which hold the state of the fixture itself.</summary>
    private static IEnumerable<FieldInfo> FindFields(Type type)
    {
        for (var current = type; current is not null && current.Assembly != typeof(FieldCopier).Assembly; current = current.BaseType)
        {
            foreach (var field in current.GetFields(Declared))
            {
                yield return field;
            }
        }
    }

    private static string DescribeOwnServers(object fixture, IEnumerable<FieldInfo> causes)
    {
        var names = causes.Select(field => field.Name.Split('>')[0].TrimStart('<'));
        return $"[{fixture.GetType().Name}] warning: each class starts its own servers, because classes cannot share what OnStartedAsync "
            + $"leaves in {string.Join(", ", names)}. {Preparation.OwnServersAdvice}";
    }

    private static bool IsEmptyCollection(object? value) =>
        value is ICollection items && FrameworkTypes.Contains(items.GetType()) && items.Count == 0;

    private static bool HasDisposablePart(Fingerprint content) => content.Parts.Any(part => part.Value is IDisposable or IAsyncDisposable);

    /// <summary>Gives another fixture the content of one field.</summary>
    private sealed record FieldCopy(Func<object, bool> CanApply, Action<object> Apply);

    /// <summary>A field before the preparation.</summary>
    private sealed class FieldState(object fixture, FieldInfo member)
    {
        private readonly object? _value = member.GetValue(fixture);
        private readonly Fingerprint _content = Fingerprint.OfPart(fixture, member.GetValue(fixture));
        private readonly bool _wasEmpty = IsEmptyCollection(member.GetValue(fixture));

        public FieldInfo Field => member;

        public bool WasAssigned => !Equals(_value, member.GetValue(fixture));

        public bool WasMutated => !_content.Matches(Fingerprint.OfPart(fixture, _value));

        /// <summary>Returns what gives another fixture the present content of the field.</summary>
        /// <param name="mustShare">Whether the other fixture cannot run its own preparation, and so needs even changeable objects.</param>
        /// <param name="mayDispose">Whether the fixture may dispose its objects.</param>
        public FieldCopy PrepareCopy(bool mustShare, bool mayDispose)
        {
            var refill = PrepareRefill(_value);
            var content = Fingerprint.OfPart(fixture, _value);
            var hasOnlyResults = _wasEmpty && !content.RefersToOwner && !HasDisposablePart(content);
            if (refill is not null && (hasOnlyResults || HasOnlyImmutableItems(_value)))
            {
                return new FieldCopy(CanApply: other => member.GetValue(other)?.GetType() == _value!.GetType(), Apply);
            }

            if (!mustShare || content.RefersToOwner)
            {
                // Both fixtures may have got the object from a static field.
                return new FieldCopy(CanApply: other => member.GetValue(other) == _value, static _ => { });
            }

            return new FieldCopy(CanApply: static _ => true, mayDispose && HasDisposablePart(content) ? static _ => { } : Apply);

            void Apply(object other)
            {
                var target = member.GetValue(other);
                if (refill is null || target?.GetType() != _value!.GetType())
                {
                    member.SetValue(other, _value);
                }
                else if (target != _value)
                {
                    refill(target);
                }
            }
        }

        private static bool HasOnlyImmutableItems(object? collection)
        {
            var items = collection is IDictionary entries
                ? entries.Keys.Cast<object?>().Concat(entries.Values.Cast<object?>())
                : ((IList)collection!).Cast<object?>();
            return items.All(item => IsImmutable(item, depth: 0));
        }

        private static bool IsImmutable(object? value, int depth)
        {
            const int MaxDepth = 8;
            if (value is null or string or Uri or Type || value.GetType().IsPrimitive)
            {
                return true;
            }

            if (value is Array or IDisposable or IAsyncDisposable || depth == MaxDepth)
            {
                return false;
            }

            return FindFields(value.GetType())
                .All(field => (field.IsInitOnly || value is ValueType) && IsImmutable(field.GetValue(value), depth + 1));
        }

        /// <summary>Each fixture keeps its own collection, so that the tests of one class cannot empty that of another.</summary>
        private static Action<object>? PrepareRefill(object? source)
        {
            if (source is IList { IsFixedSize: false } list && FrameworkTypes.Contains(list.GetType()))
            {
                var items = list.Cast<object?>().ToList();
                return target =>
                {
                    ((IList)target).Clear();
                    items.ForEach(item => ((IList)target).Add(item));
                };
            }

            if (source is IDictionary { IsFixedSize: false } dictionary && FrameworkTypes.Contains(dictionary.GetType()))
            {
                var entries = dictionary.Keys.Cast<object>().Select(key => new DictionaryEntry(key, dictionary[key])).ToList();
                return target =>
                {
                    ((IDictionary)target).Clear();
                    entries.ForEach(entry => ((IDictionary)target).Add(entry.Key, entry.Value));
                };
            }

            return null;
        }
    }
}
