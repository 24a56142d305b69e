using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using Armadillo.Testing.Identity;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Inference;

/// <summary>
/// Gives equal fixtures what <c>OnStartedAsync</c> has put into the fields of one of them: assigned values, the items of lists and
/// dictionaries, and other objects that it has changed. Released suites rely on such fixtures having the same servers.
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
        var copies = mutated.ConvertAll(state => state.PrepareCopy());
        var canBeCopied = !mutated.Exists(state => state.RefersToFixture);
        return other =>
        {
            if (!canBeCopied)
            {
                return false;
            }

            copies.ForEach(copyTo => copyTo(other));
            foreach (var (field, value) in values)
            {
                field.SetValue(other, value);
            }

            return true;
        };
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

    /// <summary>A field before the preparation.</summary>
    private sealed class FieldState(object fixture, FieldInfo member)
    {
        private readonly object? _value = member.GetValue(fixture);
        private readonly Fingerprint _content = Fingerprint.OfPart(fixture, member.GetValue(fixture));

        public FieldInfo Field => member;

        public bool WasAssigned => !Equals(_value, member.GetValue(fixture));

        public bool WasMutated => !_content.Matches(Fingerprint.OfPart(fixture, _value));

        /// <summary>Whether the object would go on using its fixture after that has been disposed.</summary>
        public bool RefersToFixture => Fingerprint.OfPart(fixture, _value).RefersToOwner;

        /// <summary>Returns what gives another fixture the present content of the field.</summary>
        public Action<object> PrepareCopy()
        {
            var refill = PrepareRefill(_value);
            return other =>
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
            };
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
