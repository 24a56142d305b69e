using System.Collections.Immutable;
using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Armadillo.Testing.Kits;

/// <summary>Records which properties of a spec code has set, for <see cref="ITopologySpec.AssignedProperties"/>.</summary>
/// <remarks>It is a struct, so that a copy made by <c>with</c> has its own. Keep it in a field that is not read-only.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public record struct PropertyAssignments
{
    private ImmutableHashSet<string>? _names;

    /// <summary>The names of the properties that have been set.</summary>
    public readonly IReadOnlyCollection<string> Names => _names ?? [];

    /// <summary>Records the calling property, as in <c>init => field = _assigned.Add(value)</c>.</summary>
    /// <typeparam name="T">The type of the property.</typeparam>
    /// <param name="value">The value, which is returned.</param>
    /// <param name="property">The name of the property; the compiler supplies it.</param>
    public T Add<T>(T value, [CallerMemberName] string property = "")
    {
        _names = (_names ?? []).Add(property);
        return value;
    }
}
