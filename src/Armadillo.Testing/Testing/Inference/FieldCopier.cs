using System.Collections.Concurrent;
using System.Reflection;
using Armadillo.Testing.Identity;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Inference;

/// <summary>
/// Gives equal fixtures the values that <c>OnStartedAsync</c> has assigned to the fields of one of them. A change within an object, such
/// as an item in a list, cannot be passed on.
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
        return other =>
        {
            if (!mutated.TrueForAll(state => state.IsAlsoIn(other)))
            {
                return false;
            }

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

        public bool IsAlsoIn(object other) =>
            member.DeclaringType!.IsInstanceOfType(other) && ReferenceEquals(_value, member.GetValue(other));
    }
}
